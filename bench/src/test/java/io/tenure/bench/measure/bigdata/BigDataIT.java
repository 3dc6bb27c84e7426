package io.tenure.bench.measure.bigdata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A small run of {@code bench.jar bigdata}, with enough data for a snapshot on each node; its timings are not checked.
 */
@Tag("measuring")
final class BigDataIT {
    @Test
    void nodesAreFilledOverwrittenRestartedAndWiped(@TempDir Path scratch) throws Exception {
        String command =
                "java -XX:TieredStopAtLevel=1 -jar bench/target/bench.jar bigdata --keys 40000 --value-size 2000"
                        + " --seconds 2 --rate 1000 --wiped-rate 100 --log 1 --profile geo"
                        // The pauses of a busy machine must not cause an election.
                        + " --setting 'leaseMillis: 4800' --setting 'electionTimeoutMillis: {min: 5000, max: 6000}'"
                        + " --setting 'placement: {byHealth: false}'"
                        + " --jvm-options '" + nodeOptions() + "' --data "
                        + scratch.resolve("data");
        Shell run = Shell.run(Repository.ROOT, scratch.resolve("said"), List.of("bash", "-c", command));
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output())
                .containsPattern("40000 keys written .*; 0 elections, longest GC pause [1-9]\\d* ms")
                .containsPattern("longest write [1-9]\\d* ms")
                .contains("; 0 writes failed, 0 of unknown outcome")
                .containsPattern("memory for 2016 bytes .*, 2\\d{3}\\.\\d as the node counts")
                .containsPattern("restart with a snapshot of [1-9]\\d* MiB")
                .contains("a wiped node has caught up")
                .contains("20000 keys deleted", "20000 other keys set")
                // 41 MB of data remain after the deletions, and a node with spare memory may hold up to twice that.
                .containsPattern("heldBytes .* [4-8]\\d{7} after the deletions, .*; 0 elections, 0 keys were missing");
    }

    /** The path of the archive is relative, because the options are split at spaces. */
    private static String nodeOptions() throws Exception {
        return "-XX:TieredStopAtLevel=1 -XX:-AlwaysPreTouch "
                + ClassArchive.NODE.option().replace(Repository.ROOT + "/", "");
    }
}
