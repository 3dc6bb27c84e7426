package io.tenure.raft;

import java.util.ArrayDeque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Lets a follower bound the staleness of its data without synchronized clocks (docs/internals/lease.md, 8.4). It puts a
 * number, the stamp, on each reply and remembers the send time. A leader that holds its lease and has committed in its
 * term echoes the latest stamp with its commit index or, if higher, its offered index. That index covers every write
 * that any client saw before the send time. Staleness counts from the send time, because the echo may have been delayed
 * for any time.
 *
 * <p>Stamps start at a random value, so that echoes of stamps from before a restart are not accepted.
 */
final class Stamps {
    /** Replies sent within this interval share a stamp, and the send time of the first. */
    private static final long SPAN_NANOS = Timing.NANOS_PER_MILLI;

    static final int SLOTS = 8192;
    private static final int CONFIRMED_MAX = 16;

    private final RandomGenerator random;
    private long[] sentNanos;
    private long first;
    private long last;
    private final ArrayDeque<Freshness.Confirmed> confirmed = new ArrayDeque<>();
    private Freshness freshness;

    Stamps(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the stamp for a reply that is sent now. */
    long next(long now) {
        if (sentNanos == null) {
            sentNanos = new long[SLOTS];
            first = random.nextLong(1, Long.MAX_VALUE / 2);
            last = first;
            sentNanos[slot(last)] = now;
        } else if (now - sentNanos[slot(last)] >= SPAN_NANOS) {
            last++;
            sentNanos[slot(last)] = now;
        }
        return last;
    }

    void onEcho(Message.Echo echo, long appliedIndex) {
        if (isRemembered(echo.stamp())) {
            onConfirmed(sentNanos(echo.stamp()), echo.commitIndex(), appliedIndex);
        }
    }

    /** Whether the stamp was issued since boot, and its send time has not been overwritten. */
    boolean isRemembered(long stamp) {
        return sentNanos != null && stamp >= first && stamp <= last && last - stamp < SLOTS;
    }

    /** Returns when the stamp was first sent. {@link #isRemembered} must be true for it. */
    long sentNanos(long stamp) {
        return sentNanos[slot(stamp)];
    }

    /** The latest stamp, or 0. */
    long last() {
        return last;
    }

    /** Records that {@code index} covers every write that any client saw before {@code sinceNanos}. */
    void onConfirmed(long sinceNanos, long index, long appliedIndex) {
        Freshness.Confirmed newest = confirmed.peekLast();
        if (newest != null && sinceNanos - newest.sinceNanos() <= 0) {
            return;
        }
        // Drop earlier confirmations with a higher index. An index offered for early commit may lie beyond the next
        // leader's log, and would block later confirmations.
        while (!confirmed.isEmpty() && confirmed.peekLast().index() > index) {
            confirmed.removeLast();
        }
        if (confirmed.size() == CONFIRMED_MAX) {
            confirmed.removeLast();
        }
        confirmed.add(new Freshness.Confirmed(sinceNanos, index));
        List<Freshness.Confirmed> all = List.copyOf(confirmed);
        for (int i = 1; i < all.size() && all.get(i).index() <= appliedIndex; i++) {
            confirmed.removeFirst();
        }
        freshness = new Freshness(List.copyOf(confirmed));
    }

    Freshness freshness() {
        return freshness;
    }

    private static int slot(long stamp) {
        return (int) (stamp & (SLOTS - 1));
    }
}
