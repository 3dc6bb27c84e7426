package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes receive more data than their heaps can store. They must refuse it, keep serving, and be able to restart.
 */
final class FullMemoryIT {
    private static final List<String> HEAP = List.of("-XX:+UseSerialGC", "-Xmx64m", "-XX:TieredStopAtLevel=1");
    private static final int VALUES = 112;
    private static final String VALUE = "x".repeat(1000 << 10);

    @TempDir
    Path folder;

    @Test
    void writesBeyondTheHeapAreRefusedWithAMemoryError() throws Exception {
        ClusterPlan plan = new ClusterPlan(3, ClusterPlan.nodeJarOfThisBuild(), folder, List.of("profile: geo"), HEAP)
                .withJvmOption(ClassArchive.NODE.option());
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            cluster.startAndAwaitLeader();
            ClientOptions options = ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofSeconds(10));
            try (TenureClient client = TenureClient.connect(options)) {
                int taken = fill(client);
                assertThat(taken).isBetween(8, 40);
                assertThat(client.get("v0")).hasValue(VALUE);
                client.set("v0", VALUE);
            }
            for (int id : cluster.ids()) {
                assertThat(cluster.isRunning(id)).isTrue();
                assertThat(cluster.terminate(id))
                        .as("the exit code of a clean shutdown")
                        .isIn(0, 143);
            }
            cluster.startAndAwaitLeader();
            try (TenureClient client = TenureClient.connect(options)) {
                assertThat(client.get("v0")).hasValue(VALUE);
            }
        }
    }

    /** Writes until the cluster refuses, and returns how many values it accepted. */
    private static int fill(TenureClient client) {
        for (int i = 0; i < VALUES; ) {
            try {
                client.set("v" + i, VALUE);
                i++;
            } catch (OutcomeUnknownException e) {
                // The write timed out on a slow machine, so the loop repeats it.
            } catch (NotDoneException e) {
                if (e.getMessage().contains("is not accepting writes")) {
                    assertThat(e).hasMessageContaining("the memory of node");
                    return i;
                }
            }
        }
        throw new AssertionError("all " + VALUES + " values were taken");
    }
}
