package io.tenure.bench.harness.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * A relayed connection, which consists of the caller's socket, a socket to the target, and a pipe in each direction.
 * The first bytes wait for one round trip, to emulate the TCP handshake. Event loop only.
 */
final class RelayConnection {
    private final RelayLink forward;
    private final RelayLink backLink;
    private final TargetWatch watch;
    private final Channel caller;
    private final Pipe onward;
    private final Pipe back;
    private final Channel target;
    private boolean callerEnded;

    /**
     * Connects a caller to the target.
     *
     * @param forward the link from the caller to the target
     * @param back the link in the opposite direction
     * @param bootstrap opens connections on the caller's event loop; it may have a handler that encrypts them
     * @param watch is notified if the target refuses the connection
     */
    static void open(
            Channel caller,
            RelayLink forward,
            RelayLink back,
            Bootstrap bootstrap,
            SocketAddress target,
            TargetWatch watch) {
        if (forward.isClosed()) {
            close(caller);
        } else {
            new RelayConnection(caller, forward, back, bootstrap, target, watch).start();
        }
    }

    private RelayConnection(
            Channel caller,
            RelayLink forward,
            RelayLink backLink,
            Bootstrap bootstrap,
            SocketAddress address,
            TargetWatch watch) {
        this.forward = forward;
        this.backLink = backLink;
        this.watch = watch;
        this.caller = caller;
        // Nothing is read until the handler has been added to the pipeline.
        this.onward = new Pipe(forward, caller, System.nanoTime() + roundTripNanos());
        Bootstrap dialler = bootstrap.config().handler() != null
                ? bootstrap
                : bootstrap.clone().handler(new ChannelInboundHandlerAdapter());
        var connecting = dialler.connect(address);
        this.target = connecting.channel();
        this.back = new Pipe(backLink, target, System.nanoTime());
        forward.add(this);
        connecting.addListener((ChannelFutureListener) connected -> {
            if (connected.isSuccess()) {
                onward.setSink(target);
            } else {
                watch.onTargetDown();
                close();
            }
        });
    }

    private long roundTripNanos() {
        return forward.delayNanos() + backLink.delayNanos();
    }

    private void start() {
        caller.pipeline().addLast(new End(onward, back, this::callerEnded));
        target.pipeline().addLast(new End(back, onward, this::targetEnded));
        back.setSink(caller);
        caller.closeFuture().addListener(closed -> forward.remove(this));
        forward.lifeNanos().ifPresent(nanos -> {
            Future<?> end = caller.eventLoop().schedule(() -> close(), nanos, TimeUnit.NANOSECONDS);
            caller.closeFuture().addListener(closed -> end.cancel(false));
        });
    }

    private void callerEnded() {
        callerEnded = true;
        onward.end(0);
    }

    /**
     * Handles the target's close. If the target process has exited, a caller that reconnects is refused. That takes a
     * round trip in a real network, but no time at the relay's closed port, so the close is delayed by a round trip
     * instead.
     */
    private void targetEnded() {
        if (callerEnded) {
            return; // The caller has already closed its side.
        }
        watch.probeTarget(isListening -> back.end(isListening ? 0 : roundTripNanos()));
    }

    /** Closes both sides immediately. Bytes in flight are lost. */
    void close() {
        callerEnded = true;
        onward.discard();
        back.discard();
        forward.remove(this);
        close(caller);
        close(target);
    }

    private static void close(Channel channel) {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** Handles one socket, which is the source of one pipe and the sink of the other. */
    private static final class End extends ChannelInboundHandlerAdapter {
        private final Pipe from;
        private final Pipe into;
        private final Runnable ended;

        End(Pipe from, Pipe into, Runnable ended) {
            this.from = from;
            this.into = into;
            this.ended = ended;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            from.take((ByteBuf) message);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            into.conditionsChanged();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            into.discard();
            ended.run();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            // The other side sees a reset as a normal close, after the bytes that were sent before it.
            close(ctx.channel());
        }
    }
}
