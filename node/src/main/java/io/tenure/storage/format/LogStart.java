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
    /** Nothing is gone. */
    public static final LogStart FIRST = new LogStart(EntryId.NONE, 0, 0);

    /** A log that begins anew after a snapshot. */
    public static LogStart after(EntryId snapshot) {
        return new LogStart(snapshot, 0, 0);
    }

    /** The empty pair that begins here. */
    public Segment segment() {
        return new Segment(base.index() + 1, offset, checksum, 0, 0, checksum);
    }
}
