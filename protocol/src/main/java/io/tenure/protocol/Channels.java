package io.tenure.protocol;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.tenure.protocol.tls.Dialer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Consumer;

/**
 * Creates every TCP channel of a node and of the SDK, so that all of them get the same options. Each method takes the
 * code that sets up the pipeline of a new connection.
 *
 * @param onConnected sets further options on each outgoing connection once it is established
 */
public record Channels(EventLoop loop, Transport transport, Dialer dialer, Consumer<Channel> onConnected) {
    /** All clients may dial a new leader at once. The kernel lowers this to its own limit, which is 4,096 on Linux. */
    private static final int BACKLOG = 16_384;

    /** An accepted connection is unwritable from the high mark of unsent bytes until it is below the low mark. */
    public static final WriteBufferWaterMark ACCEPTED_WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    /** Creates channels without extra options for outgoing connections. */
    public Channels(EventLoop loop, Transport transport, Dialer dialer) {
        this(loop, transport, dialer, channel -> {});
    }

    /** Connects without TLS. */
    public Channels(EventLoop loop, Transport transport) {
        this(loop, transport, Dialer.PLAINTEXT);
    }

    /** Starts to connect. */
    public ChannelFuture connect(SocketAddress address, int timeoutMillis, Consumer<SocketChannel> setUp) {
        return new Bootstrap()
                .group(loop)
                .channel(transport.channel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .handler(initializer(channel -> {
                    TcpProbes.enable(channel);
                    dialer.secure(channel, (InetSocketAddress) address);
                    setUp.accept(channel);
                }))
                .connect(address)
                .addListener((ChannelFutureListener) attempt -> {
                    if (attempt.isSuccess()) {
                        onConnected.accept(attempt.channel());
                    }
                });
    }

    /** Starts to listen. */
    public ChannelFuture listen(SocketAddress address, Consumer<SocketChannel> setUp) {
        return server(setUp).bind(address);
    }

    /**
     * Starts to listen. {@code adopt} must register each connection with an event loop, and
     * {@linkplain #setAcceptedOptions set its options}.
     */
    public ChannelFuture listenWithoutRegistering(SocketAddress address, Consumer<SocketChannel> adopt) {
        return server(_ -> {})
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                        adopt.accept((SocketChannel) accepted);
                    }
                })
                .bind(address);
    }

    /** Sets the options that every accepted connection has. */
    public static void setAcceptedOptions(SocketChannel channel) {
        channel.config().setTcpNoDelay(true).setWriteBufferWaterMark(ACCEPTED_WATER_MARK);
        TcpProbes.enable(channel);
    }

    private ServerBootstrap server(Consumer<SocketChannel> setUp) {
        return new ServerBootstrap()
                .group(loop, loop)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childHandler(initializer(channel -> {
                    setAcceptedOptions(channel);
                    setUp.accept(channel);
                }));
    }

    /** Returns a handler that runs {@code setUp} once its socket is registered, and closes the socket if that fails. */
    public static ChannelInitializer<SocketChannel> initializer(Consumer<SocketChannel> setUp) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                setUp.accept(channel);
            }
        };
    }
}
