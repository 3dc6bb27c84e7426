package io.tenure.api.etcd.call;

import io.tenure.client.logic.value.Result;

/** Ends a call with an error. Clients compare its code and its exact text with those of etcd. */
public final class EtcdException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final StatusCode code;
    private final long missedRevision;

    public EtcdException(StatusCode code, String text) {
        this(code, text, -1);
    }

    private EtcdException(StatusCode code, String text, long missedRevision) {
        super("etcdserver: " + text, null, false, false);
        this.code = code;
        this.missedRevision = missedRevision;
    }

    /** The revision that was refused only because the ring does not reach it, or -1. */
    public long missedRevision() {
        return missedRevision;
    }

    public StatusCode code() {
        return code;
    }

    public static EtcdException invalid(String text) {
        return new EtcdException(StatusCode.INVALID_ARGUMENT, text);
    }

    public static EtcdException keyNotFound() {
        return invalid("key not found");
    }

    public static EtcdException leaseNotFound() {
        return new EtcdException(StatusCode.NOT_FOUND, "requested lease not found");
    }

    public static EtcdException compacted() {
        return notInRing(-1);
    }

    public static EtcdException notInRing(long revision) {
        return new EtcdException(StatusCode.OUT_OF_RANGE, "mvcc: required revision has been compacted", revision);
    }

    public static EtcdException futureRevision() {
        return new EtcdException(StatusCode.OUT_OF_RANGE, "mvcc: required revision is a future revision");
    }

    /** The only error after which a write may have been made. */
    public static EtcdException timedOut() {
        return new EtcdException(StatusCode.UNAVAILABLE, "request timed out");
    }

    public static EtcdException noLeader() {
        return new EtcdException(StatusCode.UNAVAILABLE, "no leader");
    }

    /** It differs from "no leader", after which Go's client would not resume its watches. */
    public static EtcdException cutOff() {
        return new EtcdException(StatusCode.UNAVAILABLE, "this node cannot reach a leader; try another endpoint");
    }

    public static EtcdException behind() {
        return new EtcdException(StatusCode.UNAVAILABLE, "this node is behind the leader; try another endpoint");
    }

    /** Kubernetes would take "compacted" for a fault of its own request, and other clients would not retry. */
    public static EtcdException overtaken() {
        return new EtcdException(
                StatusCode.UNAVAILABLE,
                "newer writes have replaced the revision that was being read; retry, or raise etcd.versionBytesMax");
    }

    public static EtcdException denied() {
        return new EtcdException(StatusCode.PERMISSION_DENIED, "permission denied");
    }

    public static EtcdException invalidToken() {
        return new EtcdException(StatusCode.UNAUTHENTICATED, "invalid auth token");
    }

    public static EtcdException tooManyRequests() {
        return new EtcdException(StatusCode.RESOURCE_EXHAUSTED, "too many requests");
    }

    public static EtcdException resultTooLarge() {
        return new EtcdException(
                StatusCode.RESOURCE_EXHAUSTED,
                "the result does not fit into this node's memory for clients; set a limit, or use smaller ranges");
    }

    /** Translates the failure of a request that the node has sent for a client. */
    public static EtcdException of(Result.Failed failed) {
        if (failed.failure() == Result.Failure.UNKNOWN) {
            return timedOut();
        }
        return switch (failed.refusal()) {
            case DENIED -> denied();
            case DISK_FULL -> new EtcdException(StatusCode.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
            case BUSY -> tooManyRequests();
            default -> failed.failure() == Result.Failure.INVALID ? invalid(failed.reason()) : timedOut();
        };
    }
}
