package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.transport.peer.MalformedFrameException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * An in-memory channel that fails the test on an unexpected exception or close, or on an error text that is unsafe to
 * log.
 */
public final class WatchedChannel implements AutoCloseable {
    private final EmbeddedChannel channel;
    private boolean refused;
    private boolean malformed;
    private Throwable failure;

    public WatchedChannel(Consumer<Channel> pipeline) {
        channel = new EmbeddedChannel(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel opened) {
                pipeline.accept(opened);
                // The last handler consumes all exceptions, so the watcher must come before it.
                opened.pipeline().addBefore(opened.pipeline().lastContext().name(), "watch", new Watch());
            }
        });
    }

    /** Fails if an error text has control characters or line separators, because such texts are logged. */
    public static void requireReadable(String text) {
        if (!text.codePoints().allMatch(c -> c >= ' ' && !Character.isISOControl(c) && c != 0x2028 && c != 0x2029)) {
            throw new AssertionError("unreadable in a log: " + text);
        }
    }

    /** Delivers bytes from the remote side in two chunks, split at {@code cut}. */
    public void receive(byte[] bytes, int cut) {
        int first = Math.min(cut, bytes.length);
        channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, first));
        if (channel.isOpen()) {
            channel.writeInbound(Unpooled.copiedBuffer(bytes, first, bytes.length - first));
        }
        settle();
    }

    /** Runs the pending tasks, and fails on an unexpected exception or close. */
    public void settle() {
        channel.runPendingTasks();
        channel.checkException();
        if (failure != null) {
            throw new AssertionError("an unexpected exception", failure);
        }
        boolean mayClose = refused || malformed;
        if (!channel.isOpen() && !mayClose) {
            throw new AssertionError("closed without a reason");
        }
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Allows the node to close the channel because of a frame that parses but has invalid contents. */
    public void allowClose() {
        malformed = true;
    }

    /** The frames sent since the last call, each with its header. */
    public List<byte[]> sent() {
        List<byte[]> frames = new ArrayList<>();
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            byte[] bytes = new byte[frame.readableBytes()];
            frame.readBytes(bytes);
            frame.release();
            frames.add(bytes);
        }
        return frames;
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }

    /** Records a failed check for {@link #settle}, because Netty catches whatever a handler throws. */
    private void watchFor(Runnable check) {
        try {
            check.run();
        } catch (AssertionError e) {
            failure = e;
        }
    }

    private final class Watch extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Refused refusal) {
                refused = true;
                watchFor(() -> requireReadable(refusal.reason()));
            }
            ctx.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof IOException) {
                return; // A response was written after the connection had closed.
            }
            malformed = true;
            if (cause instanceof FrameException || cause instanceof MalformedFrameException) {
                watchFor(() -> requireReadable(cause.getMessage()));
            } else {
                failure = cause;
            }
            ctx.fireExceptionCaught(cause);
        }
    }
}
