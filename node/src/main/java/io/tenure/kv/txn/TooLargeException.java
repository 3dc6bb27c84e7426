package io.tenure.kv.txn;

/** A transaction goes beyond a limit with the keys as they are. The message names it, for the client. */
public final class TooLargeException extends Exception {
    private static final long serialVersionUID = 1L;

    TooLargeException(String message) {
        super(message, null, false, false);
    }
}
