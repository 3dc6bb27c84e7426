package io.tenure.client;

import java.util.Optional;

/**
 * The write may have taken effect, may still take effect, or may never. Pass {@link #requestId} to
 * {@link TenureClient#ask} to retry it safely. Do not repeat the original call, because that could apply the write
 * twice. If the cause is a {@link DeniedException}, a retry was denied, and {@code ask} can succeed only after the
 * client's access is restored.
 */
public final class OutcomeUnknownException extends TenureException {
    private static final long serialVersionUID = 1L;

    private final RequestId requestId;
    private final boolean isRequestIdForgotten;

    OutcomeUnknownException(String message, int node, long term, RequestId requestId, Throwable cause) {
        this(message, node, term, requestId, cause, false);
    }

    OutcomeUnknownException(
            String message, int node, long term, RequestId requestId, Throwable cause, boolean isRequestIdForgotten) {
        super(message, node, term, cause);
        this.isRequestIdForgotten = isRequestIdForgotten;
        this.requestId = requestId;
    }

    /**
     * Returns the request ID to pass to {@link TenureClient#ask}. It is empty for a leadership transfer, or a change of
     * members or users.
     */
    public Optional<RequestId> requestId() {
        return Optional.ofNullable(requestId);
    }

    /**
     * Returns whether the cluster no longer knows the request ID, because it is too old or the cluster was restored.
     * Then {@link TenureClient#ask} cannot find out the outcome, and only a read of the keys can.
     */
    public boolean isRequestIdForgotten() {
        return isRequestIdForgotten;
    }
}
