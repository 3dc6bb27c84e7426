package io.tenure.server.join;

/** The node cannot join. The message is for the operator. */
public final class JoinException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean mayPass;

    JoinException(String message, boolean mayPass) {
        super(message);
        this.mayPass = mayPass;
    }

    /** Whether the same command may succeed later, because the cluster was not available. */
    public boolean mayPass() {
        return mayPass;
    }
}
