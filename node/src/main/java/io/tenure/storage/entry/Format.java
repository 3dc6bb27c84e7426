package io.tenure.storage.entry;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;

/**
 * The log entries that set the {@link StorageFormat} (docs/internals/storage.md). A new log gets it from its <em>birth
 * entry</em>: the first leader's {@code NO-OP}, which has no session and the format as its request number. An old log
 * begins with the same text, and is converted by {@code FORMAT} entries.
 */
public final class Format {
    /** The newest format that this version reads, and the only one that it writes. */
    public static final int LATEST = StorageFormat.LATEST;

    /** A snapshot's first line is this prefix and the format number. */
    public static final String SNAPSHOT = "tenure-snapshot ";

    private Format() {}

    /** Encodes the first entry of a new log. */
    public static Entry birth(long term) {
        Entry noOp = LineEncoder.noOp(term);
        return TaggedLines.one(
                term, Entry.NO_KEY, Entry.NO_SESSION, LATEST, noOp.bytes(), noOp.offset(), noOp.length());
    }

    /** Whether the entry at this index begins a log that has the latest format from its start. */
    public static boolean isBirth(long index, Entry entry) {
        return index == 1 && entry.kind() == Entry.Kind.NO_OP && entry.number() == LATEST;
    }

    /** Returns the format of a log that had {@code before}, once it has this entry. */
    public static StorageFormat after(StorageFormat before, long index, Entry entry) {
        if (isBirth(index, entry)) {
            return StorageFormat.FROM_START;
        }
        if (index == 1 && before.equals(StorageFormat.FROM_START)) {
            return StorageFormat.OLDEST;
        }
        LineParser parser = isUpgrade(entry) ? new LineParser() : null;
        return parser != null && parser.tryParse(entry) ? before.upgradedTo(parser.formatNumber(), index) : before;
    }

    /** Whether the entry is a {@code FORMAT} line. */
    public static boolean isUpgrade(Entry entry) {
        return entry.keyHash() == Entry.MANY_KEYS && Operation.FORMAT.begins(entry);
    }
}
