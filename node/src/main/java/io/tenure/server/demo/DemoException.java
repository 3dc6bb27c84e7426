package io.tenure.server.demo;

/** The demo cannot do what was asked. The message is meant for the user, and says what to do. */
public final class DemoException extends Exception {
    private static final long serialVersionUID = 1;

    DemoException(String message) {
        super(message);
    }

    DemoException(String message, Throwable cause) {
        super(message, cause);
    }
}
