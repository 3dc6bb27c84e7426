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

    /** The timing of the profile {@code lan}. */
    public static final Timing LAN = ofMillis(50, 350, 400, 700);

    /** The timing of the profile {@code geo}. */
    public static final Timing GEO = ofMillis(150, 1000, 1400, 2200);

    public static Timing ofMillis(long heartbeat, long lease, long electionMin, long electionMax) {
        return new Timing(
                heartbeat * NANOS_PER_MILLI, lease, electionMin * NANOS_PER_MILLI, electionMax * NANOS_PER_MILLI);
    }

    /** Returns the timing with this lease: that of {@code geo}, or otherwise one in the proportions of {@code lan}. */
    static Timing fitting(long leaseMillis) {
        return leaseMillis == GEO.leaseMillis
                ? GEO
                : ofMillis(leaseMillis / 7, leaseMillis, leaseMillis * 8 / 7, 2 * leaseMillis);
    }

    Timing withHeartbeatOf(Timing other) {
        return new Timing(other.heartbeatNanos, leaseMillis, electionTimeoutMinNanos, electionTimeoutMaxNanos);
    }
}
