package io.tenure.bench.measure.etcd;

import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes through a crash of the leader, and finds the longest time without a successful write. */
final class FailoverGap implements Traffic {
    /** etcd holds a write that it has forwarded to a dead leader for 7 s, so patient writers would miss the new one. */
    static final Duration TIMEOUT = Duration.ofMillis(250);

    private static final Duration LOAD_BEFORE = Duration.ofSeconds(2);
    private static final int WRITES_AFTER = 100;

    private final Callers callers;
    private final AtomicInteger writesAfter = new AtomicInteger();
    private volatile boolean isMeasuring;
    private volatile boolean isLeaderDead;
    private volatile long longestNanos;
    private long lastSuccessNanos = System.nanoTime();

    private FailoverGap(Callers callers) {
        this.callers = callers;
    }

    /** Kills the leader, and returns the gap in milliseconds. */
    static double measure(EtcdCluster cluster) throws InterruptedException {
        try (Callers callers = new Callers(cluster, Row.FAILOVER.connections)) {
            FailoverGap gap = new FailoverGap(callers);
            callers.start(Row.FAILOVER.inFlight, gap);
            Await.pause(LOAD_BEFORE);
            NodeProcess leader = cluster.node(cluster.leader());
            gap.isMeasuring = true;
            leader.kill();
            gap.isLeaderDead = true;
            Await.until(() -> gap.writesAfter.get() >= WRITES_AFTER, () -> "writes after the leader's crash");
            callers.stop();
            return gap.longestNanos / 1e6;
        }
    }

    @Override
    public CompletableFuture<?> next(int caller) {
        boolean isAfter = isLeaderDead;
        PutRequest put = Requests.put(Requests.key("failover", caller), Requests.letters());
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = callers.connection()
                .call(Rpc.PUT, put, callers.cluster().options().withTimeout(TIMEOUT))
                .whenComplete((response, cause) -> {
                    if (cause == null) {
                        onSuccess(isAfter);
                    }
                    // The pause keeps refused connections from using the CPU time that the election needs.
                    var unusedTimer = callers.cluster()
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
