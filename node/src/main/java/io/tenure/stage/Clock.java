package io.tenure.stage;

/** A node's monotonic clock. Only differences between readings are meaningful. Any thread may read it. */
@FunctionalInterface
public interface Clock {
    /** Now, in nanoseconds. Read anew at every call: never a cached tick, which a pause would make a lie. */
    long nanoTime();
}
