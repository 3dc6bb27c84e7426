package io.tenure.raft;

/** Encodes the entries that the core appends by itself. */
public interface EntryFactory {
    /** The entry that opens a term. */
    Entry noOp(long term);

    /** The entry whose {@link Entry#configuration} is this one. */
    Entry members(Configuration configuration, long term);
}
