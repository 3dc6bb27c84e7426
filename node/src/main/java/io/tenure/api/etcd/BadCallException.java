package io.tenure.api.etcd;

import io.tenure.api.etcd.service.StatusCode;

/** The transport refuses a call. The message is the whole text for the client. */
final class BadCallException extends Exception {
    private static final long serialVersionUID = 1;

    private final StatusCode code;

    BadCallException(StatusCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** The client has broken gRPC's framing or protobuf's encoding, for which gRPC prescribes this code. */
    static BadCallException malformed(String problem) {
        return new BadCallException(StatusCode.INTERNAL, "grpc: " + problem);
    }

    /** Clients recognize this text of etcd, and back off. */
    static BadCallException noMemory() {
        return new BadCallException(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    }

    StatusCode code() {
        return code;
    }
}
