package io.tenure.cluster;

import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.HelloReply;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The addresses of a member's Redis listeners, for redirects, and of its etcd port, for the member list. Each is null
 * if that listener is off. They come from the peer handshake, so they always describe the running process.
 */
public record PortAddresses(HostPort redis, HostPort redisCluster, HostPort etcd) {
    /** The value for a member without such listeners. */
    public static final PortAddresses NONE = new PortAddresses(null, null, null);

    private static final Pattern ADDRESS = Pattern.compile("[\\w.:%\\[\\]-]{3,300}");

    public static PortAddresses of(HelloReply reply) {
        return new PortAddresses(
                parse(reply.getRedisAddress()), parse(reply.getRedisClusterAddress()), parse(reply.getEtcdAddress()));
    }

    /** Returns null if the text is not a valid address. */
    static HostPort parse(String told) {
        try {
            return ADDRESS.matcher(told).matches() ? HostPort.parse(told) : null;
        } catch (IllegalArgumentException e) {
            // An invalid address does not fail the handshake. Redis commands are forwarded instead of redirected.
            return null;
        }
    }

    public HelloReply addTo(HelloReply reply) {
        return reply.toBuilder()
                .setRedisAddress(Objects.toString(redis, ""))
                .setRedisClusterAddress(Objects.toString(redisCluster, ""))
                .setEtcdAddress(Objects.toString(etcd, ""))
                .build();
    }
}
