package io.tenure.replica.placement;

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

    private final Set<Integer> leaders = new HashSet<>();
    private long seenNanos;

    void observe(long now, ClusterHealth health, int leader) {
        if (now - seenNanos > REST_NANOS) {
            leaders.clear();
        }
        if (health.needsSaturatedLink(leader)) {
            leaders.add(leader);
            seenNanos = now;
        }
    }

    /**
     * Whether this leader is the first to be saturated, and most writes come to it across its saturated links. Writes
     * from its own side would have to cross them under any leader.
     *
     * @param writtenBytes the clients' recent writes, by the member that is nearest to them
     */
    boolean isWorthATry(ClusterHealth health, int leader, Map<Integer, Long> writtenBytes) {
        if (!leaders.equals(Set.of(leader)) || !health.needsSaturatedLink(leader)) {
            return false;
        }
        long surplusBytes = writtenBytes.entrySet().stream()
                .mapToLong(each -> health.isSaturated(leader, each.getKey()) ? each.getValue() : -each.getValue())
                .sum();
        return surplusBytes >= REMOTE_BYTES_MIN;
    }
}
