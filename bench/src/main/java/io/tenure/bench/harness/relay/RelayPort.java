package io.tenure.bench.harness.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The listening port of a relay. It is closed while the target is down, so that callers are refused as they would be by
 * a crashed process. If the target has never been up, the first connection reveals that. Event loop only.
 */
final class RelayPort implements TargetWatch {
    private static final int PROBE_MILLIS = 10;
    /** The delay before a probe. An exiting process may close its connections before its listening port. */
    private static final int END_MILLIS = 2;

    private final ServerBootstrap server;
    private final Bootstrap dialler;
    private final SocketAddress address;
    private final SocketAddress target;
    private final BooleanSupplier isHeld;
    private final EventLoop loop;
    private Channel listening;

    /**
     * Creates a port that does not listen yet.
     *
     * @param dialler opens connections to the target, on one event loop
     * @param isHeld whether the link to the target is in the state {@link Cut#HOLD}
     * @param connect connects an accepted caller to the target
     */
    RelayPort(
            ServerBootstrap server,
            Bootstrap dialler,
            SocketAddress address,
            SocketAddress target,
            BooleanSupplier isHeld,
            BiConsumer<Channel, TargetWatch> connect) {
        this.dialler = dialler;
        this.address = address;
        this.target = target;
        this.isHeld = isHeld;
        loop = (EventLoop) dialler.config().group();
        this.server = server.clone().childHandler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel caller) {
                connect.accept(caller, RelayPort.this);
            }
        });
    }

    /** Starts listening. */
    ChannelFuture open() {
        return server.bind(address).addListener((ChannelFutureListener) bound -> {
            if (bound.isSuccess()) {
                listening = bound.channel();
            }
        });
    }

    @Override
    public void probeTarget(Consumer<Boolean> reply) {
        var _ = loop.schedule(
                () -> probe(isListening -> {
                    if (!isListening) {
                        onTargetDown();
                    }
                    reply.accept(isListening);
                }),
                END_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Closes the port, except during a partition, in which callers could not notice that the target is down. */
    @Override
    public void onTargetDown() {
        if (listening != null && !isHeld.getAsBoolean()) {
            Channel closing = listening;
            listening = null;
            closing.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            awaitTarget();
        }
    }

    private void awaitTarget() {
        if (loop.isShuttingDown()) {
            return;
        }
        var _ = loop.schedule(
                () -> probe(isListening -> {
                    if (isListening) {
                        // Retry if another process has the port. That is rare, because the port is not an ephemeral
                        // one.
                        open().addListener(bound -> {
                            if (!bound.isSuccess()) {
                                awaitTarget();
                            }
                        });
                    } else {
                        awaitTarget();
                    }
                }),
                PROBE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void probe(Consumer<Boolean> reply) {
        dialler.clone()
                .handler(new ChannelInboundHandlerAdapter())
                .connect(target)
                .addListener((ChannelFutureListener) connected -> {
                    boolean isListening = connected.isSuccess();
                    connected.channel().close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
                    reply.accept(isListening);
                });
    }
}
