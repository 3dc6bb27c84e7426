package io.tenure.client;

import java.util.Optional;

/**
 * The write may have taken effect, may still take effect, or may never. Pass {@link #requestId} to {@link TenureClient#ask} to retry it
 * safely. Do not repeat the original call, because that could apply the write twice.
 */
public final class OutcomeUnknownException extends TenureException {
    private static final long serialVersionUID = 1L;

    private final RequestId requestId;

    OutcomeUnknownException(String message, int node, long term, RequestId requestId, Throwable cause) {
        super(message, node, term, cause);
        this.requestId = requestId;
    }

    /** Returns the request ID to pass to {@link TenureClient#ask}. It is empty for a leadership transfer or a change of members. */
    public Optional<RequestId> requestId() {
        return Optional.ofNullable(requestId);
    }
}
