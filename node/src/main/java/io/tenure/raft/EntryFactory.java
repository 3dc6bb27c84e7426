package io.tenure.raft;

/** Encodes the entries that the core appends by itself. */
public interface EntryFactory {
    /** The entry that opens a term. The first entry of a log also carries its storage format. */
    Entry noOp(long index, long term);

    /** Encodes a configuration as a log entry. */
    Entry members(Configuration configuration, long term);
}
