package io.tenure.security;

/**
 * Where a request comes from, and who sends it.
 *
 * @param address the remote address, or a description if there is no socket
 */
public record Caller(Port port, String address, Identity identity) {
    /** How the request reached the gateway. */
    public enum Port {
        CLIENT,
        REDIS,
        HTTP,
        ETCD,
        /** The forwarder of this or another node, for one of its Redis, HTTP or etcd clients. */
        FORWARDER
    }

    /** The same connection, after it has authenticated again. */
    public Caller as(Identity other) {
        return new Caller(port, address, other);
    }
}
