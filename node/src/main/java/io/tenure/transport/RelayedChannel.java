package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.tenure.protocol.Channels;
import java.net.SocketAddress;
import java.util.function.Consumer;

/**
 * Stands in on the network thread for a socket that an I/O thread owns, and carries its decrypted bytes. To handlers it
 * behaves like the socket: a write succeeds once the kernel has taken it, and a close follows the flushed writes but
 * does not wait for a client that is not reading. Only the option {@code AUTO_READ} controls reading.
 */
final class RelayedChannel extends AbstractChannel {
    /** The I/O thread stops reading when this much input waits for the handlers. */
    static final int READ_AHEAD_BYTES = 64 << 10;

    /**
     * The write buffer limits. A port's own lower limits are ignored: they protect the network thread, and would leave
     * the I/O thread idle.
     */
    private static final WriteBufferWaterMark WATER_MARK = Channels.ACCEPTED_WATER_MARK;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    final SocketChannel socket;
    final RelayQueue input = new RelayQueue();
    final RelayQueue output = new RelayQueue();
    final ClientMemory.Account memory;

    private final Options options = new Options();

    private final SocketAddress remoteAddress;
    private final IoThreads.Lane lane;
    private final SocketRelay relay;
    private final Promise<Void> socketClosed;

    private volatile int readAheadBytes = READ_AHEAD_BYTES;
    private volatile boolean isOpen = true;
    private volatile boolean hasOutputCredit = true;
    private boolean isDeliveryPaused;

    RelayedChannel(SocketChannel socket, IoThreads.Lane lane, Network network) {
        super(socket.parent());
        this.socket = socket;
        this.lane = lane;
        remoteAddress = socket.remoteAddress();
        relay = new SocketRelay(this, lane);
        socketClosed = network.loop().newPromise();
        memory = network.memory().open(this, "new");
    }

    /** Completes on the event loop of any channel, relayed or not, when its descriptor and buffers are free. */
    static Future<Void> socketCloseFuture(Channel channel) {
        return channel instanceof RelayedChannel relayed ? relayed.socketClosed : channel.closeFuture();
    }

    /** Runs {@code setUpSocket} on the I/O thread, and {@code setUpHandlers} at once. */
    void start(Consumer<Channel> setUpSocket, Consumer<Channel> setUpHandlers) {
        lane.toSocket().execute(() -> relay.register(setUpSocket));
        pipeline().addLast(new Writes(), new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                setUpHandlers.accept(channel);
            }
        });
        parent().eventLoop().register(this).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    void setReadAheadBytes(int bytes) {
        readAheadBytes = bytes;
    }

    /** Whether the I/O thread may read more input from the socket. Any thread may call it. */
    boolean hasInputCredit() {
        return input.usedBytes() < readAheadBytes;
    }

    /** Returns the memory of undelivered input and unsent output. Any thread may call it. */
    long queuedBytes() {
        return input.usedBytes() + output.usedBytes();
    }

    /**
     * Frees the input and output that is queued between the threads, and returns its memory in bytes. Any thread may
     * call it, and must also close the channel.
     */
    long discardQueued() {
        input.discard();
        output.discard();
        return input.droppedBytes() + output.droppedBytes();
    }

    /**
     * Passes the waiting input to the handlers. The I/O thread may read more only afterwards, so the loop cannot run
     * forever.
     */
    void deliver() {
        long readBytes = 0;
        for (RelayQueue.Item item = pollInput(); item != null; item = pollInput()) {
            if (item.message() instanceof ByteBuf bytes) {
                readBytes += item.bytes();
                pipeline().fireChannelRead(bytes);
            } else {
                input.credit(item.bytes());
                completeRead(readBytes);
                readBytes = 0;
                fire(item.message());
            }
        }
        completeRead(readBytes);
        memory.enforce();
        if (relay.awaitsCredit && hasInputCredit()) {
            lane.toSocket().execute(relay::onInputCredit);
        }
    }

    /**
     * Returns the next input, or null. As with epoll, input is delivered despite a pause once it has ended, so the
     * handlers notice that a client has gone.
     */
    private RelayQueue.Item pollInput() {
        isDeliveryPaused = !options.isAutoRead() && !relay.hasInputEnded;
        return isDeliveryPaused ? null : input.poll();
    }

    private void completeRead(long bytes) {
        if (bytes > 0) {
            input.credit(bytes);
            pipeline().fireChannelReadComplete();
        }
    }

    private void fire(Object event) {
        if (event instanceof Throwable cause) {
            afterHandlerTasks(() -> pipeline().fireExceptionCaught(cause));
        } else if (event instanceof ChannelInputShutdownEvent && !options.allowsHalfClosure) {
            afterHandlerTasks(() -> unsafe().close(voidPromise()));
        } else {
            pipeline().fireUserEventTriggered(event);
        }
    }

    void onOutputCredit() {
        memory.enforce();
        if (isOpen && !hasOutputCredit && output.usedBytes() < WATER_MARK.low()) {
            hasOutputCredit = true;
            pipeline().fireChannelWritabilityChanged();
        }
    }

    void onSocketClosed() {
        deliver();
        afterHandlerTasks(() -> {
            unsafe().close(voidPromise());
            output.discard();
            socketClosed.trySuccess(null);
        });
    }

    /**
     * Delays the end of the connection. One batch can have the events of many polls of the socket, and a handler
     * expects its tasks to run between two polls. {@link SecuredConnection} passes on the first request in such a task.
     * Tasks that those tasks queue are not awaited.
     */
    private void afterHandlerTasks(Runnable report) {
        eventLoop().execute(report);
    }

    @Override
    protected void doBeginRead() {
        if (isDeliveryPaused && options.isAutoRead()) {
            isDeliveryPaused = false;
            // Deliver in a new task, because the handler that resumes reading does not expect input within that call.
            eventLoop().execute(this::deliver);
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        input.discard();
        lane.toSocket().execute(relay::close);
    }

    @Override
    public boolean isWritable() {
        return isOpen && hasOutputCredit;
    }

    @Override
    public long bytesBeforeWritable() {
        if (!isOpen) {
            return Long.MAX_VALUE;
        }
        return hasOutputCredit ? 0 : Math.max(1, output.usedBytes() - WATER_MARK.low());
    }

    @Override
    public long bytesBeforeUnwritable() {
        return isWritable() ? Math.max(1, WATER_MARK.high() - output.usedBytes()) : 0;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelConfig config() {
        return options;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected SocketAddress localAddress0() {
        return socket.localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remoteAddress;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("an accepted connection is already bound");
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) {
        throw new UnsupportedOperationException("no handler may be added in front of the one that relays writes");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.tryFailure(new UnsupportedOperationException("an accepted connection is already connected"));
            }
        };
    }

    /** Takes writes before Netty's own buffer, which could not pass their promises to another thread. */
    private final class Writes extends ChannelOutboundHandlerAdapter {
        private final Runnable flush = relay::flush;

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The ignored future is the caller's promise.
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (!isOpen) {
                ctx.write(message, promise); // Netty releases the message and fails the promise.
                return;
            }
            int spareBytes = SpareCapacity.bytesOf(message);
            memory.addLazily(spareBytes);
            output.add(message, ((ByteBuf) message).readableBytes(), spareBytes, promise.isVoid() ? null : promise);
            if (hasOutputCredit && output.usedBytes() > WATER_MARK.high()) {
                hasOutputCredit = false;
                pipeline().fireChannelWritabilityChanged();
            }
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            lane.toSocket().execute(flush);
        }
    }

    /** Passes the options that only sockets have on to the socket, except for half-closure. */
    private final class Options extends DefaultChannelConfig {
        private boolean allowsHalfClosure;

        Options() {
            super(RelayedChannel.this);
        }

        @Override
        @SuppressWarnings("unchecked") // The option's type is Boolean.
        public <T> T getOption(ChannelOption<T> option) {
            return option.equals(ChannelOption.ALLOW_HALF_CLOSURE)
                    ? (T) Boolean.valueOf(allowsHalfClosure)
                    : super.getOption(option);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            if (option.equals(ChannelOption.ALLOW_HALF_CLOSURE)) {
                allowsHalfClosure = (Boolean) value;
                return true;
            }
            return super.setOption(option, value) || socket.config().setOption(option, value);
        }
    }
}
