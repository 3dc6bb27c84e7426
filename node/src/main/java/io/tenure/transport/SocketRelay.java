package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.tenure.protocol.Channels;
import io.tenure.transport.tls.NodeTls;
import java.util.function.Consumer;

/**
 * The last handler of a socket on an I/O thread, and the other end of its {@link RelayedChannel}. Confined to that
 * thread.
 */
final class SocketRelay extends ChannelInboundHandlerAdapter {
    /** The network thread is told of sent bytes in steps of this size, so a small response does not wake it. */
    private static final int CREDIT_STEP_BYTES = 32 << 10;
    /**
     * Input below this size is charged to the memory budget later, by the network thread, so that small requests cause
     * no contention.
     */
    private static final int COUNTED_AT_ONCE_BYTES = 4 << 10;

    private final SocketChannel socket;
    private final RelayedChannel channel;
    private final IoThreads.Lane lane;
    private final Runnable deliver;

    private long unreportedBytes;
    private long tlsBytes;

    /** Whether reading has stopped because too much input waits for the handlers. The network thread reads it. */
    volatile boolean awaitsCredit;
    /** Whether the socket has reached the end of its input, failed or closed. The network thread reads it. */
    volatile boolean hasInputEnded;

    SocketRelay(RelayedChannel channel, IoThreads.Lane lane) {
        socket = channel.socket;
        this.channel = channel;
        this.lane = lane;
        deliver = channel::deliver;
    }

    void register(Consumer<Channel> setUp) {
        socket.pipeline().addLast(Channels.initializer(registered -> {
            socket.pipeline().addLast(this);
            Channels.setAcceptedOptions(socket);
            // The network thread decides whether the end of the input closes the connection.
            socket.config().setAllowHalfClosure(true);
            setUp.accept(socket);
        }));
        lane.loop().register(socket).addListener(registration -> {
            if (!registration.isSuccess()) {
                reportClosed();
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        relay(message, ((ByteBuf) message).capacity());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        long addedBytes = NodeTls.heldBytes(socket) - tlsBytes;
        if (addedBytes != 0) {
            tlsBytes += addedBytes;
            channel.memory.add(addedBytes);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
        }
        relay(event, 0);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        hasInputEnded = true;
        relay(cause, 0);
    }

    @Override
    public void channelUnregistered(ChannelHandlerContext ctx) {
        reportClosed();
    }

    private void reportClosed() {
        hasInputEnded = true;
        lane.toHandlers().execute(channel::onSocketClosed);
    }

    private void relay(Object message, int bytes) {
        channel.input.add(message, bytes, 0, null);
        if (!channel.hasInputCredit()) {
            awaitsCredit = true;
            socket.config().setAutoRead(false);
        }
        if (channel.input.usedBytes() >= COUNTED_AT_ONCE_BYTES) {
            channel.memory.enforce();
        }
        lane.toHandlers().execute(deliver);
    }

    void onInputCredit() {
        if (awaitsCredit && !hasInputEnded && channel.hasInputCredit()) {
            awaitsCredit = false;
            socket.config().setAutoRead(true);
        }
    }

    void flush() {
        for (RelayQueue.Item item = channel.output.poll(); item != null; item = channel.output.poll()) {
            write(item);
        }
        socket.flush();
    }

    private void write(RelayQueue.Item item) {
        socket.write(item.message()).addListener(written -> {
            if (written.isSuccess()) {
                channel.memory.addLazily(-item.spareBytes());
                onSent(item);
                return;
            }
            close();
            if (item.promise() != null) {
                item.promise().tryFailure(written.cause());
            }
        });
    }

    private void onSent(RelayQueue.Item item) {
        channel.output.credit(item.bytes());
        unreportedBytes += item.bytes();
        if (unreportedBytes >= CREDIT_STEP_BYTES) {
            unreportedBytes = 0;
            lane.toHandlers().execute(channel::onOutputCredit);
        }
        if (item.promise() != null) {
            item.promise().trySuccess();
        }
    }

    void close() {
        if (socket.isOpen()) {
            socket.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
