package io.tenure.bench.measure.stalls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the two loads of {@code bench.jar stalls} that put the most work on the network thread. */
@Tag("long")
final class StallsIT {
    /**
     * This is four times the usual limit, because the test runs briefly, without the optimizing compiler, and next to
     * other tests.
     */
    private static final double STALL_MILLIS_MAX = 100;

    @TempDir
    Path directory;

    @Test
    void largeBinaryValuesAndCostlyPatternsDoNotBlockTheNetworkThread() throws Exception {
        List<String> options = List.of(
                "-XX:+UseSerialGC",
                "-Xms384m",
                "-Xmx384m",
                "-XX:+AlwaysPreTouch",
                "-XX:TieredStopAtLevel=1",
                ClassArchive.NODE.option());
        try (Stalls stalls = new Stalls(
                new ClusterPlan(3, ClusterPlan.nodeJarOfThisBuild(), directory, List.of("profile: geo"), options),
                false)) {
            stalls.start();
            for (String name : List.of("set-binary", "redis-keys-pattern")) {
                Stalls.Row row = stalls.measure(name, Duration.ofSeconds(2), Duration.ofSeconds(3));
                assertThat(Math.max(row.leaderMillis(), row.followerMillis()))
                        .as(row.toString())
                        .isLessThan(STALL_MILLIS_MAX);
            }
        }
    }
}
