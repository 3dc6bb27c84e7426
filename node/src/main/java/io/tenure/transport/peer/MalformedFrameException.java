package io.tenure.transport.peer;

/** A peer sent an invalid frame. The connection is closed, and the frame never reaches the Raft core. */
public final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedFrameException(String message) {
        super(message);
    }
}
