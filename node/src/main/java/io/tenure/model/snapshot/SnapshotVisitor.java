package io.tenure.model.snapshot;

/**
 * Receives the contents of a snapshot: {@link #begin}, then the sessions, least recently used first, then the values in
 * key order.
 */
public interface SnapshotVisitor {
    void begin(SnapshotHeader header);

    /**
     * Announces, before the first value, how many values a large snapshot claims to have. The count is not verified
     * yet.
     */
    default void expect(long values) {}

    void session(SessionRecord session);

    /** Receives one key and value, in a new array with the {@code KeyValue} layout. */
    void value(byte[] keyValue);
}
