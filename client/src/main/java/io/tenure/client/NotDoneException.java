package io.tenure.client;

/** Certainly not done, and will not be: no attempt reached a log, or it was a read. It may simply be tried again. */
public final class NotDoneException extends TenureException {
    private static final long serialVersionUID = 1L;

    /** For code built on the client, such as a recipe, that gives up without an effect. It names no node and no term. */
    public NotDoneException(String message) {
        this(message, -1, -1, null);
    }

    NotDoneException(String message, int node, long term, Throwable cause) {
        super(message, node, term, cause);
    }
}
