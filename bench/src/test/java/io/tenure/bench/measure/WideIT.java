package io.tenure.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code bench.jar wide} through all interfaces; its timings are not checked. */
@Tag("measuring")
@EnabledOnOs(OS.LINUX)
final class WideIT {
    @Test
    void eachInterfaceGetsARow(@TempDir Path scratch) throws Exception {
        String command =
                "java -jar bench/target/bench.jar wide --systems tenure --seconds 0.02 --only 'Get 100 B;|100000 keys .kv'"
                        + " --jvm-options=-XX:TieredStopAtLevel=1";
        Shell run = Shell.run(Repository.ROOT, scratch.resolve("said"), List.of("bash", "-c", command));
        assertThat(run.exitCode()).as(run.output()).isZero();
        for (String port : List.of("grpc", "json", "sdk", "redis", "http", "kv")) {
            assertThat(run.output()).containsPattern("\\(" + port + "\\) \\| [1-9]");
        }
    }
}
