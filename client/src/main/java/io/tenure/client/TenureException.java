package io.tenure.client;

/**
 * A failed operation. The subclass says whether the operation may have taken effect, and the message says why it
 * failed.
 */
public abstract sealed class TenureException extends RuntimeException
        permits NotDoneException, OutcomeUnknownException, InvalidRequestException {
    private static final long serialVersionUID = 1L;

    private final int node;
    private final long term;

    TenureException(String message, int node, long term, Throwable cause) {
        super(message, cause);
        this.node = node;
        this.term = term;
    }

    /**
     * Returns whether an interrupt has ended the call. This is then a {@link CallInterruptedException}, or an
     * {@link OutcomeUnknownException} if the call may have taken effect. The thread's interrupt flag stays set.
     */
    public boolean isInterrupted() {
        return this instanceof CallInterruptedException
                || getCause() instanceof InterruptedException
                || (getCause() instanceof TenureException cause && cause.isInterrupted());
    }

    /** Returns the ID of the node that responded last, or -1 if none responded. */
    public int node() {
        return node;
    }

    /** Returns the Raft term of the last response, or -1 if there was none. */
    public long term() {
        return term;
    }
}
