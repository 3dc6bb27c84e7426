package io.tenure.api.etcd;

import static io.tenure.api.etcd.EtcdPortTest.put;
import static io.tenure.api.etcd.EtcdPortTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.grpc.GrpcFramingTest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ProcessResources;
import io.tenure.transport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd's clients never retry a write that they have sent, so the port must carry it through the loss of a node. */
@Tag("full")
final class EtcdFailoverTest {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final int WRITERS = 16;

    private final List<ProcessResources> processes = new ArrayList<>();
    private ClusterWithPorts cluster;

    /** Writes its own key again and again, until a write fails or it is stopped. Its version counts the writes. */
    private static final class Writer {
        final String key;
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        volatile long writes;
        volatile Duration longestPause = Duration.ZERO;
        volatile boolean isStopped;
        private final GrpcClient etcd;
        private final PutRequest request;

        /** A write with {@code prev_kv} is a transaction, and one without is a plain SET. */
        Writer(GrpcClient etcd, String key, boolean asksForPrevious) {
            this.etcd = etcd;
            this.key = key;
            request = put(key, "").toBuilder().setPrevKv(asksForPrevious).build();
            write(1);
        }

        private void write(long number) {
            long startNanos = System.nanoTime();
            var _ = etcd.call(Rpc.PUT, request, CallOptions.NONE).whenComplete((response, failure) -> {
                if (failure != null) {
                    ended.completeExceptionally(failure);
                    return;
                }
                Duration pause = Duration.ofNanos(System.nanoTime() - startNanos);
                if (pause.compareTo(longestPause) > 0) {
                    longestPause = pause;
                }
                writes = number;
                if (isStopped) {
                    ended.complete(null);
                } else {
                    write(number + 1);
                }
            });
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new ClusterWithPorts("failover", directory, 3);
        cluster.setSettings("profile: lan");
        cluster.setEtcdPorts(id -> true, "");
        for (int id = 0; id < 3; id++) {
            processes.add(new ProcessResources(1));
            cluster.start(id, processes.get(id));
        }
        IntStream.range(0, 3).forEach(cluster::awaitEtcdPort);
    }

    @AfterEach
    void stop() {
        cluster.close();
        processes.forEach(ProcessResources::close);
    }

    private static List<Writer> startWriters(GrpcClient etcd, String prefix) {
        List<Writer> writers = IntStream.range(0, WRITERS)
                .mapToObj(number -> new Writer(etcd, prefix + number, number % 2 == 0))
                .toList();
        awaitMoreWrites(writers);
        return writers;
    }

    private static void awaitMoreWrites(List<Writer> writers) {
        for (Writer writer : writers) {
            long before = writer.writes;
            Await.until("more writes", () -> writer.writes > before + 3 || writer.ended.isDone());
        }
    }

    /** Every write must succeed once. A busy machine may slow an election, so one of several must be quick. */
    @Test
    void aWriteOutlastsASilentLeaderAndIsAppliedOnce() {
        List<Duration> pauses = new ArrayList<>();
        do {
            pauses.add(longestPauseOfAFailover("round" + pauses.size() + "/"));
        } while (pauses.size() < 5 && pauses.get(pauses.size() - 1).compareTo(PAUSE_MAX) >= 0);
        assertThat(pauses).anyMatch(pause -> pause.compareTo(PAUSE_MAX) < 0);
    }

    private Duration longestPauseOfAFailover(String prefix) {
        int leader = cluster.leader();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (GrpcClient etcd = cluster.connectEtcd((leader + 1) % 3)) {
            List<Writer> writers = startWriters(etcd, prefix);
            // The leader stops between two tasks, so it has replicated writes whose responses it never sends.
            CompletableFuture<Void> paused = new CompletableFuture<>();
            processes.get(leader).network().loop().execute(() -> {
                paused.complete(null);
                resumed.join();
            });
            paused.join();
            awaitMoreWrites(writers);
            resumed.complete(null);
            awaitMoreWrites(writers);
            for (Writer writer : writers) {
                writer.isStopped = true;
                assertThat(writer.ended).succeedsWithin(Await.TIMEOUT);
                assertThat(read(etcd, writer.key).getVersion()).isEqualTo(writer.writes);
            }
            return writers.stream()
                    .map(writer -> writer.longestPause)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        } finally {
            resumed.complete(null);
        }
    }

    @Test
    void aLeaderThatStopsFinishesEachWriteThatItHasReceived() {
        int leader = cluster.leader();
        try (GrpcClient etcd = cluster.connectEtcd(leader);
                GrpcClient other = cluster.connectEtcd((leader + 1) % 3)) {
            List<Writer> writers = startWriters(etcd, "");
            cluster.stop(leader);
            for (Writer writer : writers) {
                GrpcException last = GrpcFramingTest.statusOf(writer.ended);
                assertThat(last.mayHaveArrived()).as(last.toString()).isFalse();
                assertThat(read(other, writer.key).getVersion()).isEqualTo(writer.writes);
            }
        }
    }
}
