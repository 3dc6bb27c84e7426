package io.tenure.cli.migration;

import java.io.IOException;

/** An import cannot succeed until the user corrects what the message names. */
public final class InvalidInputException extends IOException {
    private static final long serialVersionUID = 1;

    InvalidInputException(String message) {
        super(message);
    }

    InvalidInputException(String message, Throwable cause) {
        super(message, cause);
    }
}
