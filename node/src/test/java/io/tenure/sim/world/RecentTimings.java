package io.tenure.sim.world;

import io.tenure.raft.Timing;

/** The timings of one node. A timer that it has set under an earlier timing may still be running. */
public final class RecentTimings {
    private Timing current;
    private long earlierNanosMax;
    private long earlierUntilNanos;
    private int changes;

    /** Returns whether the lease length has changed. */
    boolean observe(long now, Timing timing) {
        boolean hasChanged = current != null && current.leaseMillis() != timing.leaseMillis();
        if (hasChanged) {
            changes++;
            earlierNanosMax = electionNanosMax(now);
            earlierUntilNanos = now + earlierNanosMax;
        }
        current = timing;
        return hasChanged;
    }

    /** Returns the longest election timeout that the node may be waiting for. */
    public long electionNanosMax(long now) {
        return Math.max(
                current == null ? 0 : current.electionTimeoutMaxNanos(), now < earlierUntilNanos ? earlierNanosMax : 0);
    }

    public int changes() {
        return changes;
    }
}
