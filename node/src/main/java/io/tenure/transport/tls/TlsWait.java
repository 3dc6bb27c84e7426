package io.tenure.transport.tls;

/** The events that say whose turn it is in the handshake of an accepted connection. */
public enum TlsWait {
    /** The client has sent too little for the node to respond. */
    FOR_HELLO,
    /** A step waits for a handshake thread, or runs there. */
    FOR_NODE,
    /** The node has responded. */
    FOR_CLIENT,
    /** The handshake has failed, and the connection stays open only to deliver the alert. */
    FOR_CLOSE
}
