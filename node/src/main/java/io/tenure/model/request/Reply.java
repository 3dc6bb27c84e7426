package io.tenure.model.request;

import io.tenure.model.StoreReader;
import io.tenure.raft.Outcome;
import java.util.List;

/**
 * The response to one request, queued for the network thread.
 *
 * @param index a write's log index, an index that a read reflects, or the commit index at which a session was issued
 * @param session the new session, if one was requested
 * @param found for a read, each key as {@link StoreReader#find} returns it; otherwise null
 */
public record Reply(long ticket, Outcome outcome, long term, int leader, long index, long session, List<byte[]> found)
        implements Response {
    /** No leader known. */
    public static final int NO_LEADER = -1;
}
