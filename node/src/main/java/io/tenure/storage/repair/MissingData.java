package io.tenure.storage.repair;

/** Something that a corrupt data directory lacks and that a peer may provide. */
public sealed interface MissingData {
    /** Entries that were synced, but whose line or index record is corrupt or missing. */
    record Entries(long firstIndex, long lastIndex) implements MissingData {}

    /** A snapshot that includes at least the entry at {@code lowestIndex}. */
    record Snapshot(long lowestIndex) implements MissingData {}

    /**
     * Proof that other members with intact files form a majority. Only then may this node discard what it may have
     * acknowledged or voted for; otherwise a majority could lose a write unnoticed. Until then, nothing is truncated or
     * recreated.
     *
     * @param lastIndex the last entry that this node is known to have had
     */
    record Majority(long lastIndex) implements MissingData {}
}
