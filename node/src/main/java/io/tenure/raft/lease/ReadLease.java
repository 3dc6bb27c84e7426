package io.tenure.raft.lease;

/**
 * A follower's read lease (docs/internals/lease.md, "Read leases"). While it is valid, the follower has every committed
 * entry that concerns it. It counts from when the follower sent the reply that a grant refers to, because the grant may
 * have been delayed for any time.
 */
public final class ReadLease {
    /**
     * The length of a read lease. It is a constant, because a new leader must know what its predecessors have granted.
     */
    public static final long MILLIS = 1000;

    private final long trustedNanos;
    private boolean isHeld;
    private long endNanos;
    private long lastDroppedStamp;

    public ReadLease(ClockDrift clock) {
        trustedNanos = clock.trustedNanos(MILLIS);
    }

    /**
     * Starts or extends the lease. It counts from {@code sentNanos}, when this node sent the reply numbered
     * {@code stamp}.
     */
    public void onGrant(long stamp, long sentNanos) {
        long grantedEndNanos = sentNanos + trustedNanos;
        if (stamp > lastDroppedStamp && (!isHeld || grantedEndNanos - endNanos > 0)) {
            isHeld = true;
            endNanos = grantedEndNanos;
        }
    }

    /** Ends the lease. Delayed grants, which refer to replies numbered up to {@code lastStamp}, will not revive it. */
    public void drop(long lastStamp) {
        isHeld = false;
        lastDroppedStamp = lastStamp;
    }

    public boolean isValid(long now) {
        return isHeld && endNanos - now > 0;
    }

    /** When this node sent the reply from which the lease counts. */
    public long startNanos() {
        return endNanos - trustedNanos;
    }

    /** When the lease ends, on this node's clock. */
    public long endNanos() {
        return endNanos;
    }
}
