package io.tenure.raft.lease;

/**
 * The length of the longest lease that this node may still owe, which it notes durably before it promises one, as after a restart
 * it knows no more than that (docs/internals/lease.md, 7.1). Once every longer promise is over a shorter length is noted: else one slow election,
 * or a day with other settings, would make the first write after every later restart wait.
 */
public final class LongestPromise {
    private final ClockDrift clock;
    private long sinceBootMillis;
    /** The longest of the promises that are clearly shorter than the noted length; the others are over at {@link #longUntilNanos}. */
    private long shorterMillis;

    private long longUntilNanos;

    /** Starts with the length that earlier lives have noted. */
    public LongestPromise(ClockDrift clock, long bootNanos, long notedMillis) {
        this.clock = clock;
        this.longUntilNanos = bootNanos + clock.surelyPassedNanos(notedMillis);
    }

    /** The longest since this node started. */
    public long sinceBootMillis() {
        return sinceBootMillis;
    }

    /**
     * A lease of that length is promised at {@code now}.
     *
     * @param mayShorten whether a shorter length than the noted one may take its place
     * @return the length to note before the promise leaves; {@code notedMillis} if that is still right
     */
    public long onPromise(long now, long leaseMillis, long notedMillis, boolean mayShorten) {
        sinceBootMillis = Math.max(sinceBootMillis, leaseMillis);
        // Each change is a write that messages wait for: not for a little.
        if (leaseMillis > notedMillis - notedMillis / 4) {
            longUntilNanos = Math.max(longUntilNanos, now + clock.surelyPassedNanos(leaseMillis));
        } else {
            shorterMillis = Math.max(shorterMillis, leaseMillis);
        }
        if (leaseMillis > notedMillis) {
            return leaseMillis;
        }
        if (shorterMillis == 0 || now - longUntilNanos < 0 || !mayShorten) {
            return notedMillis;
        }
        long shorter = shorterMillis;
        longUntilNanos = now + clock.surelyPassedNanos(shorter);
        shorterMillis = 0;
        return shorter;
    }
}
