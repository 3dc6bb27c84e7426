package io.tenure.api.http;

import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.tenure.api.http.connection.Quotas;
import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.Routes;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.transport.ConnectionMeter;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortLoad;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.client.ClientServerLimits;
import java.net.BindException;
import java.net.InetAddress;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP listener. A single thread opens and closes it, and that must not be its event loop's thread. */
public final class HttpPort {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpPort.class);

    /** Connections that may be open beyond the limit, for a health check or to be told that the port is full. */
    public static final int SPARE_CONNECTIONS = 64;

    /** The size of one socket read. It is small, because a connection that has to wait keeps what it has read. */
    private static final int READ_BYTES_MAX = 8 << 10;

    /** The idle timeout, counted from the last response. It exceeds the default scrape interval of Prometheus. */
    private static final int IDLE_SECONDS_MAX = 90;

    private final Network network;
    private final NodeView observed;
    private final ClientServerLimits limits;
    private final RateLimitedLog log;
    private Listener listener;

    /**
     * Creates the port, which does not listen until {@link #open}.
     *
     * @param network the port's own event loop, from {@link #openNetwork}
     * @param limits beyond the connection limit, only the requests of operators are served
     */
    public HttpPort(Network network, NodeView observed, ClientServerLimits limits) {
        this.network = network;
        this.observed = observed;
        this.limits = limits;
        log = new RateLimitedLog(LOGGER, network.clock());
    }

    /**
     * Starts the event loop for a port. It uses NIO, because Netty's epoll transport reads all input of a half-closed
     * connection regardless of back-pressure, and then cannot wait for that connection to become writable.
     */
    public static Network openNetwork(ThreadFactory threads, Network main) {
        return new Network(Transport.NIO.newGroup(1, threads).next(), Transport.NIO, main.clock(), main.memory())
                .with(main.loads());
    }

    /**
     * Starts listening.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        InetAddress host = bind.resolve().getAddress();
        HttpConnection.Port port = new HttpConnection.Port(
                network,
                observed,
                new Routes(observed, network, host != null && host.isLoopbackAddress()),
                new Quotas(network),
                new ConnectionLimit(network, limits.connectionsMax()),
                log,
                limits.valueBytesMax());
        PortRules rules = new PortRules(
                "HTTP",
                PortRules.Kind.HTTP,
                limits.connectionsMax(),
                SPARE_CONNECTIONS,
                () -> new FixedRecvByteBufAllocator(READ_BYTES_MAX));
        PortLoad load = network.loads().add(ClientPort.HTTP, limits.connectionsMax(), network);
        listener = Listener.open(network, bind, rules, channel -> {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            port.limit().add(channel);
            ConnectionMeter meter = load.newMeter();
            channel.pipeline()
                    .addLast(
                            meter,
                            new IdleStateHandler(0, IDLE_SECONDS_MAX, 0),
                            new HttpResponseEncoder(),
                            new HttpConnection(port, (SocketChannel) channel, meter));
        });
    }

    /** Stops listening and closes all connections, once. */
    public void close() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }
}
