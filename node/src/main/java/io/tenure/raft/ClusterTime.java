package io.tenure.raft;

import io.tenure.raft.lease.Lease;

/**
 * The clock for key expiry (docs/internals/lease.md, 14): the milliseconds that leaders have counted while they held a
 * lease. Invariant: since any TTL in this node's log was set, this clock has advanced no more than real time. So a
 * lower value is always safe, and a higher one is accepted only from a leader whose log contains this node's whole log.
 */
final class ClusterTime {
    private TimeReading reading;
    /**
     * The reading that is safe to persist with the log on disk, which may still contain entries that were truncated in
     * memory.
     */
    private TimeReading durable;

    private boolean isNeeded;
    /**
     * The local time up to which elapsed time has been added to {@link #reading}. Time after {@link #leaseEndNanos} is
     * not added.
     */
    private long countedNanos;

    private long leaseEndNanos;

    ClusterTime(TimeReading persisted) {
        reading = persisted;
        durable = persisted;
    }

    TimeReading reading() {
        return reading;
    }

    TimeReading durable() {
        return durable;
    }

    /** Sets whether any key has a TTL. While none has, the clock pauses, so that it need not be persisted. */
    void setNeeded(boolean needed) {
        isNeeded = needed;
    }

    boolean isNeeded() {
        return isNeeded;
    }

    /** Runs the clock from {@code now} until the lease ends, or pauses it if the lease is null. */
    void runUnder(Lease lease, long now) {
        if (lease == null) {
            countedNanos = 0;
            leaseEndNanos = 0;
            return;
        }
        boolean wasPaused = leaseEndNanos == countedNanos || now - leaseEndNanos > 0;
        countedNanos = wasPaused ? now : countedNanos;
        leaseEndNanos = lease.endNanos();
    }

    /**
     * Advances the clock to {@code now} in whole milliseconds, while this node has a lease as the leader of
     * {@code term}.
     */
    void count(long term, long now) {
        long millis = Math.min(now - countedNanos, leaseEndNanos - countedNanos) / Timing.NANOS_PER_MILLI;
        if (millis > 0) {
            countedNanos += millis * Timing.NANOS_PER_MILLI;
            reading = new TimeReading(term, reading.millis() + millis);
        }
    }

    /**
     * Caps the time at a new leader's. Call it before appending that leader's entries, whose expiry times are based on
     * its clock.
     */
    void onLeaderHeard(long term, long millis) {
        if (reading.term() != term) {
            reading = reading.atMost(millis);
            durable = durable.atMost(millis);
        }
    }

    /** Advances to the time of that term's leader, whose log must contain this node's whole log. */
    void catchUp(long term, long millis) {
        if (millis >= reading.millis()) {
            reading = TimeReading.of(term, millis);
        }
    }

    /** Updates the durable reading, given the term of the last entry on disk. */
    void onDurable(long term) {
        if (reading.term() == term) {
            durable = reading;
        }
    }
}
