package io.tenure.raft;

/** Encodes the entries that the core appends by itself. */
public interface EntryFactory {
    /** The entry that opens a term. */
    Entry noOp(long term);

    /** Encodes a configuration as a log entry. */
    Entry members(Configuration configuration, long term);
}
