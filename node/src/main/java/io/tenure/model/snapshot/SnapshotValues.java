package io.tenure.model.snapshot;

/** Iterates in key order over the keys and values as of one index. Confined to the thread that reads them. */
public interface SnapshotValues extends AutoCloseable {
    /**
     * Does one step of preparation, and returns whether more remain. {@link #next} runs any remaining steps at once.
     */
    boolean prepare();

    /** Moves on to the next key; false at the end. */
    boolean next();

    /** Returns the current key and value, in the {@code KeyValue} layout. */
    byte[] keyValue();

    /** Releases the data that was retained for this iteration. */
    @Override
    void close();
}
