package io.tenure.stage;

/** Notifies a consumer that it has work. Calls are cheap, and any thread may make any number of them. */
@FunctionalInterface
public interface Wakeable {
    /** Schedules a turn of the consumer. */
    void wake();
}
