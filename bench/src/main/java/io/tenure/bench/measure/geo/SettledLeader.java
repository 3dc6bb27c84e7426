package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.process.Await;
import io.tenure.client.ClusterStatus;
import io.tenure.client.TenureClient;
import io.tenure.replica.placement.LeaderChoice;
import java.time.Duration;
import java.util.List;

/** Waits until an idle cluster has placed its leader. */
final class SettledLeader {
    /** The first pings of new nodes are slow, so the first forecasts may be wrong. */
    private static final Duration STEADY = Duration.ofSeconds(5);

    /** The wait before a move doubles for a member that has led only briefly. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private int leader = -1;
    private long sinceNanos;

    private SettledLeader() {}

    /** Returns the leader's ID once the cluster's own forecast has shown no reason to move for some seconds. */
    static int await(TenureClient client) throws InterruptedException {
        SettledLeader settled = new SettledLeader();
        Await.await(
                PATIENCE,
                () -> settled.observe(client.status()) ? settled : null,
                () -> "the cluster to place its leader; choose a region with --leader");
        return settled.leader;
    }

    private boolean observe(ClusterStatus status) {
        int now = status.leader().orElse(-1);
        if (now != leader || !staysWith(now, status)) {
            leader = now;
            sinceNanos = System.nanoTime();
            return false;
        }
        return System.nanoTime() - sinceNanos >= STEADY.toNanos();
    }

    private static boolean staysWith(int leader, ClusterStatus status) {
        List<ClusterStatus.Outlook> outlooks =
                status.placement().map(ClusterStatus.Placement::outlooks).orElse(List.of());
        return outlooks.stream().allMatch(each -> each.waits().isPresent())
                && outlooks.stream()
                        .filter(present -> present.node() == leader)
                        .anyMatch(present -> outlooks.stream()
                                .noneMatch(other -> LeaderChoice.isWorthAMove(meanNanos(present), meanNanos(other))));
    }

    private static double meanNanos(ClusterStatus.Outlook outlook) {
        ClusterStatus.Waits waits = outlook.waits().orElseThrow();
        return (waits.readMeanMicros() + waits.writeMeanMicros()) / 2.0 * 1000;
    }
}
