package io.tenure.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * What a {@link Listener} must know of its port.
 *
 * @param who who is expected to connect, for messages
 * @param connectionsMax how many connections the port serves at once
 * @param spareConnections how many more may be open, for example to be told that the port is full. Each uses a file
 *     descriptor, which the node also needs for its files, so any further connection waits until another has closed.
 * @param readSizes how much is read from a connection at once. Netty ignores a change after the first read.
 * @param otherSockets how many of the port's file descriptors its handlers use for outgoing connections
 */
public record PortRules(
        String who,
        Kind kind,
        int connectionsMax,
        int spareConnections,
        Supplier<RecvByteBufAllocator> readSizes,
        IntSupplier otherSockets) {
    /** What differs between ports before a connection has authenticated. */
    public enum Kind {
        /** Only a node's certificate authenticates. */
        PEERS,
        /** Before authentication, the port's handlers get only the first few bytes, which must contain the token. */
        CLIENTS,
        /** Like {@link #CLIENTS}, but TLS always uses the JDK. */
        REDIS,
        /** The HTTP port limits the size of the headers itself, and buffers no body unless the headers have a token. */
        HTTP,
        /** Like {@link #HTTP}, but TLS also negotiates HTTP/2, and a login has a body. */
        ETCD
    }

    /** A port that opens no connections. */
    public PortRules(
            String who, Kind kind, int connectionsMax, int spareConnections, Supplier<RecvByteBufAllocator> readSizes) {
        this(who, kind, connectionsMax, spareConnections, readSizes, () -> 0);
    }

    /** A port for clients that has no spare connections. */
    public PortRules(String who, int connectionsMax) {
        this(who, Kind.CLIENTS, connectionsMax, 0, AdaptiveRecvByteBufAllocator::new);
    }

    public PortRules withKind(Kind other) {
        return new PortRules(who, other, connectionsMax, spareConnections, readSizes, otherSockets);
    }

    public PortRules sharedWith(IntSupplier sockets) {
        return new PortRules(who, kind, connectionsMax, spareConnections, readSizes, sockets);
    }

    boolean isForSdkOrRedis() {
        return kind == Kind.CLIENTS || kind == Kind.REDIS;
    }

    /** Whether each request brings its own token, so that the port itself limits what a stranger may send. */
    boolean isForHttpOrEtcd() {
        return kind == Kind.HTTP || kind == Kind.ETCD;
    }

    int openMax() {
        return connectionsMax + spareConnections - otherSockets.getAsInt();
    }
}
