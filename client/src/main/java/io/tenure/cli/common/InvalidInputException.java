package io.tenure.cli.common;

import java.io.IOException;

/** An import cannot succeed until the user corrects what the message names. */
public final class InvalidInputException extends IOException {
    private static final long serialVersionUID = 1;

    public InvalidInputException(String message) {
        super(message);
    }

    public InvalidInputException(String message, Throwable cause) {
        super(message, cause);
    }
}
