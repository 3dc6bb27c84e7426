package io.tenure.model.snapshot;

/** Iterates in key order over the keys and values as of one index. Confined to the thread that reads them. */
public interface SnapshotValues extends AutoCloseable {
    /**
     * Does a step of what must be done before the first key; whether there is more of it. What is left of it, {@link #next}
     * does at once.
     */
    boolean prepare();

    /** Moves on to the next key; false at the end. */
    boolean next();

    /** The key and its value then, in one array as {@code io.tenure.storage.entry.KeyValue} says. */
    byte[] keyValue();

    /** Gives back what was kept for the sake of this reading. */
    @Override
    void close();
}
