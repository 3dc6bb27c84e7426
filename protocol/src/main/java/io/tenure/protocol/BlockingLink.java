package io.tenure.protocol;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A connection to the client port of one node, for commands that wait for each response. It has its own thread, and may
 * use the connections that a node reserves for operators. Not thread-safe.
 */
public final class BlockingLink implements AutoCloseable {
    private final EventLoopGroup group = Transport.NIO.newGroup(1, new DefaultThreadFactory("tenure-link", true));
    private final EventLoop loop = group.next();
    private final Duration timeout;
    private final ClientLink link;

    /** Receives the handshake and each response, or an {@link IOException}. */
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    private long lastId;
    private volatile HelloReply refusal;

    /** Creates a link that waits at most {@code timeout} for the handshake and for each response. */
    public BlockingLink(Duration timeout, Dialer dialer) {
        this.timeout = timeout;
        link = new ClientLink(
                0,
                new Events(),
                new Channels(loop, Transport.NIO, dialer),
                ConnectionPurpose.ADMINISTRATION,
                (int) Math.min(Integer.MAX_VALUE, timeout.toMillis()),
                Limits.HANDSHAKE_MILLIS_MAX);
    }

    /**
     * Connects, and returns the node's handshake. The lookup of a new name does not count against the timeout, because
     * callers take a timeout for a node that is down.
     */
    public HelloReply connect(HostPort address) throws IOException {
        Resolver.Answer resolved = Resolver.ofProcess().await(address);
        loop.execute(() -> link.open(resolved));
        return await(HelloReply.class);
    }

    /** Connects to a member's advertised address through a tunnel, and returns the member's handshake. */
    public HelloReply connectThrough(HostPort entrance, HostPort member) throws IOException {
        loop.execute(() -> link.tunnel(entrance, member));
        return connect(entrance);
    }

    /** The last refusal that {@link #connect} has received. */
    public Optional<HelloReply> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Sends a request and returns its response, whatever the outcome. After an exception, the link is unusable. */
    public ClientReply call(ClientRequest.Builder request) throws IOException {
        send(request);
        return receive();
    }

    /** Sends a request without waiting. Call {@link #receive} before the next one. */
    public void send(ClientRequest.Builder request) {
        ClientRequest numbered = request.setId(++lastId).build();
        loop.execute(() -> {
            link.send(numbered);
            link.flush();
        });
    }

    /** Waits for the reply to the last request. */
    public ClientReply receive() throws IOException {
        return await(ClientReply.class);
    }

    private <T> T await(Class<T> type) throws IOException {
        try {
            Object event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (event == null) {
                throw new IOException("no response within " + timeout.toMillis() + " ms");
            }
            if (event instanceof IOException failure) {
                throw failure;
            }
            return type.cast(event);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() {
        loop.execute(link::close);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Events implements ClientLink.Listener {
        @Override
        public void connected(int connection, HelloReply hello) {
            events.add(hello);
        }

        @Override
        public void refused(HelloReply reply) {
            refusal = reply;
        }

        @Override
        public void disconnected(int connection, String reason) {
            events.add(new IOException(reason));
        }

        @Override
        public void received(int connection, ClientReply reply) {
            events.add(reply);
        }

        @Override
        public void readComplete() {}
    }
}
