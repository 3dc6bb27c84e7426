package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Short runs of {@code bench.jar compare}, whose timings are not checked. */
@Tag("measuring")
final class CompareIT {
    @TempDir
    Path out;

    private String run(int exitCode, String... arguments) throws Exception {
        List<String> command = Programs.java(List.of(), Path.of("target/bench.jar"), "compare", "--out=" + out);
        command.addAll(List.of(
                "--turns=1", "--seconds=0.02", "--settle=0", "--warmup=0", "--jvm-options=-XX:TieredStopAtLevel=1"));
        command.add("--setting=profile: geo"); // Its long timeouts prevent elections on a busy machine.
        command.addAll(List.of(arguments));
        CommandResult result = CommandResult.of(command);
        String output = String.join("\n", result.output());
        assertThat(result.exitCode()).as(output).isEqualTo(exitCode);
        return output;
    }

    @Test
    void eachInterfaceGetsARow() throws Exception {
        String output = run(0, "--wide", "--systems=tenure", "--only=Get 100 B;|100000 keys .kv");

        for (String port : List.of("grpc", "json", "sdk", "redis", "http", "kv")) {
            assertThat(output).containsPattern("\\(" + port + "\\) \\| [0-9]");
        }
    }

    @Test
    void theLoadsOfEtcdsApiGetRightResponses() throws Exception {
        assertThat(run(0, "--etcd-api", "--systems=tenure", "--only=^(?!first-minute|memory|.*-tls)"))
                .containsPattern("\\| Put of 100 B; 64 \\| [1-9]")
                .containsPattern("of the leader, ms \\| [1-9]");
    }

    @Test
    void recoveryEndsWithARestoredNodeThatHasAllKeys() throws Exception {
        assertThat(run(0, "--recovery", "--systems=tenure", "--rows=60MB"))
                .containsPattern("the first start after it, wall time in s \\| [0-9]");
    }

    @Test
    void aSettingAppliesToOneBuildAndItsErrorsGiveExitCode1() throws Exception {
        assertThat(run(1, "--systems=tenure,..", "--rows=set1,set-json", "--setting=limits: {valueBytesMax: 4 KiB}"))
                .containsPattern("\\| SET of 100 B; 1 \\| [1-9][^|]* \\| [1-9]")
                .containsPattern("\\| SET of 100 KiB of JSON; 8 \\| - \\| [0-9]")
                .contains("- Tenure, set-json: ");
    }
}
