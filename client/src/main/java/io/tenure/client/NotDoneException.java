package io.tenure.client;

/**
 * The operation has not taken effect and never will, because it was a read or because no attempt reached a log. It is safe to repeat the
 * call.
 */
public final class NotDoneException extends TenureException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception without a node or term, for code such as a recipe that builds on the client and gives up without any effect. */
    public NotDoneException(String message) {
        this(message, -1, -1, null);
    }

    NotDoneException(String message, int node, long term, Throwable cause) {
        super(message, node, term, cause);
    }
}
