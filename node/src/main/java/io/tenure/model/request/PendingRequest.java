package io.tenure.model.request;

/**
 * What the Raft agent keeps for a request until the core allows the response: a read's query, a transaction's result,
 * or one of the records below.
 */
public sealed interface PendingRequest
        permits Query,
                TxnResult,
                PendingRequest.EvaluatedAt,
                PendingRequest.NewSession,
                PendingRequest.UnknownSession,
                PendingRequest.ReusedId,
                PendingRequest.AwaitApplied {
    /** The result of a transaction without an entry, which reports the index of the state that it has seen. */
    record EvaluatedAt(TxnResult result, long index) implements PendingRequest {}

    /** A request to open a session. {@code owner} is the number of the client's user, or 0 without one. */
    record NewSession(int owner) implements PendingRequest {}

    /** A write whose session this cluster cannot have issued. It is refused once a majority confirms the leader. */
    record UnknownSession() implements PendingRequest {}

    /** A write whose request ID belongs to a different write. It is refused once that other write is committed. */
    record ReusedId() implements PendingRequest {}

    /** A request for the index and term of the last applied entry. */
    record AwaitApplied() implements PendingRequest {}
}
