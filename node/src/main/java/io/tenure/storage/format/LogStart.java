package io.tenure.storage.format;

import io.tenure.raft.EntryId;

/**
 * Where the log files begin after compaction.
 *
 * @param base the last entry that was removed from them
 * @param offset the log-wide offset of the first remaining byte
 * @param checksum the checksum of the last removed record, which the first remaining record's checksum covers
 */
public record LogStart(EntryId base, long offset, int checksum) {
    /** The start of a log that has never been compacted. */
    public static final LogStart FIRST = new LogStart(EntryId.NONE, 0, 0);

    /** The start of the empty log that follows an installed snapshot. */
    public static LogStart after(EntryId snapshot) {
        return new LogStart(snapshot, 0, 0);
    }

    /** Returns an empty segment that begins here. */
    public Segment segment() {
        return new Segment(base.index() + 1, offset, checksum, 0, 0, checksum);
    }
}
