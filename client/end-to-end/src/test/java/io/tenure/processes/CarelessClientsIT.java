package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.NamedNumbers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link CarelessClients} use three nodes that have the Helm chart's heap and nearly full memory. No node may die, and
 * a careful client must keep its lease. The properties {@code careless.seed}, {@code careless.seconds} and
 * {@code careless.jvm}, which has further options for the nodes, change a run.
 */
final class CarelessClientsIT {
    private static final int FILLED_PERCENT = 96;

    /** The timers outlast the pauses of a machine that runs three nodes and all their clients. */
    private static final List<String> TIMERS = List.of(
            "profile: geo",
            "placement: {byHealth: false}",
            "leaseMillis: 4800",
            "electionTimeoutMillis: {min: 5000, max: 6000}");

    @TempDir
    Path directory;

    /** A short lease would need an idle machine, because the clients alone saturate two cores. */
    @Test
    void noNodeDiesInEightSeconds() throws Exception {
        run(Duration.ofSeconds(8), 60);
    }

    @Test
    @Tag("long")
    void noNodeDiesAndALeaseSurvivesForTenMinutes() throws Exception {
        run(Duration.ofSeconds(Long.getLong("careless.seconds", 600)), 5);
    }

    private void run(Duration length, long ttlSeconds) throws Exception {
        long seed = Long.getLong("careless.seed", 1);
        // The chart limits a container to 1 GiB, of which the launcher's options make 410 MiB the heap.
        List<String> options = new ArrayList<>(JvmOptions.deployed(1));
        options.addAll(List.of("-XX:MaxRAM=1g", "-XX:TieredStopAtLevel=1"));
        options.addAll(JvmOptions.split(System.getProperty("careless.jvm", "")));
        AllPorts ports = AllPorts.withEtcd(3);
        ClusterPlan plan = new ClusterPlan(3, ClusterPlan.nodeJarOfThisBuild(), directory, TIMERS, options);
        try (ProcessCluster cluster = new ProcessCluster(plan, ports)) {
            int leader = cluster.startAndAwaitLeader().id();
            for (int id : cluster.ids()) {
                ports.awaitEtcd(id);
            }
            fill(cluster, leader);
            try (GrpcClient holder = GrpcClient.to("127.0.0.1:" + ports.etcd((leader + 1) % 3))) {
                LeaseGrantRequest grant =
                        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
                LeaseId lease = LeaseId.newBuilder()
                        .setID(holder.await(Rpc.LEASE_GRANT, grant).getID())
                        .build();
                try (CarelessClients clients = new CarelessClients(cluster, ports, seed)) {
                    long longestMillis = keep(lease, ttlSeconds, holder, cluster, length);
                    System.out.printf("seed %d: longest renewal %d ms; %s%n", seed, longestMillis, clients.counts());
                    assertThat(clients.counts().keySet()).anyMatch(what -> what.endsWith("write"));
                }
            }
            for (int id : cluster.ids()) {
                assertThat(cluster.isRunning(id)).as(cluster::describe).isTrue();
                assertThat(Files.readString(cluster.output(id))).doesNotContain("OutOf", "has failed");
            }
        }
    }

    private static void fill(ProcessCluster cluster, int leader) {
        try (TenureClient client = cluster.connect()) {
            CarelessClients.createKeys(client);
            String value = "v".repeat(100_000);
            for (int round = 0; !isFilled(cluster, leader); round++) {
                String prefix = "data/" + round + "/";
                IntStream.range(0, 20)
                        .mapToObj(i -> client.setAsync(prefix + i, value))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
    }

    private static boolean isFilled(ProcessCluster cluster, int leader) {
        long bytesMax = cluster.metric(leader, NamedNumbers.DATA_BYTES_MAX).orElse(Long.MAX_VALUE);
        return cluster.metric(leader, NamedNumbers.DATA_BYTES).orElse(0L) >= bytesMax / 100 * FILLED_PERCENT;
    }

    /** Renews the lease as etcd's clients do, and returns the longest time that a renewal took with its retries. */
    private static long keep(
            LeaseId lease, long ttlSeconds, GrpcClient holder, ProcessCluster cluster, Duration length) {
        long longestNanos = 0;
        for (long startNanos = System.nanoTime(); System.nanoTime() - startNanos < length.toNanos(); ) {
            long sentNanos = System.nanoTime();
            Long ttl;
            do {
                assertThat(cluster.ids()).as(cluster::describe).allMatch(cluster::isRunning);
                assertThat(Duration.ofNanos(System.nanoTime() - sentNanos)).isLessThan(Await.TIMEOUT);
                ttl = renew(lease, holder);
            } while (ttl == null);
            assertThat(ttl)
                    .as("the TTL after %d ms", (System.nanoTime() - startNanos) / 1_000_000)
                    .isEqualTo(ttlSeconds);
            longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        }
        return longestNanos / 1_000_000;
    }

    /** Returns the lease's TTL, which is 0 if it has expired, or null if the call should be repeated. */
    private static Long renew(LeaseId lease, GrpcClient holder) {
        try {
            return holder.await(Rpc.LEASE_KEEP_ALIVE, lease, CallOptions.NONE).getTTL();
        } catch (GrpcException e) {
            System.out.println("a renewal has failed: " + e);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            return null;
        }
    }
}
