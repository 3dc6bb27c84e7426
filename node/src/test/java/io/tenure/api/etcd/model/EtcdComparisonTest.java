package io.tenure.api.etcd.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.reference.Differences;
import io.tenure.reference.EtcdReply;
import io.tenure.server.ClusterWithPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares three real nodes and the model with a real etcd, apart from the {@link Differences}. For a longer search,
 * pass {@code -Detcd.seeds=N}, and {@code -Detcd.from=SEED} to begin at another seed.
 */
@Tag("full")
class EtcdComparisonTest {
    private static final int STEPS = 2000;

    static LongStream seeds() {
        long from = Long.getLong("etcd.from", 0);
        return LongStream.range(from, from + Long.getLong("etcd.seeds", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void randomRequestsGetTheRepliesAndEventsOfEtcd(long seed, @TempDir Path directory)
            throws IOException, InterruptedException, TimeoutException {
        assumeThat(RealEtcd.isInstalled()).as("etcd 3.5 is on the PATH").isTrue();
        try (RealEtcd etcd = new RealEtcd(directory);
                ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 3, "");
                GrpcClient first = cluster.connectEtcd(0);
                GrpcClient second = cluster.connectEtcd(1);
                GrpcClient third = cluster.connectEtcd(2)) {
            ComparedRun run = new ComparedRun(seed, etcd.client(), List.of(first, second, third));
            for (int step = 0; step < STEPS; step++) {
                run.step();
            }
            run.finishWithLargeRequests();
            assertThat(run.tally())
                    .containsKeys(
                            "progress", "renewals", "watches", EtcdReply.COMPACTED.error(), EtcdReply.FUTURE.error())
                    .hasEntrySatisfying("TxnRequest", count -> assertThat(count).isGreaterThan(200))
                    .hasEntrySatisfying("events", count -> assertThat(count).isGreaterThan(100));
        }
    }
}
