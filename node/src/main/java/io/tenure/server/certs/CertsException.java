package io.tenure.server.certs;

/** Certificates could not be created. The message is meant for the operator, and contains no secret. */
public final class CertsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CertsException(String message) {
        super(message);
    }

    CertsException(String message, Throwable cause) {
        super(message, cause);
    }
}
