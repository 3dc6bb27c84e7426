package io.tenure.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.readme.Readme;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JvmOptionsTest {
    @Test
    void aNodeAloneHasThoseOfItsDeployment() throws Exception {
        String options = String.join(" ", JvmOptions.deployed(1));
        assertThat(lines("deploy/ssh/cluster.sh"))
                .contains(
                        "short_pauses=\"" + JvmOptions.SHORT_PAUSES + "\"",
                        "warm_soon=\"" + JvmOptions.WARM_SOON + "\"");
        assertThat(lines("deploy/ssh/cluster.sh"))
                .contains("jvm=\""
                        + options.replace(JvmOptions.SHORT_PAUSES, "$short_pauses")
                                .replace(JvmOptions.WARM_SOON, "$warm_soon")
                        + "\"");
        assertThat(lines("deploy/docker/Dockerfile")).contains("ENV TENURE_JVM=\"" + options + "\"");
        assertThat(lines("deploy/systemd/tenure@.service")).contains("Environment=\"TENURE_JVM=" + options + "\"");
    }

    @Test
    void nodesOfOneMachineShareItsMemory() throws Exception {
        String options = String.join(" ", JvmOptions.deployed(3));
        assertThat(options)
                .isEqualTo("-XX:InitialRAMPercentage=3 -XX:MaxRAMPercentage=13 -XX:+ExitOnOutOfMemoryError "
                        + JvmOptions.SHORT_PAUSES + " " + JvmOptions.WARM_SOON);
        assertThat(lines("deploy/docker/compose.yaml")).contains("      TENURE_JVM: \"" + options + "\"");
    }

    @Test
    void aLocalClusterIsWarmAsSoon() throws Exception {
        assertThat(lines("deploy/local/up.sh"))
                .anyMatch(line -> line.startsWith("node_jvm=(") && line.contains(JvmOptions.WARM_SOON));
    }

    private static List<String> lines(String file) throws Exception {
        return Files.readAllLines(Readme.ROOT.resolve(file));
    }
}
