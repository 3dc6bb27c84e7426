package io.tenure.bench.measure.baseline;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.FrameGroup;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.TransactionRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A baseline server that speaks the client protocol but has no store. It acknowledges every write, and answers every
 * read with the last value written to any key. This shows the limit set by the framing, the sockets and the SDK, and
 * optionally by fsync. It runs one event loop and listens only on loopback.
 */
public final class EchoServer implements AutoCloseable {
    private static final int SESSION_WINDOW = 4096;
    private static final long TERM = 1;
    private static final int NODE_ID = 0;

    private final EventLoopGroup loops;
    private final Channel listening;
    private final FrameEncoder encoder = new FrameEncoder();
    private final AtomicLong sessions = new AtomicLong();
    /** Only the event loop accesses this field. */
    private ByteString value = ByteString.EMPTY;

    private long index;

    /** Null if writes are acknowledged at once. */
    private final SyncedFiles files;

    private final Deque<PendingWrite> pending = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private record PendingWrite(FrameGroup responses, long requestId, long index, int count) {}

    private EchoServer(int port, Path directory) {
        Transport transport = Transport.best();
        loops = transport.newGroup(1, new DefaultThreadFactory("echo", true));
        files = directory == null
                ? null
                : new SyncedFiles(
                        directory, () -> loops.execute(this::acknowledgeSynced), ended::completeExceptionally);
        listening = new ServerBootstrap()
                .group(loops)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), port)
                .syncUninterruptibly()
                .channel();
    }

    /**
     * Listens on a port of the loopback address.
     *
     * @param port 0 for any that is free
     */
    public static EchoServer open(int port) {
        return new EchoServer(port, null);
    }

    /**
     * Opens a server that acknowledges a SET once two of three files in {@code directory} have synced a record for it.
     */
    public static EchoServer openSyncing(int port, Path directory) {
        return new EchoServer(port, directory);
    }

    public int port() {
        return ((java.net.InetSocketAddress) listening.localAddress()).getPort();
    }

    /**
     * Waits until the server is closed.
     *
     * @throws IOException if a file can't be written
     */
    public void await() throws InterruptedException, IOException {
        try {
            ended.get();
        } catch (ExecutionException e) {
            throw new IOException("the echo can't write its files: " + e.getCause(), e.getCause());
        }
    }

    @Override
    public void close() {
        listening.close().syncUninterruptibly();
        if (files != null) {
            files.close();
        }
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        ended.complete(null);
    }

    private void acknowledgeSynced() {
        long durable = files.durable();
        while (!pending.isEmpty() && pending.peek().index <= durable) {
            PendingWrite write = pending.poll();
            write.responses.addWritten(write.requestId, NODE_ID, TERM, NODE_ID, write.index, write.count);
            PendingWrite next = pending.peek();
            if (next == null || next.index > durable || next.responses != write.responses) {
                write.responses.flush();
            }
        }
    }

    private void accept(Channel channel) {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        channel.pipeline()
                .addLast(
                        decoder,
                        encoder,
                        new AcceptHandshake(
                                decoder,
                                EchoServer::welcome,
                                ClientRequest.parser(),
                                Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_DEFAULT),
                                Limits.HANDSHAKE_MILLIS_MAX),
                        new Responder());
    }

    private static HelloReply welcome(Hello hello) {
        return HelloReply.newBuilder()
                .setAccepted(true)
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId("echo")
                .setBatchWritesMax(Limits.BATCH_WRITES_MAX)
                .setNodeId(NODE_ID)
                .setKeyBytesMax(Limits.KEY_BYTES_MAX)
                .setValueBytesMax(Limits.VALUE_BYTES_MAX_DEFAULT)
                .build();
    }

    private ClientReply replyTo(ClientRequest request) {
        ClientReply.Builder reply = ClientReply.newBuilder()
                .setId(request.getId())
                .setOutcome(Outcome.DONE)
                .setNodeId(NODE_ID)
                .setTerm(TERM)
                .setLeaderId(NODE_ID);
        switch (request.getOperationCase()) {
            case SET -> {
                value = request.getSet().getValue();
                reply.setIndex(++index);
            }
            case GET -> reply.setIndex(index).setFound(!value.isEmpty()).setValue(value);
            case OPEN_SESSION ->
                reply.setSession(SessionOpened.newBuilder()
                        .setSession(sessions.incrementAndGet())
                        .setBirthIndex(index)
                        .setWindow(SESSION_WINDOW));
            default -> reply.setOutcome(Outcome.INVALID).setReason("an echo has no status");
        }
        return reply.build();
    }

    /**
     * Handles requests as a node does: it reads plain writes without building protobuf messages, and batches the
     * responses.
     */
    private final class Responder extends SimpleChannelInboundHandler<Object> {
        private FrameGroup responses;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            responses = new FrameGroup(ctx.channel());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Accepted) {
                ctx.pipeline().get(FrameDecoder.class).readWrites();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object request) {
            if (request instanceof SetFrame set && set.revision() != SetFrame.ANY_REVISION) {
                responses.add(replyTo(ClientRequest.newBuilder()
                        .setId(set.id())
                        .setTransaction(TransactionRequest.getDefaultInstance())
                        .build()));
            } else if (request instanceof SetFrame set) {
                value = ByteString.copyFrom(set.bytes(), set.valueStart(0), set.valueLength(0));
                if (files == null) {
                    responses.addWritten(set.id(), NODE_ID, TERM, NODE_ID, index + 1, set.count());
                } else {
                    pending.add(new PendingWrite(responses, set.id(), index + 1, set.count()));
                }
                index += set.count();
            } else {
                responses.add(replyTo((ClientRequest) request));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            responses.flush();
            if (files != null) {
                files.growTo(index);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            responses.close();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored")
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
