package io.tenure.model;

/**
 * How fast background work may go. Lost time is never made up for, because a burst would delay the log's fsyncs.
 *
 * @param restFactor how many times as long as a step took the work rests after it
 */
public record Pace(long bytesPerSecondMax, int restFactor) {
    /** The most time that one step counts as CPU work. A longer step was probably waiting for the disk. */
    private static final long STEP_NANOS_MAX = 10_000_000;

    private static final double NANOS_PER_SECOND = 1e9;

    /** Returns the pause after a step that took this long, and handled this many bytes. */
    public long pauseNanos(long tookNanos, long bytes) {
        long dueNanos = (long) (bytes * NANOS_PER_SECOND / bytesPerSecondMax);
        return Math.max(Math.min(tookNanos, STEP_NANOS_MAX) * restFactor, dueNanos - tookNanos);
    }

    /** Returns this pace with at most the rate of {@code other}, and at least its rest. */
    public Pace within(Pace other) {
        return new Pace(Math.min(bytesPerSecondMax, other.bytesPerSecondMax), Math.max(restFactor, other.restFactor));
    }
}
