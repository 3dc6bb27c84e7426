package io.tenure.api.etcd.connection;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.tls.Tokens;

/** The transport refuses a call. The message is the whole text for the client. */
public final class BadCallException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int SHOWN_CHARS_MAX = 200;

    private final StatusCode code;

    public BadCallException(StatusCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** The client has broken gRPC's framing or protobuf's encoding, for which gRPC prescribes this code. */
    public static BadCallException malformed(String problem) {
        return new BadCallException(StatusCode.INTERNAL, "grpc: " + problem);
    }

    /** A JSON client has broken a rule of HTTP or JSON. */
    public static BadCallException invalid(String problem) {
        return new BadCallException(StatusCode.INVALID_ARGUMENT, problem);
    }

    /** Makes a client's own text fit for a message, which may also be logged. */
    public static String shown(String text) {
        return OneLine.of(Tokens.redact(text), SHOWN_CHARS_MAX);
    }

    /** Clients recognize this text of etcd, and back off. */
    public static BadCallException noMemory() {
        return new BadCallException(
                StatusCode.RESOURCE_EXHAUSTED, EtcdException.tooManyRequests().getMessage());
    }

    public StatusCode code() {
        return code;
    }
}
