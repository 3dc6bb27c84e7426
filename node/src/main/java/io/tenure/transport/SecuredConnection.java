package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import io.tenure.transport.tls.Countdown;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsErrors;
import io.tenure.transport.tls.TlsEstablished;
import io.tenure.transport.tls.TlsWait;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * An accepted connection of a node that has the {@code security} setting. It adds the port's handlers once the identity
 * is known, and limits time and bytes until the connection has authenticated. Confined to the event loop.
 */
final class SecuredConnection extends ChannelInboundHandlerAdapter implements ChannelSecurity {
    static final long STRANGER_MILLIS_MAX = 10_000;
    static final int STRANGER_BYTES_MAX = 4 << 10;

    /** How long requests that a client has pipelined after its token may wait for the port to check that token. */
    private static final long EXCESS_MILLIS_MAX = 2_000;

    private static final int NAME_CHARS_MAX = 64;

    private static final String OR_DEFAULT_USER =
            ", or name a user for all other certificates of etcdCa in security.etcdUser";
    private static final String NO_MEMORY = "the node has no memory for more TLS connections; give it a larger heap";

    /** What the connections of a port share. */
    record Port(
            Network network,
            NodeTls tls,
            PortRules rules,
            Strangers strangers,
            RateLimitedLog log,
            Consumer<Channel> setUp) {}

    private enum State {
        AWAITING_FIRST_BYTE,
        IN_HANDSHAKE,
        IDENTIFIED,
        /** The port's handlers are in the pipeline. */
        SERVED
    }

    private final Port port;
    private final Channel channel;

    /** Null on the peer port, whose connections the budget for clients must never close. */
    private final ClientMemory.Account memory;

    /** Received bytes that are withheld from the port's handlers for now. */
    private final ArrayDeque<ByteBuf> held = new ArrayDeque<>(1);

    private ChannelHandlerContext context;
    private State state = State.AWAITING_FIRST_BYTE;
    private Identity identity = Identity.NOBODY;
    private Optional<DefaultUser> defaultUser = Optional.empty();

    /** What to log if a certificate without a role turns out to prove no user, or null. */
    private String whyCertificateIsIgnored;

    private Countdown deadline;
    private long allowedBytes;
    private long heldBytes;
    private long countedBytes;
    private boolean isAuthenticated;
    private boolean isOverAllowance;
    private boolean hasInputEnded;
    private boolean isInputEndReported;

    SecuredConnection(Port port, Channel channel) {
        this.port = port;
        this.channel = channel;
        PortRules.Kind kind = port.rules().kind();
        memory = kind == PortRules.Kind.PEERS ? null : port.network().memory().openForStranger(channel);
        allowedBytes = port.rules().isForHttpOrEtcd() ? Long.MAX_VALUE : STRANGER_BYTES_MAX;
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public Optional<DefaultUser> defaultUser() {
        return defaultUser;
    }

    @Override
    public boolean hasMemory() {
        return fits(isAuthenticated, ConnectionPurpose.APPLICATION);
    }

    @Override
    public Optional<String> refusal() {
        return refusalUnless(hasMemory());
    }

    @Override
    public Optional<String> refusalOfLogin(ConnectionPurpose purpose) {
        return refusalUnless(fits(true, purpose));
    }

    private Optional<String> refusalUnless(boolean fits) {
        if (fits) {
            return Optional.empty();
        }
        port.log()
                .warn(
                        "refused connection {} on the port for {}: {}",
                        channel.remoteAddress(),
                        port.rules().who(),
                        NO_MEMORY);
        return Optional.of(NO_MEMORY);
    }

    /** Only a connection with valid credentials reserves its memory, so that strangers cannot lock out others. */
    private boolean fits(boolean hasCredentials, ConnectionPurpose purpose) {
        // Other nodes forward the requests of all their clients over a few connections.
        if (memory == null || !identity.usesTls() || identity.equals(Identity.NODE)) {
            return true;
        }

        return hasCredentials
                ? memory.reserve(NodeTls.ENGINE_BYTES, purpose)
                : memory.canReserve(NodeTls.ENGINE_BYTES, purpose);
    }

    @Override
    public void onAuthenticated() {
        if (isAuthenticated) {
            return;
        }
        isAuthenticated = true;
        allowedBytes = Long.MAX_VALUE;
        if (channel instanceof RelayedChannel relayed) {
            relayed.setReadAheadBytes(RelayedChannel.READ_AHEAD_BYTES);
        }
        port.strangers().remove(channel);
        deadline.stop();
        if (memory != null) {
            memory.onAuthenticated();
        }
        if (isOverAllowance) {
            // Resume in a new task, because the caller is in the middle of reading.
            channel.eventLoop().execute(this::resume);
        }
    }

    @Override
    public void allowIdling() {
        if (identity.usesTls()) {
            deadline.stop();
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The output is shut down even if close_notify fails.
    public void beforeOutputShutdown() {
        if (channel.pipeline().context(SslHandler.class) != null) {
            channel.pipeline().get(SslHandler.class).closeOutbound();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        deadline = new Countdown(channel.eventLoop(), STRANGER_MILLIS_MAX, this::onDeadline);
        channel.attr(KEY).set(this);
        // Allow half-closure for now: a client may close its side before the port's handlers have set this option.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        port.strangers().add(channel);
        // While plaintext is accepted, an idle connection in a client's pool stays open, as it does without TLS.
        if (!port.tls().rules().acceptsPlaintext()) {
            deadline.start();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // The port's handlers get this event when they are added.
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (isAuthenticated && state == State.SERVED && held.isEmpty()) {
            ctx.fireChannelRead(bytes);
        } else if (!bytes.isReadable() || !channel.isOpen()) {
            bytes.release();
        } else {
            if (state == State.AWAITING_FIRST_BYTE) {
                identify(port.tls().rules().acceptsPlaintext() ? Identity.PLAINTEXT : Identity.NEEDS_TLS);
            }
            held.add(bytes);
            heldBytes += bytes.capacity();
            if (!isAuthenticated
                    && held.stream().mapToLong(ByteBuf::readableBytes).sum() > allowedBytes) {
                // Enforce the limit at once, because the event loop may otherwise read many more buffers before it
                // reports the end of the read.
                onOverAllowance();
                channel.config().setAutoRead(false);
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (state == State.SERVED) {
            deliver();
        } else {
            count();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        switch (event) {
            case TlsDetector.Detected _ -> state = State.IN_HANDSHAKE;
            case TlsWait wait -> onWait(wait);
            case TlsEstablished established ->
                identify(established
                        .name()
                        .map(Identity::of)
                        .or(() -> established
                                .commonName()
                                .map(name -> identityOfCommonName(name, established.hasDefaultUser())))
                        .orElse(Identity.NOBODY));
            case ChannelInputShutdownEvent _ -> onInputEnded();
            case SslCloseCompletionEvent closeNotify when closeNotify.isSuccess() -> onInputEnded();
            default -> ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof SSLException) {
            port.log()
                    .warn(
                            "TLS with {} failed on the port for {}: {}",
                            channel.remoteAddress(),
                            port.rules().who(),
                            cause.getMessage());
            // A failed TLS handshake closes the connection itself, after sending its alert.
            if (state != State.IN_HANDSHAKE) {
                close();
            }
        } else if (state == State.SERVED) {
            ctx.fireExceptionCaught(cause);
        } else {
            if (!(cause instanceof IOException)) {
                port.log()
                        .warn(
                                "closed connection {} on the port for {}",
                                channel.remoteAddress(),
                                port.rules().who(),
                                cause);
            }
            close();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        deadline.stop();
        held.forEach(ByteBuf::release);
        held.clear();
    }

    private void onWait(TlsWait wait) {
        port.strangers().onWait(channel, wait);
        // If the wait for a handshake thread counted, a burst on a slow machine would time out every client.
        if (wait == TlsWait.FOR_NODE) {
            deadline.stop();
        } else {
            deadline.start();
        }
    }

    private Identity identityOfCommonName(String name, boolean hasDefaultUser) {
        NodeTls.Rules rules = port.tls().rules();
        String wrong = CertificateName.wrongWithUser(name);
        String advice;
        if (hasDefaultUser) {
            defaultUser = Optional.of(new DefaultUser(rules.etcdUser().orElseThrow(), name, rules.usesCommonNames()));
            advice = "that user has been removed, or the user of security.etcdUser does not exist";
        } else if (!rules.usesCommonNames()) {
            advice = "set security.commonNames: true to take that name for the user" + OR_DEFAULT_USER;
        } else {
            advice = (wrong == null ? "there is no such user, so add it" : wrong + ", so issue another certificate")
                    + OR_DEFAULT_USER;
        }
        whyCertificateIsIgnored =
                "its certificate has only the common name \"" + OneLine.of(name, NAME_CHARS_MAX) + "\"; " + advice;
        boolean namesUser = rules.usesCommonNames() && wrong == null;
        return namesUser ? Identity.ofUser(name) : Identity.NOBODY;
    }

    @Override
    public void onRefusedAsAnonymous() {
        if (whyCertificateIsIgnored != null) {
            port.log()
                    .warn(
                            "refused a request from {} on the port for {}: {}",
                            channel.remoteAddress(),
                            port.rules().who(),
                            whyCertificateIsIgnored);
            whyCertificateIsIgnored = null;
        }
    }

    private void identify(Identity found) {
        identity = found;
        state = State.IDENTIFIED;
        if (authenticates(found)) {
            onAuthenticated();
        }
        if (found.equals(Identity.PLAINTEXT) && port.rules().kind() != PortRules.Kind.PEERS) {
            port.tls().countPlaintext(channel);
        }
        if (channel.isOpen()) {
            port.strangers().beforeServing(channel);
            // Serve in a new task, so that the port first learns of any connection that was closed to make room.
            channel.eventLoop().execute(this::serve);
        }
    }

    private boolean authenticates(Identity found) {
        return switch (port.rules().kind()) {
            case PEERS -> found.equals(Identity.NODE) || found.equals(Identity.PLAINTEXT);
            // The certificate of a removed user stays valid, so the port must first find the user.
            case CLIENTS, REDIS, HTTP, ETCD -> !found.isAnonymous() && found.kind() != Identity.Kind.USER;
        };
    }

    private void serve() {
        if (!channel.isActive()) {
            return;
        }
        state = State.SERVED;
        try {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
            port.setUp().accept(channel);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
        context.fireChannelActive();
        deliver();
    }

    private void resume() {
        isOverAllowance = false;
        if (channel.isActive()) {
            // The port turns auto-read off again if it has no capacity for the bytes that it gets now.
            channel.config().setAutoRead(!hasInputEnded);
            deliver();
        }
    }

    /** Passes on as many withheld bytes as the port's handlers are allowed to see, and then any end of the input. */
    private void deliver() {
        while (!held.isEmpty() && allowedBytes > 0) {
            ByteBuf next = held.peek();
            if (next.readableBytes() > allowedBytes) {
                next = next.readBytes((int) allowedBytes);
            } else {
                heldBytes -= held.remove().capacity();
            }
            allowedBytes -= next.readableBytes();
            context.fireChannelRead(next);
        }
        if (!held.isEmpty()) {
            onOverAllowance();
        }
        count();
        context.fireChannelReadComplete();
        if (isOverAllowance && !isAuthenticated) {
            channel.config().setAutoRead(false);
        } else if (hasInputEnded && held.isEmpty() && !isInputEndReported) {
            isInputEndReported = true;
            reportInputEnd();
        }
    }

    private void onOverAllowance() {
        if (!isOverAllowance) {
            isOverAllowance = true;
            deadline.shortenTo(EXCESS_MILLIS_MAX);
        }
    }

    private void onInputEnded() {
        hasInputEnded = true;
        if (state == State.AWAITING_FIRST_BYTE) {
            close();
        } else if (state == State.SERVED) {
            deliver();
        }
    }

    private void reportInputEnd() {
        if (channel.config().getOption(ChannelOption.ALLOW_HALF_CLOSURE)) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            close();
        }
    }

    private void count() {
        if (memory != null) {
            // An I/O thread counts the TLS memory of its own sockets.
            long bytes = heldBytes + (channel instanceof RelayedChannel ? 0 : NodeTls.heldBytes(channel));
            if (bytes != countedBytes) {
                long addedBytes = bytes - countedBytes;
                countedBytes = bytes;
                memory.add(addedBytes);
            }
        }
    }

    private void onDeadline() {
        // An idle connection of a health check is no reason for a warning.
        if (!port.rules().isForHttpOrEtcd() || state != State.SERVED) {
            String reason = isOverAllowance
                    ? "it sent more than " + STRANGER_BYTES_MAX + " bytes before it authenticated"
                    : "it did not authenticate within " + STRANGER_MILLIS_MAX + " ms"
                            + (state == State.IN_HANDSHAKE ? TlsErrors.IF_RUNNING : "");
            port.log()
                    .warn(
                            "closed connection {} on the port for {}: {}",
                            channel.remoteAddress(),
                            port.rules().who(),
                            reason);
        }
        close();
    }

    private void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
