package io.tenure.raft;

/**
 * The timing that a node goes by (docs/internals/lease.md, 11): the one it was told, or with adaptive timing one that fits the round
 * trips.
 *
 * <p>Only a leader measures, and it changes its mind slowly: at once and by half when the round trip is longer than planned
 * for, and by a tenth when it is a tenth shorter; twice a second at most. So a pause of one node passes before it matters much,
 * and a value near the bound doesn't swing. A follower goes by the lease that its leader asks for: its patience is longer
 * than that, and no two nodes that measure different round trips depose each other. A new leader goes on from there.
 *
 * <p>Nothing about safety rests on it: a lease lasts for what the message asked that earned it, and each voter promises what
 * it was asked.
 */
final class AdaptiveTiming {
    private static final long INTERVAL_NANOS = 500 * Timing.NANOS_PER_MILLI;
    /** Below it, steps would be too small to tell. */
    private static final long STEP_NANOS_MIN = 2 * Timing.NANOS_PER_MILLI;
    /** Makes for leases of 350 ms, as profile lan has them: a pause of a JVM or of a disk would end shorter ones. */
    private static final long PLANNED_NANOS_MIN = 87_500_000;

    private final boolean adaptive;
    private final Timing told;
    private Timing timing;
    private long fittedNanos;
    private boolean fitted;

    AdaptiveTiming(Parameters parameters) {
        this.adaptive = parameters.adaptiveTiming();
        this.told = parameters.timing();
        this.timing = told;
    }

    /** What is in force now. */
    Timing get() {
        return timing;
    }

    /** The leader asks for a lease of that length. */
    void follow(long leaseMillis) {
        if (adaptive && leaseMillis > 0 && leaseMillis != timing.leaseMillis()) {
            timing = Timing.fitting(Timing.roundTripNanosOf(leaseMillis));
        }
    }

    /**
     * Votes or promises did not come in time: those who are left may be farther away than those who were measured. Nobody would
     * measure them without a leader, so each time there is longer to become and to stay one.
     */
    void lengthen() {
        if (adaptive && timing.leaseMillis() < told.leaseMillis()) {
            timing = told;
        } else if (adaptive) {
            long planned = Timing.roundTripNanosOf(timing.leaseMillis());
            timing = Timing.fitting(Math.min(2 * planned + STEP_NANOS_MIN, Timing.ROUND_TRIP_NANOS_MAX));
        }
    }

    /**
     * This node leads, and the votes for it have taken that long: a lease for shorter round trips would not last until the first of
     * them is measured. What it asks for is what the others plan for, so they must not lose what they have learned.
     */
    void onElected(long votesNanos) {
        if (adaptive && votesNanos > Timing.roundTripNanosOf(timing.leaseMillis())) {
            timing = Timing.fitting(Math.min(votesNanos, Timing.ROUND_TRIP_NANOS_MAX));
        }
    }

    /** This node leads, and its round trips are what they are now. */
    void fit(long now, RoundTrips roundTrips) {
        if (!adaptive || (fitted && now - fittedNanos < INTERVAL_NANOS)) {
            return;
        }
        long longest = roundTrips.longestNanos();
        if (longest < 0) {
            return;
        }
        long measured = Math.max(PLANNED_NANOS_MIN, Math.min(longest, Timing.ROUND_TRIP_NANOS_MAX));
        fitted = true;
        fittedNanos = now;
        long planned = Timing.roundTripNanosOf(timing.leaseMillis());
        if (measured - planned > STEP_NANOS_MIN) {
            timing = Timing.fitting(Math.min(measured, planned + planned / 2 + STEP_NANOS_MIN));
        } else if (measured < planned - planned / 10 && planned - measured > STEP_NANOS_MIN) {
            timing = Timing.fitting(Math.max(measured, planned - planned / 10 - STEP_NANOS_MIN));
        }
    }
}
