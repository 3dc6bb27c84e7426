package io.tenure.raft;

/**
 * The heartbeat interval, the lease length and the range of election timeouts.
 *
 * @param heartbeatNanos interval of heartbeats, kept under load as well
 * @param leaseMillis the length of the promise that a leader requests from voters (docs/internals/lease.md, 2)
 * @param electionTimeoutMinNanos smallest election timeout; each one is drawn at random from min..max (paper, 5.2)
 */
public record Timing(
        long heartbeatNanos, long leaseMillis, long electionTimeoutMinNanos, long electionTimeoutMaxNanos) {
    static final long NANOS_PER_MILLI = 1_000_000;

    /** Caps the round-trip estimate from which the timing is derived, so that a lease lasts at most 4 s. */
    static final long ROUND_TRIP_NANOS_MAX = 1000 * NANOS_PER_MILLI;

    private static final long HEARTBEAT_NANOS_MIN = 25 * NANOS_PER_MILLI;
    private static final long HEARTBEAT_NANOS_MAX = 500 * NANOS_PER_MILLI;

    /**
     * Derives the timing from a round-trip time (docs/internals/lease.md, 11). Election timeouts vary by at least two
     * round trips.
     */
    static Timing fitting(long roundTripNanos) {
        long heartbeat = Math.max(HEARTBEAT_NANOS_MIN, Math.min(HEARTBEAT_NANOS_MAX, roundTripNanos / 2));
        long lease = millisRoundedUp(4 * heartbeat + 2 * roundTripNanos);
        long electionMin = lease * NANOS_PER_MILLI + roundTripNanos / 2;
        long electionMax = electionMin + Math.max(electionMin / 2, 2 * roundTripNanos);
        return new Timing(heartbeat, lease, electionMin, electionMax);
    }

    /**
     * The inverse of {@link #fitting}. Followers use it to derive the leader's planned round trip from its lease
     * length.
     */
    static long roundTripNanosOf(long leaseMillis) {
        long lease = leaseMillis * NANOS_PER_MILLI;
        if (lease <= 8 * HEARTBEAT_NANOS_MIN) {
            return Math.max(0, lease - 4 * HEARTBEAT_NANOS_MIN) / 2;
        }
        return lease <= 8 * HEARTBEAT_NANOS_MAX ? lease / 4 : (lease - 4 * HEARTBEAT_NANOS_MAX) / 2;
    }

    private static long millisRoundedUp(long nanos) {
        return (nanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }
}
