package io.tenure.api.etcd.client;

/** A call has ended with a status other than OK. The message is the server's exact text, if it sent one. */
public final class GrpcException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The status codes of gRPC, in the order of their numbers. */
    public enum Code {
        OK,
        CANCELED,
        UNKNOWN,
        INVALID_ARGUMENT,
        DEADLINE_EXCEEDED,
        NOT_FOUND,
        ALREADY_EXISTS,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        FAILED_PRECONDITION,
        ABORTED,
        OUT_OF_RANGE,
        UNIMPLEMENTED,
        INTERNAL,
        UNAVAILABLE,
        DATA_LOSS,
        UNAUTHENTICATED
    }

    private final Code code;
    private final boolean mayHaveArrived;

    GrpcException(Code code, String message, boolean mayHaveArrived) {
        super(message, null, false, false);
        this.code = code;
        this.mayHaveArrived = mayHaveArrived;
    }

    public Code code() {
        return code;
    }

    /**
     * False if the server has certainly not processed the call, because it was never sent or its stream was refused.
     */
    public boolean mayHaveArrived() {
        return mayHaveArrived;
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // The message must stay the server's exact text.
    public String toString() {
        return code + ": " + getMessage();
    }
}
