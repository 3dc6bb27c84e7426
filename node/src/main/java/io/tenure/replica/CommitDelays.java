package io.tenure.replica;

import io.tenure.stage.Stage;

/**
 * Tells background work when to give way to writes. It times one write after another, until it is committed on a
 * leader, or synced on a follower. A write is late once it has taken half as long again as usual. Work then gives way
 * at once, and afterwards for many times as long as the write was late, so that full speed delays few writes.
 *
 * <p>The usual time is one within which about nine in ten writes end. It does not rise while work runs at full speed,
 * or the harm would soon count as usual. Nor does it fall then, except after much quicker writes. Otherwise it would
 * sink to the time of the quickest write, and most others would count as late.
 */
final class CommitDelays {
    static final int GIVE_WAY_FACTOR = 50;
    static final long GIVE_WAY_NANOS_MAX = 1_000_000_000;

    /** A slower write raises the usual time by itself divided by this. */
    private static final int RISE_DIVISOR = 8;

    /** A quicker one lowers it by a ninth of that, so that it settles where one write in ten is slower. */
    private static final int FALL_DIVISOR = 9 * RISE_DIVISOR;

    /** Beside work at full speed, only a write that is this many times as quick lowers it. */
    private static final int MUCH_QUICKER_FACTOR = 4;

    /** A step at full speed is taken to affect writes for this long. */
    private static final long AFTERMATH_NANOS = 100_000_000;

    private long timedIndex;
    private long sinceNanos;
    private long usualNanos;

    /** When the write that is being timed becomes late. */
    private volatile long lateAtNanos = Stage.NEVER;

    private volatile long givesWayUntilNanos = Long.MIN_VALUE;
    private volatile long disturbedUntilNanos = Long.MIN_VALUE;

    /** Follows the log, whose entries up to {@code doneIndex} wait no longer. Call it on the Raft agent's thread. */
    void endTurn(long now, long lastIndex, long doneIndex) {
        if (timedIndex > 0 && doneIndex >= Math.min(timedIndex, lastIndex)) {
            onDone(now);
        }
        if (timedIndex == 0 && lastIndex > doneIndex) {
            timedIndex = lastIndex;
            sinceNanos = now;
            lateAtNanos = usualNanos == 0 ? Stage.NEVER : now + usualNanos + usualNanos / 2;
        }
    }

    private void onDone(long now) {
        if (now > lateAtNanos) {
            long addedNanos = GIVE_WAY_FACTOR * (now - lateAtNanos);
            givesWayUntilNanos = Math.min(Math.max(now, givesWayUntilNanos) + addedNanos, now + GIVE_WAY_NANOS_MAX);
        }
        long tookNanos = now - sinceNanos;
        boolean isDisturbed = sinceNanos <= disturbedUntilNanos;
        if (usualNanos == 0) {
            usualNanos = tookNanos;
        } else if (tookNanos < (isDisturbed ? usualNanos / MUCH_QUICKER_FACTOR : usualNanos)) {
            usualNanos -= usualNanos / FALL_DIVISOR;
        } else if (!isDisturbed) {
            usualNanos += Math.ceilDiv(usualNanos, RISE_DIVISOR);
        }
        timedIndex = 0;
        lateAtNanos = Stage.NEVER;
    }

    /** Whether work must give way. If not, the caller is taken to go on at full speed. Any thread may call it. */
    boolean mustGiveWay(long now) {
        if (now > lateAtNanos || now < givesWayUntilNanos) {
            return true;
        }
        disturbedUntilNanos = now + AFTERMATH_NANOS;
        return false;
    }
}
