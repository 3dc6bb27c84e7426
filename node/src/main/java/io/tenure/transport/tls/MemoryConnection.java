package io.tenure.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * A TLS connection from a node to itself, without a socket. It tests certificates, and warms up the code. Confined to
 * one thread.
 */
final class MemoryConnection implements AutoCloseable {
    private final EmbeddedChannel client;
    private final EmbeddedChannel server;
    private Throwable failure;

    /** Completes the handshake of a client that dials {@code host}. */
    MemoryConnection(NodeKeys keys, String host) throws SSLException {
        this(keys, keys::newServerEngine, host, Runnable::run);
    }

    /** {@code steps} must run each step of the handshake on the calling thread. */
    MemoryConnection(NodeKeys keys, Supplier<SSLEngine> serverEngines, String host, Executor steps)
            throws SSLException {
        HandshakeSteps accepting = new HandshakeSteps(hello -> serverEngines.get(), checkWith(keys, false));
        HandshakeSteps dialing = new HandshakeSteps(nothing -> keys.newClientEngine(host, -1), checkWith(keys, true));
        server = new EmbeddedChannel(new TlsHandshake(accepting, steps, false), new Sink());
        // The network's deadline would blame the certificate for a slow machine, so this channel's clock is stopped.
        client = EmbeddedChannel.builder()
                .ticker(Ticker.newMockTicker())
                .handlers(new TlsHandshake(dialing, steps, true), new Sink())
                .build();
        exchange();
        if (failure != null) {
            close();
            throw new SSLException(failure.getMessage(), failure);
        }
    }

    private static HandshakeSteps.Check checkWith(NodeKeys keys, boolean isOfServer) {
        return chain -> {
            keys.verify(chain, isOfServer);
            return false;
        };
    }

    /** Sends this many bytes in each direction. */
    @SuppressWarnings("FutureReturnValueIgnored") // A void promise has no result to check.
    void send(int bytes) {
        client.writeAndFlush(client.alloc().ioBuffer(bytes).writeZero(bytes), client.voidPromise());
        server.writeAndFlush(server.alloc().ioBuffer(bytes).writeZero(bytes), server.voidPromise());
        exchange();
    }

    private void exchange() {
        boolean hasMoved = true;
        while (hasMoved && failure == null) {
            hasMoved = move(client, server);
            hasMoved |= move(server, client);
        }
    }

    private boolean move(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        boolean hasMoved = false;
        for (ByteBuf sent = from.readOutbound(); sent != null; sent = from.readOutbound()) {
            if (failure == null) {
                // Use a direct buffer as a socket does, so that the same JDK code is warmed up.
                to.writeInbound(to.alloc().ioBuffer(sent.readableBytes()).writeBytes(sent));
            }
            sent.release();
            hasMoved = true;
        }
        return hasMoved;
    }

    @Override
    public void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    private final class Sink extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            failure = failure == null ? cause : failure;
        }
    }
}
