package io.tenure.http;

import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.tenure.net.ClientServerLimits;
import io.tenure.net.Listener;
import io.tenure.net.Network;
import io.tenure.net.SparseLog;
import io.tenure.protocol.HostPort;
import java.net.BindException;
import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener for HTTP. Opened and closed by one thread, not that of its event loop. */
public final class HttpPort {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpPort.class);

    /** Three of the longest keys, each byte escaped. */
    private static final int LINE_BYTES_MAX = 40 << 10;

    /** Without an answer that has left; longer than Prometheus waits between two scrapes by default. */
    private static final int IDLE_SECONDS_MAX = 90;

    private final Network network;
    private final Observed observed;
    private final ClientServerLimits limits;
    private final SparseLog sparseLog;
    private Listener listener;

    /**
     * Makes one that does not listen yet.
     *
     * @param network its own, not that of the node
     * @param limits beyond their connections, one more waits to be accepted
     */
    public HttpPort(Network network, Observed observed, ClientServerLimits limits) {
        this.network = network;
        this.observed = observed;
        this.limits = limits;
        sparseLog = new SparseLog(LOGGER, network.clock());
    }

    /**
     * Listens.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        InetAddress host = bind.resolve().getAddress();
        Routes routes = new Routes(observed, network.loop(), host != null && host.isLoopbackAddress());
        listener =
                Listener.open(network, bind, "HTTP", limits.connectionsMax(), new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        HttpConnection connection = new HttpConnection(
                                routes, network.memory().open(channel, "HTTP"), sparseLog, limits.valueBytesMax());
                        channel.pipeline()
                                .addLast(
                                        new IdleStateHandler(0, IDLE_SECONDS_MAX, 0),
                                        new HttpServerCodec(
                                                new HttpDecoderConfig().setMaxInitialLineLength(LINE_BYTES_MAX)),
                                        new HttpServerKeepAliveHandler(),
                                        connection.aggregator(),
                                        connection);
                    }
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
