package io.tenure.model.request;

import io.tenure.model.StoreReader;
import java.util.List;

/** A response that is queued for the network thread, to one request or to all writes of a batch. */
public sealed interface Response
        permits Reply,
                WritesDone,
                Response.Evaluated,
                Response.Provisional,
                Response.Applied,
                Response.Page,
                Response.Invalid,
                Response.ReusedId,
                Response.BackupPart,
                Response.Past,
                Response.Busy,
                Response.Denied,
                Response.Administered {
    /**
     * The result of a transaction.
     *
     * @param index its log index; if it has no entry, the result reflects nothing after this index
     */
    record Evaluated(long ticket, long term, int leader, long index, TxnResult result) implements Response {}

    /**
     * Writes with consecutive tickets were appended at consecutive indexes. They stay pending, because they may never
     * commit.
     *
     * @param result the result of a transaction, or null for plain SETs
     */
    record Provisional(long ticket, int count, long term, long index, TxnResult result) implements Response {}

    /** This node has applied the log up to the entry at {@code index}, which is of {@code indexTerm}. */
    record Applied(long ticket, long index, long indexTerm) implements Response {}

    /**
     * One page of a scan of the state at {@code index}.
     *
     * @param found each key as {@link StoreReader#find} returns it
     * @param count the number of keys in the whole range
     * @param folderCounts for each found key, the number of keys in its folder, or 0; empty if the keys are not grouped
     */
    record Page(
            long ticket, long term, int leader, long index, List<byte[]> found, int count, List<Integer> folderCounts)
            implements Response {}

    /** The response to a {@link BackupRead}. {@code BackupReply} in {@code client.proto} explains the components. */
    @SuppressWarnings("ArrayRecordComponent") // Nobody changes the array, or compares the records.
    record BackupPart(long ticket, long download, boolean isBehind, long totalBytes, byte[] data) implements Response {}

    /**
     * The result of a request about members or users; {@code reply} is a serialized {@code ClientReply} with only that
     * part.
     */
    @SuppressWarnings("ArrayRecordComponent") // Nobody changes the array, or compares the records.
    record Administered(long ticket, long term, byte[] reply) implements Response {}

    /**
     * The result of a read of the past; {@code reply} is a serialized {@code HistoryReply}. The gateway must run
     * {@code onTaken}.
     */
    @SuppressWarnings("ArrayRecordComponent") // Nobody changes the array, or compares the records.
    record Past(long ticket, byte[] reply, Runnable onTaken) implements Response {}

    /** The request was not served, but a retry may help. {@code reason} is human-readable. */
    record Busy(long ticket, String reason) implements Response {}

    /** The request was not applied, and a retry would not help. {@code reason} is human-readable. */
    record Invalid(long ticket, String reason) implements Response {}

    /** The write was not applied, because its caller lacks a right. {@code reason} is human-readable. */
    record Denied(long ticket, String reason) implements Response {}

    /** The write was not applied, because the different write at {@code index} has its request ID. */
    record ReusedId(long ticket, long index) implements Response {}
}
