package io.tenure.model;

/**
 * Sees what a snapshot holds: {@link #begin}, then every session, the least recently used first, then every value in the
 * order of keys.
 */
public interface SnapshotVisitor {
    /** What the snapshot is of. */
    void begin(SnapshotHeader header);

    /** How many values a large snapshot claims to have, before the first; not verified yet. */
    default void expect(long values) {}

    /** One session. */
    void session(SessionRecord session);

    /** One key and its value, in an array of their own as {@code io.tenure.storage.entry.KeyValue} says. */
    void value(byte[] keyValue);
}
