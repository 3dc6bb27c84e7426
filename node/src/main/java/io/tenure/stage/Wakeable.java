package io.tenure.stage;

/** Tells a consumer that something waits for it. Cheap, any thread, as often as one likes. */
@FunctionalInterface
public interface Wakeable {
    /** Has the consumer take a turn soon. */
    void wake();
}
