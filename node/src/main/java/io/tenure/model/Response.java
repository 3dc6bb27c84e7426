package io.tenure.model;

import java.util.List;

/** What is on its way to the network thread, for clients that wait: one answer, or those to all writes of a batch. */
public sealed interface Response permits Reply, WritesDone, Response.Evaluated, Response.Page, Response.Invalid {
    /**
     * A transaction is over.
     *
     * @param index of its line; if it has none, nothing after this is in the verdict
     */
    record Evaluated(long ticket, long term, int leader, long index, TxnResult verdict) implements Response {}

    /**
     * A page of a scan, of the state at {@code index}.
     *
     * @param found each key as {@link StoreReader#find} has it
     * @param count keys of the whole span
     */
    record Page(long ticket, long term, int leader, long index, List<byte[]> found, int count) implements Response {}

    /** Certainly not done, and not worth another try; {@code reason} is for a person. */
    record Invalid(long ticket, String reason) implements Response {}
}
