package io.tenure.gateway;

import io.tenure.protocol.SleepClock;
import io.tenure.raft.Configuration;
import io.tenure.stage.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;

/**
 * Decides which requests may rely on a lease, although a machine's clocks can stand still while it is suspended or
 * migrated (docs/internals/lease.md, 17). Only a pause before a request has arrived can make its response stale, so
 * each request is checked once, on arrival. Any thread may ask, and only the Raft agent's thread changes the state.
 */
public final class PauseCheck {
    private static final long AHEAD_MILLIS_MAX = 50;
    private static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The first round trips of a JVM are slow, which must not make a near peer seem distant. */
    private static final int SAMPLES_MIN = 5;

    private record Distance(long shortestNanos, int samples) {
        Distance and(Distance other) {
            return new Distance(
                    Math.min(shortestNanos, other.shortestNanos), Math.min(SAMPLES_MIN, samples + other.samples));
        }
    }

    private final Clock clock;
    private final Map<Integer, Distance> distances = new HashMap<>();
    private final SleepClock sleep;
    private final LongAdder jumps = new LongAdder();
    private final LongAdder requestsFromAhead = new LongAdder();

    /** The sleep that the published leases allow for. */
    private volatile long handledSleptNanos;

    private volatile long pausedAtNanos = Long.MIN_VALUE;
    private volatile boolean isMajorityNear = true;

    /** No other node can be elected while an only voter is paused. */
    private volatile boolean isOnlyVoter;

    public PauseCheck(Clock clock) {
        this.clock = clock;
        sleep = new SleepClock(clock::nanoTime, clock::wallMillis);
    }

    /**
     * Returns whether a majority must confirm the reads of a request that arrives now. {@code sentMillis} is the
     * sender's wall clock, or 0 if the request carries no time.
     */
    public boolean needsMajority(long sentMillis) {
        if (isOnlyVoter) {
            return false;
        }
        return (sentMillis == 0 ? isMajorityNear : isAhead(sentMillis)) || hasJustWoken();
    }

    /** Whether the wall clock has jumped since the leases and the age of the data were published. */
    boolean hasJustWoken() {
        return !isHandled(sleep.sleptNanos());
    }

    private boolean isAhead(long sentMillis) {
        boolean isAhead = sentMillis > clock.wallMillis() + AHEAD_MILLIS_MAX;
        if (isAhead) {
            requestsFromAhead.increment();
        }
        return isAhead;
    }

    /** Returns how many requests have come from a client or follower whose clock was ahead of this node's. */
    public long requestsFromAhead() {
        return requestsFromAhead.sum();
    }

    public long jumps() {
        return jumps.sum();
    }

    /** Returns the sum of all forward jumps of the wall clock. */
    public long sleptNanos() {
        return sleep.sleptNanos();
    }

    public boolean isHandled(long sleptNanos) {
        return sleptNanos == handledSleptNanos;
    }

    /** Call it once the core, at {@code nowNanos}, has learned of the sleep, and its leases are published. */
    public void onHandled(long sleptNanos, long nowNanos) {
        pausedAtNanos = nowNanos;
        handledSleptNanos = sleptNanos;
        jumps.increment();
    }

    /** Returns the monotonic time of the last pause. An age that counts from before it may be too low. */
    long pausedAtNanos() {
        return pausedAtNanos;
    }

    /** Records a round trip. Only the shortest one ever counts, because load can lengthen all recent ones. */
    public void onRoundTrip(int peer, long nanos) {
        distances.merge(peer, new Distance(nanos, 1), Distance::and);
    }

    /**
     * Decides whether a confirmation is cheap. It needs a majority and the leader, which count as near until they are
     * measured.
     */
    public void locate(int self, int leader, Configuration members) {
        distances.keySet().retainAll(members.ids());
        IntPredicate isFar = peer -> isMeasured(peer) && distances.get(peer).shortestNanos >= NEAR_NANOS;
        IntPredicate isKnown = member -> member == self || isMeasured(member);
        isOnlyVoter = members.isQuorum(member -> member == self);
        isMajorityNear =
                !isFar.test(leader) && (!members.isQuorum(isKnown) || members.isQuorum(isKnown.and(isFar.negate())));
    }

    private boolean isMeasured(int peer) {
        Distance distance = distances.get(peer);
        return distance != null && (distance.samples == SAMPLES_MIN || distance.shortestNanos < NEAR_NANOS);
    }
}
