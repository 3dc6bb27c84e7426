package io.tenure.replica.placement;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Whether another member should lead, and which. It must have been better, and well, for a while without interruption; that while
 * begins anew with each leader, so no two moves are closer than that. It doubles each time that a move to the member fails, or that the
 * member leads for a short time only: who comes and goes is left alone. Time is an argument; nothing here knows of Raft.
 */
final class LeaderChoice {
    static final int NOBODY = -1;

    /** A leadership that lasts for so many times the while has not failed. */
    private static final int STEADY = 10;

    private static final int DOUBLINGS_MAX = 6;

    /** A member is faster only if clients would wait for less than this share of what they wait now... */
    private static final double FASTER_SHARE = 0.8;
    /** ... and for so much less. */
    private static final double FASTER_NANOS = 1_000_000;

    /**
     * A member as leader.
     *
     * @param isFit whether it could take over now
     * @param waitNanos what a client would wait on average; NaN if that is not known, or does not matter
     */
    record Candidate(int node, boolean isFit, double waitNanos) {}

    private final long settleNanos;
    private final Map<Integer, Integer> ranks;
    private final SortedMap<Integer, Long> betterSinceNanos = new TreeMap<>();
    private final SortedMap<Integer, Integer> failures = new TreeMap<>();
    private int leader = NOBODY;
    private long leaderTerm;
    private long leadsSinceNanos;
    private long ledUntilNanos;

    /**
     * Chooses among members.
     *
     * @param settleNanos the while
     * @param ranks how much each member is wanted: the more, the larger
     */
    LeaderChoice(long settleNanos, Map<Integer, Integer> ranks) {
        this.settleNanos = settleNanos;
        this.ranks = ranks;
    }

    /** Who leads now. Told on every member as time goes by, so that whoever leads next knows who came and went. */
    void onLeader(long now, int newLeader, long term) {
        if (leader == NOBODY || term != leaderTerm) {
            if (leader != NOBODY) {
                onLeadershipOver(newLeader);
            }
            leader = newLeader;
            leaderTerm = term;
            leadsSinceNanos = now;
            betterSinceNanos.clear();
        }
        ledUntilNanos = now;
    }

    /** To have made room for a member that is wanted more is no failure. */
    private void onLeadershipOver(int next) {
        if (ledUntilNanos - leadsSinceNanos >= STEADY * settleNanos) {
            failures.remove(leader);
        } else if (ranks.get(next) <= ranks.get(leader)) {
            onFailure(leader);
        }
    }

    /** The member did not take over, or not for long. */
    void onFailure(int node) {
        failures.put(node, Math.min(failures.getOrDefault(node, 0) + 1, DOUBLINGS_MAX));
        betterSinceNanos.remove(node);
    }

    /** How long a member must have been better, and well, before it is to lead. */
    long settleMillis(int node) {
        return TimeUnit.NANOSECONDS.toMillis(settleNanos(node));
    }

    private long settleNanos(int node) {
        return settleNanos << failures.getOrDefault(node, 0);
    }

    /** The one that the present leader should hand over to now, or {@link #NOBODY}. */
    int choose(long now, Candidate present, List<Candidate> others) {
        Candidate best = null;
        for (Candidate each : others) {
            if (!each.isFit || !isBetter(each, present)) {
                betterSinceNanos.remove(each.node);
                continue;
            }
            long since = betterSinceNanos.computeIfAbsent(each.node, node -> now);
            boolean settled = now - since >= settleNanos(each.node);
            if (settled && (best == null || isBefore(each, best))) {
                best = each;
            }
        }
        return best == null ? NOBODY : best.node;
    }

    private boolean isBetter(Candidate candidate, Candidate present) {
        int more = ranks.get(candidate.node) - ranks.get(present.node);
        boolean faster = candidate.waitNanos <= FASTER_SHARE * present.waitNanos
                && present.waitNanos - candidate.waitNanos >= FASTER_NANOS;
        return more > 0 || (more == 0 && faster);
    }

    private boolean isBefore(Candidate candidate, Candidate other) {
        int more = ranks.get(candidate.node) - ranks.get(other.node);
        return more > 0 || (more == 0 && candidate.waitNanos < other.waitNanos);
    }
}
