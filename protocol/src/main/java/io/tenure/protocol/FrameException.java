package io.tenure.protocol;

import io.netty.handler.codec.DecoderException;

/** The input is not a valid frame, so the connection must be closed. The message says why. */
public final class FrameException extends DecoderException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is meant for the log. */
    public FrameException(String message) {
        super(message);
    }

    /** Creates an exception with a message for the log, and its cause. */
    public FrameException(String message, Throwable cause) {
        super(message, cause);
    }
}
