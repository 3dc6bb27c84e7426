package io.tenure.transport.tls;

/** The events that say whose turn it is in the handshake of an accepted connection. */
public enum TlsWait {
    /** A step waits for a handshake thread, or runs there. */
    FOR_NODE,
    FOR_CLIENT
}
