package io.tenure.transport.tls;

/** The event that an accepted connection's handshake no longer waits behind those of other connections. */
public enum TlsBegun {
    INSTANCE
}
