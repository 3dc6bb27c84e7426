package io.tenure.bench.measure.compare;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.load.ClosedLoop;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes through a crash of the leader, and finds the longest time without a successful write. */
final class FailoverGap implements Traffic {
    /** etcd holds a write that it has forwarded to a dead leader for 7 s, so patient writers would miss the new one. */
    private static final Duration TIMEOUT = Duration.ofMillis(250);

    private static final Duration LOAD_BEFORE = Duration.ofSeconds(2);
    private static final int WRITERS = 8;
    private static final int WRITES_AFTER = 100;

    private final Clients clients;
    private final AtomicInteger writesAfter = new AtomicInteger();
    private volatile boolean isMeasuring;
    private volatile boolean isLeaderDead;
    private volatile long longestNanos;
    private long lastSuccessNanos = System.nanoTime();

    private FailoverGap(Clients clients) {
        this.clients = clients;
    }

    /** Restarts the node that the previous turn has killed, and kills the leader. */
    static void measure(Servers servers, Row.Figures figures) throws IOException, InterruptedException {
        for (NodeProcess node : servers.nodes()) {
            if (!node.isRunning()) {
                node.start();
            }
        }
        servers.awaitCaughtUp();
        try (Clients clients = new Clients(servers, WRITERS, servers.nodes().size())) {
            FailoverGap gap = new FailoverGap(clients);
            CompletableFuture<?> ended = clients.start(gap, () -> gap.writesAfter.get() < WRITES_AFTER);
            try {
                Await.pause(LOAD_BEFORE);
                NodeProcess leader = servers.nodes().get(servers.etcd().leader());
                gap.isMeasuring = true;
                leader.kill();
                gap.isLeaderDead = true;
                ClosedLoop.await(ended, Await.TIMEOUT);
            } finally {
                gap.writesAfter.set(WRITES_AFTER); // This stops the writers.
            }
            figures.add(
                    "The longest gap between writes after `kill -9` of the leader, ms",
                    Quantity.OTHER_COST,
                    gap.longestNanos / 1e6);
        }
    }

    @Override
    public CompletableFuture<?> next(int caller) {
        boolean isAfter = isLeaderDead;
        PutRequest put = Requests.put(Requests.key("failover", caller), Requests.letters());
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = clients.connection()
                .call(Rpc.PUT, put, clients.servers.etcd().options().withTimeout(TIMEOUT))
                .whenComplete((response, cause) -> {
                    if (cause == null) {
                        onSuccess(isAfter);
                    }
                    // The pause keeps refused connections from using the CPU time that the election needs.
                    var unusedTimer = clients.servers
                            .etcd()
                            .loop()
                            .schedule(() -> ended.complete(null), cause == null ? 0 : 10, TimeUnit.MILLISECONDS);
                });
        return ended;
    }

    private void onSuccess(boolean isAfter) {
        long now = System.nanoTime();
        if (isMeasuring) {
            longestNanos = Math.max(longestNanos, now - lastSuccessNanos);
        }
        lastSuccessNanos = now;
        writesAfter.addAndGet(isAfter ? 1 : 0);
    }
}
