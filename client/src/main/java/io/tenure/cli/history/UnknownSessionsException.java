package io.tenure.cli.history;

import io.tenure.client.TenureException;

/** Both states of a revert are readable, but no node has reported which sessions made the changes between them. */
final class UnknownSessionsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownSessionsException(TenureException cause) {
        super(cause);
    }
}
