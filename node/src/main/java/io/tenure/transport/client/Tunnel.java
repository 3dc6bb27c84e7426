package io.tenure.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.tenure.protocol.Channels;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.SocketErrors;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.Network;
import io.tenure.transport.SpareCapacity;
import io.tenure.transport.Strangers;
import io.tenure.transport.TlsDetector;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes between a client and the client port of a member. This node adds neither TLS nor credentials, so the
 * member and the client verify each other as usual. Confined to the network thread.
 */
final class Tunnel {
    private static final Logger LOGGER = LoggerFactory.getLogger(Tunnel.class);
    private static final long STALLED_MILLIS = TimeUnit.NANOSECONDS.toMillis(Strangers.STALLED_NANOS);
    /** How long the client may take to read what the member has sent before it closed. */
    private static final long LINGER_MILLIS_MAX = 5_000;

    /**
     * The time limits of a tunnel that is being opened.
     *
     * @param queuedMillis for the wait behind other logins
     * @param connectMillis for the lookup, and again for connecting
     * @param responseMillis for the member's response to the check, and again for its first response to the client
     */
    record Timeouts(long queuedMillis, int connectMillis, long responseMillis) {
        /** A refusal would waste the client's TLS handshake, so a tunnel outwaits the logins that are ahead of it. */
        static final Timeouts DEFAULT = new Timeouts(STALLED_MILLIS + 2_000, 1_000, Limits.CLIENT_PATIENCE_MILLIS);
    }

    /** One IP address of the member that advertises the client address {@code member}. */
    record Target(String member, InetSocketAddress address) {}

    /** Decides whether a client's bytes may go to an address. */
    interface Check {
        /** The check for the entrance's own port. */
        Check NONE = (target, connectMillis) -> CompletableFuture.completedFuture("");

        /** Completes on the network thread with an objection, or with the empty string. */
        CompletableFuture<String> objection(Target target, int connectMillis);

        /** The member no longer accepts connections there, so another program may take its port. */
        default void onUnreachable(Target target) {}
    }

    /** Learns how the opening of a tunnel ends. */
    interface Observer {
        /** Gets the outgoing connection before it carries anything. */
        void onOpened(Channel outgoing);

        void onRefused(String reason);
    }

    private final Network network;
    private final Timeouts timeouts;
    private final HelloReply welcome;
    private final Observer observer;
    private final Promise<Void> loginIsOver;
    private final End near;
    /** The end at the member, or null until the tunnel stands. */
    private End far;

    private Channel outgoing;
    /** The timer of the current phase. */
    private Future<?> timer;

    private boolean carriesTls;

    /**
     * Takes over a client's connection, whose hello has no reply yet.
     *
     * @param after the last handler that still sees the client's bytes
     */
    Tunnel(Network network, Timeouts timeouts, ChannelHandlerContext after, HelloReply welcome, Observer observer) {
        this.network = network;
        this.timeouts = timeouts;
        this.welcome = welcome;
        this.observer = observer;
        loginIsOver = network.loop().newPromise();
        near = new End(after.channel());
        after.pipeline().addAfter(after.name(), null, near).addAfter(after.name(), null, near.reads);
        setTimer(timeouts.queuedMillis(), () -> refuse("too many tunnels are being opened; try again"));
        client().closeFuture().addListener(closed -> {
            timer.cancel(false);
            if (outgoing != null) {
                close(outgoing);
            }
            loginIsOver.trySuccess(null);
        });
    }

    Channel client() {
        return near.channel;
    }

    /** Connects to the member. The future completes once this tunnel can no longer keep another login out there. */
    Future<Void> connect(String member, CompletableFuture<Resolver.Answer> lookup, Check check) {
        setTimer(timeouts.connectMillis(), () -> refuseAsUnreachable("the DNS lookup of its name timed out"));
        var _ = lookup.thenAcceptAsync(
                host -> {
                    timer.cancel(false);
                    network.turns().runFirst(() -> new Dial(member, host, check).tryNext(host.whyEmpty()));
                },
                network.loop());
        return loginIsOver;
    }

    private void open() {
        observer.onOpened(outgoing);
        far = new End(outgoing);
        outgoing.pipeline().addLast(new SpareCapacity(far.memory), far.reads, far);
        setTimer(timeouts.responseMillis(), this::close);
        client().writeAndFlush(welcome).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private void refuseAsUnreachable(String cause) {
        refuse("node " + welcome.getNodeId() + " cannot connect to that member: " + cause);
    }

    private void refuse(String reason) {
        if (client().isOpen()) {
            observer.onRefused(reason);
            client().writeAndFlush(welcome.toBuilder()
                            .setAccepted(false)
                            .setReason(reason)
                            .build())
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void onFirstByte(End from, byte first) {
        if (from == near) {
            carriesTls = first == TlsDetector.TLS_FIRST_BYTE;
        } else {
            // TLS hides whether the login succeeds. After this time, the member evicts one that has not.
            setTimer(carriesTls ? STALLED_MILLIS : 0, () -> loginIsOver.trySuccess(null));
        }
    }

    private boolean mayClientBeginWith(byte first) {
        // A member that still accepts plaintext would give all rights to a user who has few.
        return far != null
                && (first == TlsDetector.TLS_FIRST_BYTE
                        || !ChannelSecurity.of(client()).identity().usesTls());
    }

    private void setTimer(long millis, Runnable task) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = network.loop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    void close() {
        close(client());
    }

    private static void close(Channel channel) {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** Tries the member's IP addresses in turn. */
    private final class Dial {
        private final String member;
        private final Resolver.Answer host;
        private final Check check;
        private int tried;

        Dial(String member, Resolver.Answer host, Check check) {
            this.member = member;
            this.host = host;
            this.check = check;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // A check never fails.
        void tryNext(String lastFailure) {
            if (tried == host.addresses().size() || !client().isOpen()) {
                refuseAsUnreachable(lastFailure + (tried == 0 ? "" : host.remark()));
                return;
            }
            Target target = new Target(member, host.addresses().get(tried++));
            CompletableFuture<String> objection = check.objection(target, connectMillis());
            if (objection.isDone()) {
                onChecked(target, objection.join());
            } else {
                // Hundreds of tunnels may wait for one check, so each gets a turn of its own.
                client().closeFuture().addListener(closed -> {
                    if (!objection.isDone()) {
                        observer.onRefused(
                                "the client gave up before that address had responded to this node's own handshake");
                    }
                });
                objection.thenAccept(found -> network.turns().runLater(() -> onChecked(target, found)));
            }
        }

        private int connectMillis() {
            return timeouts.connectMillis() / Math.min(2, host.addresses().size());
        }

        private void onChecked(Target target, String objection) {
            if (!objection.isEmpty() || !client().isOpen()) {
                tryNext(objection);
                return;
            }
            ChannelFuture attempt = new Channels(
                            network.loop(), network.transport(), Dialer.PLAINTEXT, network.onConnected())
                    .connect(
                            target.address(),
                            connectMillis(),
                            socket -> socket.config().setRecvByteBufAllocator(ClientServer.readSizes()));
            // A socket that could not be created, for lack of files, cannot be closed either.
            outgoing = attempt.channel().isRegistered() ? attempt.channel() : null;
            attempt.addListener(done -> {
                if (done.isSuccess()) {
                    open();
                } else {
                    check.onUnreachable(target);
                    tryNext(SocketErrors.inWords(done.cause()));
                }
            });
        }
    }

    /** One of the two sockets. It is read in the clients' turns, and only while the other can be written. */
    private final class End extends ChannelInboundHandlerAdapter {
        final Channel channel;
        final ClientMemory.Account memory;
        final HeldReads reads = new HeldReads(this::askForTurn);
        private final Runnable turn = this::turn;
        private ChannelHandlerContext context;
        private boolean waitsForTurn;
        private boolean hasBegun;

        End(Channel channel) {
            this.channel = channel;
            memory = network.memory().open(channel, "tunnel");
        }

        private End other() {
            return this == near ? far : near;
        }

        private void askForTurn() {
            if (!waitsForTurn) {
                waitsForTurn = true;
                network.turns().run(turn);
            }
            if (waitsForTurn) {
                readOrNot();
            }
        }

        private void turn() {
            waitsForTurn = false;
            reads.deliver();
            readOrNot();
        }

        private void readOrNot() {
            channel.config()
                    .setAutoRead(
                            !waitsForTurn && (far == null || other().channel.isWritable()));
            memory.hold(reads.bytes());
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // A failed write reaches exceptionCaught.
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (!bytes.isReadable() || near.memory.isClosed()) {
                bytes.release();
            } else if (hasBegun || this == far || mayClientBeginWith(bytes.getByte(bytes.readerIndex()))) {
                if (!hasBegun) {
                    hasBegun = true;
                    onFirstByte(this, bytes.getByte(bytes.readerIndex()));
                }
                other().context.write(bytes, other().context.voidPromise());
            } else {
                bytes.release();
                if (client().isOpen()) {
                    observer.onRefused(
                            far == null
                                    ? "the client did not wait for the reply"
                                    : "after a login with TLS, the tunnel must carry TLS too");
                }
                close();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (far != null) {
                memory.hold(0);
                other().context.flush();
                other().memory.hold(other().reads.bytes());
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (far != null && channel.isWritable()) {
                // Use a new task, because this event can come from within a write.
                ctx.executor().execute(other()::readOrNot);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (this == far && client().isOpen()) {
                reads.deliver(); // The last bytes may say why the member has closed.
                setTimer(LINGER_MILLIS_MAX, Tunnel.this::close);
                near.context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOGGER.debug("the tunnel of {} failed: {}", client().remoteAddress(), cause.toString());
            close(channel);
        }
    }
}
