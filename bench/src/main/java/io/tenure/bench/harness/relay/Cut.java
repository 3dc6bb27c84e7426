package io.tenure.bench.harness.relay;

/** How one direction of a link is interrupted. */
public enum Cut {
    /** The link delivers all bytes. */
    NONE,
    /**
     * The link silently delivers nothing. As with TCP retransmission, the bytes arrive in order after the link is
     * healed, unless one side has closed the connection.
     */
    HOLD,
    /** Connections made in this direction are closed, and so is each new one, as soon as it is made. */
    CLOSE
}
