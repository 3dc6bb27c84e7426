package io.tenure.protocol;

import io.netty.handler.codec.DecoderException;

/** The input is not a valid frame, so the connection must be closed. The message says why. */
public final class FrameException extends DecoderException {
    private static final long serialVersionUID = 1L;

    /** @serial the protocol that the other side uses, or null if it is unknown */
    final OtherProtocol protocol;

    /** Creates an exception whose message is meant for the log. */
    public FrameException(String message) {
        super(message);
        protocol = null;
    }

    /** Creates an exception with a message for the log, and its cause. */
    public FrameException(String message, Throwable cause) {
        super(message, cause);
        protocol = null;
    }

    FrameException(OtherProtocol protocol) {
        super("the other side uses " + protocol.label + ", which this port does not serve");
        this.protocol = protocol;
    }

    /** Whether the other side uses HTTP of any version, as the clients of etcd do. */
    public boolean isHttp() {
        return protocol == OtherProtocol.HTTP || protocol == OtherProtocol.GRPC;
    }
}
