package io.tenure.protocol;

/** The version of the wire protocol. Two sides that state different ones refuse each other (handshake.proto). */
public final class ProtocolVersion {
    /** The protocol version of this build. */
    public static final int CURRENT = 3;

    private ProtocolVersion() {}
}
