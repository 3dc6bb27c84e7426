package io.tenure.storage.repair;

/** What a damaged folder lacks, and a peer may have. */
public sealed interface MissingData {
    /** Entries whose line or index record is damaged or missing, although they were safely on disk. */
    record Entries(long firstIndex, long lastIndex) implements MissingData {}

    /**
     * A snapshot.
     *
     * @param lowestIndex the last entry that it includes must be this one or a later one
     */
    record Snapshot(long lowestIndex) implements MissingData {}

    /**
     * Proof that a majority, all of them other members, go on with whole files. Only then may this node forget what it
     * may have acknowledged or voted for: if they had to forget as well, nobody would know. Until then nothing is cut
     * or made anew.
     *
     * @param lastIndex last entry that is known to have been here
     */
    record Majority(long lastIndex) implements MissingData {}
}
