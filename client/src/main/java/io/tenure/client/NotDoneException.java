package io.tenure.client;

/**
 * The operation has not taken effect and never will, because it was a read or because no attempt reached a log. It is
 * safe to repeat the call.
 */
public final class NotDoneException extends TenureException {
    private static final long serialVersionUID = 1L;

    private final boolean isClusterGone;

    /**
     * Creates an exception without a node or term, for code such as a recipe that builds on the client and gives up
     * without any effect.
     */
    public NotDoneException(String message) {
        this(message, -1, -1, null);
    }

    NotDoneException(String message, int node, long term, Throwable cause) {
        this(message, node, term, cause, false);
    }

    NotDoneException(String message, int node, long term, Throwable cause, boolean isClusterGone) {
        super(message, node, term, cause);
        this.isClusterGone = isClusterGone;
    }

    /**
     * Returns whether another cluster has taken the place of this client's, for example after a restore. A client never
     * changes its cluster, so only a new client can use the other one.
     */
    public boolean isClusterGone() {
        return isClusterGone;
    }
}
