package io.tenure.replica.placement;

import io.tenure.raft.Raft;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a leader with saturated links should try another node. Only a try shows whether that node's links are
 * wider, so every member remembers which leaders were saturated. This class has no clock.
 */
final class SaturatedLeaders {
    /** The tries are forgotten once no leader has been saturated for this long. */
    private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Fewer recent bytes than this cannot be what saturates a link. */
    private static final long REMOTE_BYTES_MIN = 256 << 10;

    /** A leader that is replaced this soon after it was saturated counts as tried. */
    private static final long REPLACED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Set<Integer> tried = new HashSet<>();

    /** The leader that was saturated last, and when. */
    private int saturated = Raft.NO_LEADER;

    private long seenNanos;

    void observe(long now, ClusterHealth health, int leader) {
        if (leader == Raft.NO_LEADER) {
            return;
        }
        if (now - seenNanos > REST_NANOS) {
            tried.clear();
        } else if (saturated != Raft.NO_LEADER && leader != saturated && now - seenNanos <= REPLACED_NANOS) {
            tried.add(saturated);
        }
        if (health.needsSaturatedLink(leader)) {
            saturated = leader;
            seenNanos = now;
            if (!tried.isEmpty()) {
                tried.add(leader); // The try has not helped.
            }
        }
    }

    /**
     * Whether this leader is saturated, no other has been tried, and most writes come to it across its saturated links.
     * Writes from its own side would have to cross them under any leader.
     *
     * @param writtenBytes the clients' recent writes, by the member that is nearest to them
     */
    boolean isWorthATry(ClusterHealth health, int leader, Map<Integer, Long> writtenBytes) {
        if (!Set.of(leader).containsAll(tried) || !health.needsSaturatedLink(leader)) {
            return false;
        }
        long surplusBytes = writtenBytes.entrySet().stream()
                .mapToLong(each -> health.isSaturated(leader, each.getKey()) ? each.getValue() : -each.getValue())
                .sum();
        return surplusBytes >= REMOTE_BYTES_MIN;
    }
}
