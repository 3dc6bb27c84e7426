package io.tenure.replica.placement;

import io.tenure.replica.placement.ClusterHealth.Standing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Decides when a leader gives way to a voter that reaches more members or is healthier. An instance serves one
 * leadership. This class has no clock and does not depend on Raft.
 */
final class HealthChoice {
    /** The leader should step down, and leave the choice to an election. */
    static final int RESIGN = -2;

    /**
     * How long a voter must reach more members than the leader before it takes over. This exceeds the time by which two
     * members may differ in noticing that a third has stopped or started.
     */
    private static final long REACH_NANOS = 3_000_000_000L;

    private static final long HEALTH_NANOS = 5_000_000_000L;

    /** A short burst of writes is no reason to move. */
    private static final long LOAD_NANOS = 10_000_000_000L;
    /** Clients wait during a transfer, and are served for this long between two attempts. */
    private static final long RETRY_NANOS = 1_000_000_000;

    private static final int FAILURES_TO_RESIGN = 2;

    private final LeaderChoice choice;
    private final Map<Integer, Long> betterSinceNanos = new HashMap<>();
    private boolean isHealthy = true;
    /** The number of leadership transfers that have failed or found no successor since the leader became unhealthy. */
    private int failures;

    private long retryAtNanos;

    HealthChoice(long now, LeaderChoice choice) {
        this.choice = choice;
        retryAtNanos = now;
    }

    /**
     * Returns the successor, {@link LeaderChoice#NOBODY} or {@link #RESIGN}.
     *
     * @param isFit whether a voter could take over now
     */
    int choose(long now, Rivals rivals, IntPredicate isFit) {
        observe(now, rivals);
        ClusterHealth health = rivals.health();
        List<Integer> due = health.voters().stream()
                .filter(voter -> isDue(now, voter, rivals.standing(voter)) && rivals.mayTakeOver(voter))
                .toList();
        if (due.isEmpty()) {
            return LeaderChoice.NOBODY;
        } else if (failures >= FAILURES_TO_RESIGN && rivals.allowsResigning()) {
            return RESIGN;
        } else if (now - retryAtNanos < 0) {
            return LeaderChoice.NOBODY;
        }
        int best = LeaderChoice.NOBODY;
        for (int voter : due) {
            if (isFit.test(voter) && (best == LeaderChoice.NOBODY || isBefore(voter, best, health))) {
                best = voter;
            }
        }
        if (best == LeaderChoice.NOBODY && !isHealthy) {
            countFailure(now);
        }
        return best;
    }

    private void observe(long now, Rivals rivals) {
        List<Integer> voters = rivals.health().voters();
        isHealthy = rivals.isLeaderHealthy();
        failures = isHealthy ? 0 : failures;
        betterSinceNanos.keySet().retainAll(voters);
        for (int voter : voters) {
            Standing standing = rivals.standing(voter);
            if (standing.isBetter()) {
                betterSinceNanos.putIfAbsent(voter, now);
            } else if (isHealthy || standing != Standing.UNKNOWN) {
                // An unhealthy leader may miss reports, so for it a missing report does not reset the timer for handing
                // over.
                betterSinceNanos.remove(voter);
            }
            if (rivals.byHealth() && !standing.isNoWorse()) {
                choice.restartSettleTime(voter);
            }
        }
    }

    private boolean isDue(long now, int voter, Standing standing) {
        long waitNanos = switch (standing) {
            case HEALTHIER -> HEALTH_NANOS;
            case LESS_LOADED -> LOAD_NANOS;
            default -> REACH_NANOS;
        };
        return standing.isBetter()
                && now - betterSinceNanos.get(voter) >= waitNanos << choice.recentFailures(now, voter);
    }

    private boolean isBefore(int voter, int other, ClusterHealth health) {
        Standing standing = health.compare(voter, other);
        return standing.isBetter() || (standing == Standing.EQUAL && choice.prefers(voter, other));
    }

    /**
     * Records a failed leadership transfer. An unhealthy leader is the likely cause, so its first failures are not
     * blamed on the successor.
     */
    void onFailedTransfer(long now, int successor) {
        if (isHealthy || failures >= FAILURES_TO_RESIGN) {
            choice.onFailure(now, successor);
            betterSinceNanos.remove(successor);
        }
        countFailure(now);
    }

    private void countFailure(long now) {
        failures = Math.min(failures + 1, FAILURES_TO_RESIGN);
        retryAtNanos = now + RETRY_NANOS;
    }

    /** Resets how long each voter has been a better choice than the leader, while comparisons are suspended. */
    void pause() {
        betterSinceNanos.clear();
    }
}
