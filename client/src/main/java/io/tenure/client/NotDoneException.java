package io.tenure.client;

import io.tenure.client.logic.Result;

/**
 * The operation has not taken effect and never will, because it was a read or because no attempt reached a log. It is
 * safe to repeat the call.
 */
public final class NotDoneException extends TenureException {
    private static final long serialVersionUID = 1L;

    private final boolean isClusterGone;
    private final boolean isHistoryMissing;

    /**
     * Creates an exception without a node or term, for code such as a recipe that builds on the client and gives up
     * without any effect.
     */
    public NotDoneException(String message) {
        this(message, -1, -1, null);
    }

    NotDoneException(String message, int node, long term, Throwable cause) {
        super(message, node, term, cause);
        isClusterGone = false;
        isHistoryMissing = false;
    }

    NotDoneException(Result.Failed failed) {
        super(failed.reason(), failed.node(), failed.term(), null);
        isClusterGone = failed.isClusterGone();
        isHistoryMissing = failed.isHistoryMissing();
    }

    /** Returns whether all nodes that respond lack the requested past state. A node that is down may still have it. */
    public boolean isHistoryMissing() {
        return isHistoryMissing;
    }

    /**
     * Returns whether another cluster has taken the place of this client's, for example after a restore. A client never
     * changes its cluster, so only a new client can use the other one.
     */
    public boolean isClusterGone() {
        return isClusterGone;
    }
}
