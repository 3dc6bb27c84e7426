package io.tenure.raft;

/**
 * The timing that a node uses, and why it began to use that lease length.
 *
 * @param isGeo whether it counts as the timing of {@code geo}, which switches on what that profile selects
 * @param fastFailover see {@link Parameters#fastFailover}
 * @param peer the voter or leader that {@code cause} refers to, or {@link Raft#NO_LEADER}
 * @param distanceNanos the round trip to that voter, if the cause is a measurement
 */
public record TimingInForce(
        Timing timing, boolean isGeo, boolean fastFailover, Cause cause, int peer, long distanceNanos) {
    /** Why a node uses a timing. */
    public enum Cause {
        /** Its settings fix the timing. */
        SETTINGS,
        /** It has too few measurements, and goes by the length of the last lease that it promised. */
        LAST_LEASE,
        /** Its leader requests this lease. */
        LEADER,
        /** The farthest voter is distant. */
        DISTANT_VOTER,
        /** Even the farthest voter, if there is any, is near. */
        NEAR_VOTERS
    }

    TimingInForce with(Timing other) {
        return new TimingInForce(other, isGeo, fastFailover, cause, peer, distanceNanos);
    }
}
