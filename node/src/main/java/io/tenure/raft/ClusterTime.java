package io.tenure.raft;

import io.tenure.raft.lease.Lease;

/**
 * The time that deadlines of keys are told in (docs/internals/lease.md, 14): milliseconds that leaders have counted under their leases. One rule
 * holds at every step: for each deadline in this node's log, its time has gained no more since that was set than has really passed.
 * Less is always safe; more is taken only from a leader whose log holds all of this one.
 */
final class ClusterTime {
    private TimeReading reading;
    /** Keeps the same rule for the log on disk, which may hold entries that this one has lost. */
    private TimeReading durable;

    private boolean isNeeded;
    /** What is between these two is yet to be counted, as it passes. */
    private long countedNanos;

    private long leaseEndNanos;

    ClusterTime(TimeReading noted) {
        reading = noted;
        durable = noted;
    }

    TimeReading reading() {
        return reading;
    }

    TimeReading durable() {
        return durable;
    }

    /** Without any deadline it stands still, and nothing has to be noted. */
    void setNeeded(boolean needed) {
        isNeeded = needed;
    }

    boolean isNeeded() {
        return isNeeded;
    }

    /** From {@code now} on it runs until that lease ends; with null it stands. */
    void runUnder(Lease lease, long now) {
        if (lease == null) {
            countedNanos = 0;
            leaseEndNanos = 0;
            return;
        }
        boolean hasStood = leaseEndNanos == countedNanos || now - leaseEndNanos > 0;
        countedNanos = hasStood ? now : countedNanos;
        leaseEndNanos = lease.endNanos();
    }

    /** Counts the whole milliseconds up to {@code now}, as the leader of that term. */
    void count(long term, long now) {
        long millis = Math.min(now - countedNanos, leaseEndNanos - countedNanos) / Timing.NANOS_PER_MILLI;
        if (millis > 0) {
            countedNanos += millis * Timing.NANOS_PER_MILLI;
            reading = new TimeReading(term, reading.millis() + millis);
        }
    }

    /** Before anything of that leader gets into the log: its deadlines rest on its own count, which may be lower. */
    void onLeaderHeard(long term, long millis) {
        if (reading.term() != term) {
            reading = reading.atMost(millis);
            durable = durable.atMost(millis);
        }
    }

    /** The leader of that term, whose log holds all of this one, has counted so far. */
    void catchUp(long term, long millis) {
        if (millis >= reading.millis()) {
            reading = TimeReading.of(term, millis);
        }
    }

    /** The log on disk ends with an entry of that term. */
    void onDurable(long term) {
        if (reading.term() == term) {
            durable = reading;
        }
    }
}
