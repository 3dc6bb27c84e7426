package io.tenure.protocol;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** One connection to the client port of a node: of the SDK, or of a node that forwards. Event loop only. */
public final class ClientLink implements Link {
    /** Receives the events of a link. It is not called after {@link #close()}. */
    public interface Listener {
        /** The host has accepted the connection, or the tunnel to it stands, and the handshake follows. */
        default void reached(int connection) {}

        /** The host has refused the connection, so nothing listens at its port. Another address may still accept. */
        default void portClosed(int connection) {}

        void connected(int connection, HelloReply hello);

        /** The node at one of the host's addresses has refused the handshake. Another address may still accept. */
        default void refused(HelloReply reply) {}

        void disconnected(int connection, String reason);

        /**
         * Like {@link #disconnected}, but the client and the node do not accept each other's credentials. Before a
         * tunnel is {@link #reached}, that node is the entrance.
         */
        default void denied(int connection, Denial denial) {
            disconnected(connection, denial.reason());
        }

        void received(int connection, ClientReply reply);

        /** Bytes have arrived, which may be only a part of a reply. */
        default void receiving(int connection) {}

        /** Called when all available input has been read. */
        void readComplete();
    }

    private static final FrameEncoder ENCODER = new FrameEncoder();
    private static final Hello HELLO = Hello.newBuilder()
            .setProtocolVersion(ProtocolVersion.CURRENT)
            .setRole(ConnectionRole.CLIENT)
            .setTakesKeepalives(true)
            .setMachineId(MachineId.current())
            .build();
    private static final int REPLY_BYTES_MAX = Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_HIGHEST);

    /** How long a connection attempt runs before the host's next address is tried in parallel. */
    private static final long HEAD_START_MILLIS = 250;

    private final int connection;
    private final Listener listener;
    private final Channels channels;
    private final ConnectionPurpose purpose;
    private final int connectMillisMax;
    private final long handshakeMillisMax;
    private final Queue<SocketAddress> untried = new ArrayDeque<>();
    /** The channels that are connecting, or waiting for the handshake reply. */
    private final List<Channel> candidates = new ArrayList<>(1);

    /** The first channel that completed its handshake, or null. */
    private Channel channel;
    /** The buffered requests, or null before there is a connection. */
    private FrameGroup requests;

    /** The member at the far end of the tunnel, or null for a direct connection. */
    private HostPort member;

    private HostPort entrance;
    private Hello greeting = HELLO;
    private String remarkOnAddress = "";
    private boolean closed;
    /** Why one of the node's addresses was denied, or null. It says more than the failure of another address. */
    private Denial denial;

    public ClientLink(
            int connection,
            Listener listener,
            Channels channels,
            ConnectionPurpose purpose,
            int connectMillisMax,
            long handshakeMillisMax) {
        this.handshakeMillisMax = handshakeMillisMax;
        this.channels = channels;
        this.purpose = purpose;
        this.connectMillisMax = connectMillisMax;
        this.connection = connection;
        this.listener = listener;
    }

    /**
     * States the founding ID of the client's cluster, or 0, before {@link #open}. A node that has none yet will report
     * its own later, in a reply to no request.
     */
    public void expectFounding(long foundingId) {
        greeting = HELLO.toBuilder().setFoundingId(foundingId).build();
    }

    /** Makes this link a tunnel to a member. {@link #open} must then get the addresses of the entrance. */
    public void tunnel(HostPort through, HostPort to) {
        entrance = through;
        member = to;
    }

    /** Connects to whichever of a node's addresses answers first. */
    public void open(Resolver.Answer host) {
        if (host.addresses().isEmpty()) {
            failed(host.whyEmpty());
            return;
        }
        remarkOnAddress = host.remark();
        untried.addAll(host.addresses());
        tryNext();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The next attempt reports its own failures.
    private void tryNext() {
        if (closed || channel != null || untried.isEmpty()) {
            return;
        }
        ChannelFuture opening =
                channels.connect(untried.remove(), connectMillisMax, opened -> addHandshake(opened, member != null));
        candidates.add(opening.channel());
        opening.addListener((ChannelFutureListener) future -> {
            if (!future.isSuccess()) {
                if (!closed && SocketErrors.isRefusal(future.cause())) {
                    listener.portClosed(connection);
                }
                lost(future.channel(), SocketErrors.inWords(future.cause()));
            } else if (!closed && member == null) {
                listener.reached(connection);
            }
        });
        if (!untried.isEmpty()) {
            opening.channel().eventLoop().schedule(this::tryNext, HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private ConnectHandshake addHandshake(Channel opened, boolean isWithEntrance) {
        Hello hello = greeting.toBuilder()
                .setPurpose(purpose)
                .setToken(channels.dialer().token())
                .setTunnelTo(isWithEntrance ? member.toString() : "")
                .setTunneled(member != null && !isWithEntrance)
                .build();
        FrameDecoder decoder = ConnectHandshake.newDecoder();
        ConnectHandshake handshake = new ConnectHandshake(
                        decoder, hello, ClientReply.parser(), REPLY_BYTES_MAX, reply -> null)
                .waitingUpTo(handshakeMillisMax);
        // A plaintext client starts faster if it does not load that class.
        if (!channels.dialer().equals(Dialer.PLAINTEXT) && opened.pipeline().last() instanceof SslHandler tls) {
            tls.setHandshakeTimeoutMillis(0); // The timeout above includes TLS.
        }
        opened.pipeline().addLast(decoder, ENCODER, handshake, new Events(isWithEntrance));
        return handshake;
    }

    /** Starts again inside the tunnel, so that the member and this client verify each other as usual. */
    private void enter(Channel tunnel) {
        if (tunnel.isActive() && candidates.contains(tunnel)) {
            denial = null; // That of another address of the entrance must not pass for the member's.
            listener.reached(connection);
            tunnel.pipeline().remove(Events.class);
            tunnel.pipeline().remove(ENCODER).remove(FrameDecoder.class);
            channels.dialer().secure(tunnel, InetSocketAddress.createUnresolved(member.host(), member.port()));
            ConnectHandshake handshake = addHandshake(tunnel, false);
            handshake.channelActive(tunnel.pipeline().context(handshake));
        }
    }

    /** Handles a channel that has failed to connect or has closed. */
    private void lost(Channel lost, String why) {
        if (lost.equals(channel)) {
            failed(why);
        } else if (candidates.remove(lost)) {
            drop(lost);
            if (channel == null && untried.isEmpty() && candidates.isEmpty()) {
                failed(why + remarkOnAddress);
            } else {
                tryNext();
            }
        }
    }

    /** Closes the link, and reports the failure to the listener. */
    public void failed(String why) {
        if (!closed) {
            close();
            if (channel == null && denial != null) {
                listener.denied(connection, denial);
            } else {
                listener.disconnected(connection, entrance == null ? why : "through " + entrance + ": " + why);
            }
        }
    }

    @Override
    public void send(ClientRequest request) {
        requests.add(request);
    }

    /** About how many bytes wait because the node does not read them. */
    public long unsentBytes() {
        return channel == null || !channel.isActive() ? 0 : channel.bytesBeforeWritable();
    }

    @Override
    public void flush() {
        if (requests != null) {
            requests.flush();
        }
    }

    @Override
    public void close() {
        closed = true;
        dropCandidates();
        if (channel != null) {
            drop(channel);
        }
    }

    private void dropCandidates() {
        List<Channel> dropped = List.copyOf(candidates);
        candidates.clear(); // Clear first, because closing a channel calls its listener at once.
        dropped.forEach(ClientLink::drop);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nothing is left to do if it can't be closed.
    private static void drop(Channel channel) {
        channel.close();
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        private final boolean isWithEntrance;

        private String reason = "the node closed the connection";

        Events(boolean isWithEntrance) {
            this.isWithEntrance = isWithEntrance;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (isWithEntrance && event instanceof HandshakeEvent.Welcomed) {
                ctx.executor().execute(() -> enter(ctx.channel())); // The decoder is still running.
            } else if (event instanceof HandshakeEvent.Refused refused) {
                reason = refused.reason();
                if (refused.reply() != null && !closed && !isWithEntrance) {
                    listener.refused(refused.reply());
                }
                if (refused.reply() != null && refused.reply().getDenied()) {
                    boolean hasToken = !channels.dialer().token().isEmpty();
                    Denial told =
                            Denials.ofHandshake(ctx.channel(), refused.reply().getReason(), hasToken);
                    keep(isWithEntrance ? new Denial(reason, told.isCertificateFailure()) : told);
                }
            } else if (event instanceof HandshakeEvent.Welcomed welcomed && candidates.remove(ctx.channel())) {
                dropCandidates();
                channel = ctx.channel();
                requests = new FrameGroup(channel);
                listener.connected(connection, welcomed.reply());
            } else if (event instanceof SslHandshakeCompletionEvent tls && !tls.isSuccess()) {
                reason = tls.cause() instanceof ClosedChannelException
                        ? Denials.CLOSED_DURING_TLS
                        : SocketErrors.inWords(tls.cause());
                recordDenial(tls.cause());
            }
        }

        private void recordDenial(Throwable cause) {
            Denial explained = Denials.ofTls(cause);
            if (explained != null) {
                keep(explained);
            }
        }

        private void keep(Denial found) {
            String route = isWithEntrance ? "through " + entrance + ": " : "";
            denial = new Denial(route + found.reason(), found.isCertificateFailure());
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            // An empty reply is a keepalive, which counts only as bytes that have arrived.
            if (!closed && !isWithEntrance && !ClientReply.getDefaultInstance().equals(message)) {
                listener.received(connection, (ClientReply) message);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (!closed && ctx.channel().equals(channel)) {
                listener.receiving(connection);
            }
            listener.readComplete();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (requests != null && ctx.channel().equals(channel)) {
                requests.close();
            }
            lost(ctx.channel(), reason);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            recordDenial(cause);
            Throwable unwrapped = cause instanceof FrameException ? cause : cause.getCause();
            if (!ctx.channel().equals(channel) && unwrapped instanceof FrameException wrong) {
                String name = wrong.protocol == null ? "" : " (" + wrong.protocol.label + ")";
                lost(ctx.channel(), "it responds in another protocol" + name + "; use the node's client port");
            } else {
                lost(ctx.channel(), SocketErrors.inWords(cause));
            }
        }
    }
}
