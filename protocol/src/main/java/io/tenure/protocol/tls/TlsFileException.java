package io.tenure.protocol.tls;

/**
 * A certificate or key file cannot be used. The message names the file, the cause and the remedy, and never quotes a
 * key.
 */
public final class TlsFileException extends Exception {
    private static final long serialVersionUID = 1L;

    public TlsFileException(String message) {
        super(message);
    }

    public TlsFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
