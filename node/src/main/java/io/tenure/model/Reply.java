package io.tenure.model;

import io.tenure.raft.Outcome;
import java.util.List;

/**
 * Answer to a ticket, on its way to the network thread.
 *
 * @param index of a write: its log index; of a read: an index that the answer reflects; of a session: its birth index
 * @param session the session issued, if one was asked for
 * @param found of a read: each key as {@link StoreReader#find} has it; else null
 */
public record Reply(long ticket, Outcome outcome, long term, int leader, long index, long session, List<byte[]> found)
        implements Response {
    /** No leader known. */
    public static final int NO_LEADER = -1;
}
