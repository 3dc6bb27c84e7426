package io.tenure.model;

import io.tenure.model.request.Query;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.SnapshotRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Output;
import java.util.List;

/**
 * The work that the Raft agent passes to the applier in one turn. The applier handles it in this order: an installed
 * snapshot, entries, a new snapshot, responses to writes, and reads.
 *
 * @param leaderId the leader of {@code term}, if known
 * @param leader whether this node led when the entries were committed, which dump.txt distinguishes
 * @param firstIndex the index of the first of {@code entries}
 * @param install the last entry of a snapshot that replaces all earlier state, or null
 * @param snapshot a snapshot to start after {@code entries}, or null
 * @param writes the writes to acknowledge; their entries are in this batch or an earlier one
 * @param results the same for transactions
 * @param reads the reads to serve from the state after {@code entries}
 */
public record ApplyBatch(
        long term,
        int leaderId,
        boolean leader,
        long firstIndex,
        EntryId install,
        List<Entry> entries,
        SnapshotRequest snapshot,
        List<Output.Ready> writes,
        List<Response> results,
        List<Read> reads) {
    /** A read that ReadIndex has confirmed. It is served once {@code index} is applied. */
    public record Read(long ticket, Query query, long index) {}
}
