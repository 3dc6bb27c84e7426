package io.tenure.stage;

/** Notifies a consumer that it has work. Calls are cheap, and any thread may make any number of them. */
@FunctionalInterface
public interface Wakeable {
    /** Has the consumer take a turn soon. */
    void wake();
}
