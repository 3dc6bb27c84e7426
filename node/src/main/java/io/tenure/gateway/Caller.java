package io.tenure.gateway;

/**
 * Where a request comes from.
 *
 * @param address the remote address, or a description if there is no socket
 */
public record Caller(Port port, String address) {
    /** How the request reached the gateway. */
    public enum Port {
        CLIENT,
        REDIS,
        HTTP,
        /** This node's forwarder, with a request that has passed the gate with its original caller. */
        FORWARDER
    }
}
