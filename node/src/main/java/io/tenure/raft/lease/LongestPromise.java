package io.tenure.raft.lease;

/**
 * Tracks the length of the longest lease promise that may still be valid. It is persisted before a promise is sent, and
 * is all that a restarted node knows of its promises (docs/internals/lease.md, 7.1). It is lowered once the longer
 * promises have expired, and in steps after a restart. Otherwise one slow election or an old setting would delay the
 * first write after every later restart.
 */
public final class LongestPromise {
    private final ClockDrift clock;
    private long sinceBootMillis;
    /**
     * The length of the longest promise of at most 3/4 of the persisted length. Longer promises expire by
     * {@link #longUntilNanos}.
     */
    private long shorterMillis;

    private long longUntilNanos;

    public LongestPromise(ClockDrift clock, long bootNanos, long persistedMillis) {
        this.clock = clock;
        this.longUntilNanos = bootNanos + clock.surelyPassedNanos(persistedMillis);
    }

    /** Returns the length of the longest promise since boot. */
    public long sinceBootMillis() {
        return sinceBootMillis;
    }

    /**
     * Records a promise.
     *
     * @param mayShorten whether the persisted length may be lowered
     * @return the length to persist before the promise is sent, which may be unchanged
     */
    public long onPromise(long now, long leaseMillis, long persistedMillis, boolean mayShorten) {
        sinceBootMillis = Math.max(sinceBootMillis, leaseMillis);
        // Each change delays messages by a disk write, so a reduction of less than a quarter is not worth it.
        if (leaseMillis > persistedMillis - persistedMillis / 4) {
            longUntilNanos = Math.max(longUntilNanos, now + clock.surelyPassedNanos(leaseMillis));
        } else {
            shorterMillis = Math.max(shorterMillis, leaseMillis);
        }
        if (leaseMillis > persistedMillis) {
            return leaseMillis;
        }
        if (shorterMillis == 0 || !mayShorten) {
            return persistedMillis;
        }
        if (now - longUntilNanos < 0) {
            return countDown(now, persistedMillis);
        }
        long shorter = shorterMillis;
        longUntilNanos = now + clock.surelyPassedNanos(shorter);
        shorterMillis = 0;
        return shorter;
    }

    /**
     * Returns the rest of the promises from before this boot whenever it has halved, and otherwise the persisted
     * length. Each restart begins the wait again, so a node that keeps restarting would otherwise never get rid of a
     * long promise.
     */
    private long countDown(long now, long persistedMillis) {
        long leftMillis = clock.realMillisLeft(longUntilNanos - now);
        // The result must cover every promise since boot. Stopping at twice their length keeps the final reduction
        // above the quarter that onPromise requires.
        boolean coversNewPromises = leftMillis >= 2 * sinceBootMillis;
        return coversNewPromises && leftMillis <= persistedMillis / 2 ? leftMillis : persistedMillis;
    }
}
