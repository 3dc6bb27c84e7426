package io.tenure.stage;

/** A node's monotonic clock; differences mean something, values do not. Any thread. */
@FunctionalInterface
public interface Clock {
    /** Now, in nanoseconds. Read anew at every call: never a cached tick, which a pause would make a lie. */
    long nanoTime();
}
