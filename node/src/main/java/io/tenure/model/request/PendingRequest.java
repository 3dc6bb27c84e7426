package io.tenure.model.request;

/**
 * What the Raft agent keeps for a request until the core allows the response: a read's query, a transaction's result,
 * or one of the records below.
 */
public sealed interface PendingRequest
        permits Query,
                TxnResult,
                PendingRequest.NewSession,
                PendingRequest.AwaitApplied,
                PendingRequest.RetryAfterUpgrade {
    /** A request to open a session. {@code owner} is the number of the client's user, or 0 without one. */
    record NewSession(int owner) implements PendingRequest {}

    /** A transaction that has triggered the upgrade to format 2. Its client is asked to retry once that is applied. */
    record RetryAfterUpgrade() implements PendingRequest {}

    /** A request for the index and term of the last applied entry. */
    record AwaitApplied() implements PendingRequest {}
}
