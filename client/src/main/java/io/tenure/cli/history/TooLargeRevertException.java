package io.tenure.cli.history;

/** A revert does not fit one transaction, and may not use several. It has written nothing. */
final class TooLargeRevertException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLargeRevertException(String limit) {
        super("the revert does not fit one transaction: " + limit);
    }
}
