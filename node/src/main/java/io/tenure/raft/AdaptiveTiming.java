package io.tenure.raft;

/**
 * A node's current {@link Timing}: as configured or, with adaptive timing, derived from an estimate called the planned
 * round trip (docs/internals/lease.md, 11). Safety does not depend on the timing, because each message states the lease
 * length that it requests.
 *
 * <p>Only the leader measures round trips. At most twice a second, it moves the estimate toward the measurement: up by
 * at most about 50%, or down by about 10% if the measurement is over 10% lower. So a short pause has little effect, and
 * the timing does not oscillate. Followers derive their election timeout from the leader's lease length, so nodes with
 * different round trips do not depose each other. A new leader starts with the timing that it had as a candidate.
 */
final class AdaptiveTiming {
    private static final long INTERVAL_NANOS = 500 * Timing.NANOS_PER_MILLI;
    /** Smaller changes of the round-trip time are ignored. */
    private static final long STEP_NANOS_MIN = 2 * Timing.NANOS_PER_MILLI;
    /**
     * Measured round trips count as at least this, which yields a 350 ms lease. A JVM pause or a disk stall would end a
     * shorter lease.
     */
    private static final long PLANNED_NANOS_MIN = 87_500_000;

    private final boolean adaptive;
    private final Timing configured;
    private Timing timing;
    private long fittedNanos;
    private boolean fitted;

    AdaptiveTiming(Parameters parameters) {
        this.adaptive = parameters.adaptiveTiming();
        this.configured = parameters.timing();
        this.timing = configured;
    }

    Timing get() {
        return timing;
    }

    /** Adopts the timing that matches the lease length which the leader requests. */
    void follow(long leaseMillis) {
        if (adaptive && leaseMillis > 0 && leaseMillis != timing.leaseMillis()) {
            timing = Timing.fitting(Timing.roundTripNanosOf(leaseMillis));
        }
    }

    /**
     * Lengthens the timing after votes or lease promises came too late. The surviving nodes may be farther away than
     * the measured ones, and only a leader measures, so each attempt gets more time.
     */
    void lengthen() {
        if (adaptive && timing.leaseMillis() < configured.leaseMillis()) {
            timing = configured;
        } else if (adaptive) {
            long planned = Timing.roundTripNanosOf(timing.leaseMillis());
            timing = Timing.fitting(Math.min(2 * planned + STEP_NANOS_MIN, Timing.ROUND_TRIP_NANOS_MAX));
        }
    }

    /**
     * Lengthens the timing if the votes took longer than the planned round trip. Otherwise the lease could expire
     * before the first measurement, and followers would copy the leader's too short timing.
     */
    void onElected(long votesNanos) {
        if (adaptive && votesNanos > Timing.roundTripNanosOf(timing.leaseMillis())) {
            timing = Timing.fitting(Math.min(votesNanos, Timing.ROUND_TRIP_NANOS_MAX));
        }
    }

    /** Moves the leader's timing one step toward the measured round trips. */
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
