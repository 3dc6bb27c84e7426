package io.tenure.transport;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.tls.Tokens;
import io.tenure.security.Caller;
import io.tenure.security.UserText;
import java.util.Objects;

/**
 * Counts the work of one connection for its current caller. It sees the bytes in the pipeline, and its port reports the
 * rest. Confined to the event loop.
 */
public final class ConnectionMeter extends ChannelDuplexHandler {
    private static final int KEY_CHARS_MAX = 100;

    private final PortLoad port;
    private Caller caller;
    /** The caller that holds the connection, or null. */
    private CallerCounts holder;
    /** The caller of the latest request, or null if requests are not counted. */
    private CallerCounts counts;
    /** These bytes count with the next request, because only that says who has sent them. */
    private long receivedBytes;

    private long nowNanos;
    private boolean isOpen;

    ConnectionMeter(PortLoad port) {
        this.port = port;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        isOpen = true;
        nowNanos = port.nowNanos();
        port.onOpened();
        ctx.channel().closeFuture().addListener(closed -> {
            isOpen = false;
            port.onClosed(holder);
        });
    }

    /** Counts the connection and its further work for this caller. */
    public void countFor(Caller next) {
        if (isOpen && !Objects.equals(next, caller)) {
            caller = next;
            holder = port.move(holder, CallerCounts.Key.of(next));
        }
        counts = holder;
    }

    /** Counts further work for a client whose requests the holder of this connection forwards. */
    public void relayFor(Caller client) {
        counts = port.move(null, CallerCounts.Key.of(client));
        port.leave(counts);
    }

    /** Stops counting for any caller, because another node has counted these requests. */
    public void countForNobody() {
        if (isOpen) {
            port.leave(holder);
        }
        holder = null;
        counts = null;
    }

    /** Counts requests, and returns whether to {@link #sample} one. A busy caller is sampled less and less often. */
    public boolean onRequests(int count) {
        if (counts == null) {
            return false;
        }
        CallerCounts.Period period = counts.at(nowNanos);
        period.requests += count;
        period.bytes += receivedBytes;
        receivedBytes = 0;
        return period.requests >= period.nextSampleAtRequests;
    }

    /** {@code key} is null if the operation has none. Such an operation says less, so it replaces none with a key. */
    public void sample(String operation, ByteString key) {
        CallerCounts.Period period = counts.at(nowNanos);
        period.nextSampleAtRequests = period.requests + 1 + period.requests / 4;
        if (key != null) {
            period.sample = operation + " \"" + textOf(key) + "\"";
            period.sampleHasKey = true;
        } else if (!period.sampleHasKey) {
            period.sample = operation;
        }
    }

    /** Returns the start of a key. It is percent-encoded unless it is printable text. */
    private static String textOf(ByteString key) {
        // Redact before the final cut, which could leave too little of a token to recognize it.
        ByteString start = key.substring(0, Math.min(key.size(), 5 * KEY_CHARS_MAX));
        String text = Tokens.redact(start.toStringUtf8());
        String line = OneLine.of(text, KEY_CHARS_MAX);
        if (!text.startsWith(line) || line.indexOf('\ufffd') >= 0) {
            text = Tokens.redact(UserText.escape(start));
            line = OneLine.of(text, KEY_CHARS_MAX);
        }
        return line.length() < text.length() ? line + "..." : line;
    }

    public void onRefusal() {
        if (counts != null) {
            counts.at(port.nowNanos()).refusals++;
        }
    }

    /** Counts bytes that were sent to the caller, or that the node has read for it. */
    public void onBytes(long bytes) {
        if (counts != null) {
            nowNanos = port.nowNanos();
            counts.at(nowNanos).bytes += bytes;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        nowNanos = port.nowNanos();
        receivedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ctx.fireChannelRead(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The ignored future is the caller's promise.
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        onBytes(message instanceof ByteBuf bytes ? bytes.readableBytes() : 0);
        ctx.write(message, promise);
    }
}
