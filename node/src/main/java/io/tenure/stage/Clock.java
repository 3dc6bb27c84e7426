package io.tenure.stage;

/** A node's monotonic clock. Only differences between readings are meaningful. Any thread may read it. */
@FunctionalInterface
public interface Clock {
    /**
     * Returns the current time in nanoseconds. It is never cached, because a cached time would be wrong after a pause.
     */
    long nanoTime();
}
