package io.tenure.model.snapshot;

/**
 * Receives the contents of a snapshot: {@link #begin}, then the sessions, least recently used first, then the values in
 * key order.
 */
public interface SnapshotVisitor {
    /** What the snapshot is of. */
    void begin(SnapshotHeader header);

    /** How many values a large snapshot claims to have, before the first; not verified yet. */
    default void expect(long values) {}

    void session(SessionRecord session);

    /** One key and its value, in an array of their own as {@code io.tenure.storage.entry.KeyValue} says. */
    void value(byte[] keyValue);
}
