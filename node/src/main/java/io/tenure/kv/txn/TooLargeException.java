package io.tenure.kv.txn;

/** A transaction exceeds a limit, given the current values. The message names the limit for the client. */
public final class TooLargeException extends Exception {
    private static final long serialVersionUID = 1L;

    public TooLargeException(String message) {
        super(message, null, false, false);
    }
}
