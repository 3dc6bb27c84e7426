package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport.Majority;
import io.tenure.replica.placement.ClusterHealth.Standing;

/**
 * How the other voters compare with the leader, and which of them may take over.
 *
 * @param byHealth whether links and disks may move leadership; otherwise only {@link Trouble#FULL} does
 */
record Rivals(ClusterHealth health, int leader, boolean byHealth, Trouble trouble) {

    /** What the leader knows of itself, beyond its report. */
    enum Trouble {
        NONE,
        /** Its links cannot carry the writes, and another leader is worth a try. */
        SATURATED,
        /** It refuses writes, because it is full or reaches too few voters that are not. */
        FULL
    }

    Standing standing(int voter) {
        Standing standing = health.compare(voter, leader);
        if (voter == leader || standing == Standing.UNKNOWN) {
            return standing;
        } else if (trouble == Trouble.FULL && health.majorityOf(voter) != Majority.NONE) {
            return Standing.HEALTHIER;
        } else if (!byHealth) {
            return Standing.EQUAL;
        } else if (standing != Standing.EQUAL) {
            return standing;
        } else if (trouble == Trouble.SATURATED && health.isHealthy(voter) && !health.needsSaturatedLink(voter)) {
            return Standing.LESS_LOADED;
        }
        // Priority must not pull leadership back across the link that it has fled from.
        return health.isSaturated(leader, voter) ? Standing.WORSE : Standing.EQUAL;
    }

    boolean isLeaderHealthy() {
        return trouble == Trouble.NONE && (!byHealth || health.isHealthy(leader));
    }

    /** Reads stop during an election, so a slow one is worth it only if the leader cannot write at all. */
    boolean mayTakeOver(int voter) {
        Majority majority = health.majorityOf(voter);
        return majority == Majority.FAST || (majority == Majority.SLOW && trouble == Trouble.FULL);
    }

    /** Whether the leader may leave the choice to an election, once a voter that may take over has not done so. */
    boolean allowsResigning() {
        return trouble == Trouble.FULL || health.canDoWithout(leader);
    }
}
