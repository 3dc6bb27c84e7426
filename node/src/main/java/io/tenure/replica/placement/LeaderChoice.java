package io.tenure.replica.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Decides whether another member should lead, and which. A candidate must stay healthy and better than the leader for a
 * waiting period (the settle time), which restarts with each leader and so limits how often leadership moves. The
 * period doubles for a member that fails to take over or leads only briefly, so a flapping node is avoided. This class
 * has no clock and does not depend on Raft.
 */
public final class LeaderChoice {
    static final int NOBODY = -1;

    /** A member that leads for this multiple of {@link #settleNanos} has its earlier failures as leader forgotten. */
    private static final int STEADY = 10;

    private static final int DOUBLINGS_MAX = 6;

    /** Only a member's failures as leader within this time delay a transfer to it for better connectivity or health. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * A member counts as faster only if it would reduce client latency to at most this fraction of the latency with the
     * current leader. It is close to 1, because the clients that would gain wait longest, and therefore send least.
     */
    private static final double FASTER_SHARE = 0.95;
    /** A member counts as faster only if it would also save at least this much time. */
    private static final double FASTER_NANOS = 5_000_000;

    /**
     * A member that might lead.
     *
     * @param isFit whether it could take over now
     * @param waitNanos the mean client latency if it led; NaN if that is unknown or irrelevant
     */
    record Candidate(int node, boolean isFit, double waitNanos) {}

    /** A short leadership or a failed transfer. One that shows no fault delays only moves by priority and latency. */
    private record Failure(long nanos, boolean showsFault) {}

    private final long settleNanos;
    private final Map<Integer, Integer> ranks;
    private final SortedMap<Integer, Long> betterSinceNanos = new TreeMap<>();
    private final SortedMap<Integer, List<Failure>> failures = new TreeMap<>();
    private final SortedMap<Integer, Candidate> lastSeen = new TreeMap<>();
    private int leader = NOBODY;
    private long leaderTerm;
    private long leadsSinceNanos;
    private long ledUntilNanos;

    /** {@code ranks} maps each member to its rank. A higher rank is preferred. */
    LeaderChoice(long settleNanos, Map<Integer, Integer> ranks) {
        this.settleNanos = settleNanos;
        this.ranks = ranks;
    }

    /**
     * Records the current leader. Every member calls this in each turn, so that the next leader knows who led only
     * briefly.
     *
     * @param gaveWayFreely whether the previous leader has handed over without a fault, as on request
     */
    void onLeader(long now, int newLeader, long term, IntPredicate gaveWayFreely) {
        if (leader == NOBODY || term != leaderTerm) {
            if (leader != NOBODY) {
                onLeadershipOver(newLeader, !gaveWayFreely.test(leader));
            }
            leader = newLeader;
            leaderTerm = term;
            leadsSinceNanos = now;
            betterSinceNanos.clear();
        }
        ledUntilNanos = now;
    }

    /**
     * Rates the leadership that has ended. A short one counts as a failure, unless the next leader has a higher rank.
     */
    private void onLeadershipOver(int next, boolean showsFault) {
        if (ledUntilNanos - leadsSinceNanos >= STEADY * settleNanos) {
            failures.remove(leader);
        } else if (ranks.getOrDefault(next, 0) <= ranks.getOrDefault(leader, 0)) {
            add(leader, new Failure(ledUntilNanos, showsFault));
        }
    }

    /**
     * Doubles how long a member must be the better choice before it may lead, because it did not take over or led only
     * briefly.
     */
    void onFailure(long now, int node) {
        add(node, new Failure(now, true));
    }

    private void add(int node, Failure failure) {
        List<Failure> own = failures.computeIfAbsent(node, id -> new ArrayList<>());
        own.add(failure);
        if (own.size() > DOUBLINGS_MAX) {
            own.remove(0);
        }
        restartSettleTime(node);
    }

    void restartSettleTime(int node) {
        betterSinceNanos.remove(node);
    }

    int recentFailures(long now, int node) {
        return (int) failures.getOrDefault(node, List.of()).stream()
                .filter(failure -> failure.showsFault() && now - failure.nanos() < RECENT_NANOS)
                .count();
    }

    /** Whether a member has a higher rank than the other, or the same rank and a lower latency in the last choice. */
    boolean prefers(int node, int other) {
        return isBefore(lastSeen(node), lastSeen(other));
    }

    private Candidate lastSeen(int node) {
        return lastSeen.getOrDefault(node, new Candidate(node, false, Double.NaN));
    }

    /** How long this member must be healthy and better than the leader before it gets the leadership. */
    long settleMillis(int node) {
        return TimeUnit.NANOSECONDS.toMillis(settleNanos(node));
    }

    private long settleNanos(int node) {
        return settleNanos << failures.getOrDefault(node, List.of()).size();
    }

    /** Returns the member to transfer leadership to now, or {@link #NOBODY}. */
    int choose(long now, Candidate present, List<Candidate> others, IntPredicate mayTakeOver) {
        Candidate best = null;
        lastSeen.clear();
        for (Candidate each : others) {
            lastSeen.put(each.node, each);
            if (!each.isFit || !isBetter(each, present)) {
                betterSinceNanos.remove(each.node);
                continue;
            }
            long since = betterSinceNanos.computeIfAbsent(each.node, node -> now);
            boolean settled = now - since >= settleNanos(each.node);
            if (settled && mayTakeOver.test(each.node) && (best == null || isBefore(each, best))) {
                best = each;
            }
        }
        return best == null ? NOBODY : best.node;
    }

    private boolean isBetter(Candidate candidate, Candidate present) {
        int more = ranks.get(candidate.node) - ranks.get(present.node);
        return more > 0 || (more == 0 && isWorthAMove(present.waitNanos, candidate.waitNanos));
    }

    /** Whether the second mean latency is so much lower that leadership should move. It is not if either is NaN. */
    public static boolean isWorthAMove(double presentNanos, double otherNanos) {
        return otherNanos <= FASTER_SHARE * presentNanos && presentNanos - otherNanos >= FASTER_NANOS;
    }

    private boolean isBefore(Candidate candidate, Candidate other) {
        int more = ranks.get(candidate.node) - ranks.get(other.node);
        return more > 0 || (more == 0 && candidate.waitNanos < other.waitNanos);
    }
}
