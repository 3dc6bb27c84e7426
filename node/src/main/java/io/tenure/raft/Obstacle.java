package io.tenure.raft;

import java.util.List;

/**
 * Why a leader cannot append a configuration yet. Each reason may be temporary.
 *
 * @param nodes the members that it concerns, if any
 */
public record Obstacle(Kind kind, List<Integer> nodes) {
    /** The obstacles, in the order in which they are checked. */
    public enum Kind {
        /** Leadership is being transferred. */
        TRANSFER,
        /** The leader has not committed an entry of its own term. */
        NEW_LEADER,
        /** The previous change is not complete. */
        CHANGE_IN_PROGRESS,
        /** The learner has not promised a lease recently. */
        LEARNER_SILENT,
        /** The learner's disk or memory is too small for the data. */
        LEARNER_FULL,
        /** The learner is more than an election timeout behind. */
        LEARNER_BEHIND,
        /** Without these voters, which do not respond or lag far behind, the configuration has no quorum. */
        NO_QUORUM,
        /** The change, or writes after it, would need some of these voters, whose disk or memory is full. */
        VOTERS_FULL
    }

    static Obstacle of(Kind kind, Integer... nodes) {
        return new Obstacle(kind, List.of(nodes));
    }
}
