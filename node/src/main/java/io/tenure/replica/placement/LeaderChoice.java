package io.tenure.replica.placement;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether another member should lead, and which. A candidate must be better and healthy for a whole settle
 * time, which restarts with each leader and so limits how often leadership moves. It doubles for a member whose
 * takeover fails or who leads only briefly, so a flapping node is avoided. It has no clock and does not depend on Raft.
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
     * A member that might lead.
     *
     * @param isFit whether it could take over now
     * @param waitNanos the mean client latency if it led; NaN if that is unknown or irrelevant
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
        } else if (ranks.getOrDefault(next, 0) <= ranks.getOrDefault(leader, 0)) {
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
