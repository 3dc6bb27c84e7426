package io.tenure.bench.harness.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * One direction of one connection. It delays the bytes and the final close, and delivers them in order. Event loop
 * only.
 */
final class Pipe {
    /** Bytes in flight. If {@code bytes} is null, it stands for the close of the connection. */
    private record Chunk(ByteBuf bytes, long arrivalNanos) {}

    private final RelayLink link;
    private final Channel source;
    /** When the emulated TCP handshake ends. No bytes leave earlier. */
    private final long openAtNanos;

    private Channel sink;
    private final ArrayDeque<Chunk> inFlight = new ArrayDeque<>();
    private long inFlightBytes;
    private long lastArrivalNanos;
    private boolean waking;
    private boolean ended;
    private boolean discarding;

    Pipe(RelayLink link, Channel source, long openAtNanos) {
        this.link = link;
        this.source = source;
        this.openAtNanos = openAtNanos;
        link.add(this);
        conditionsChanged();
    }

    /** Sets the sink, once it is connected. */
    void setSink(Channel channel) {
        sink = channel;
        deliver();
    }

    /** Queues bytes from the source, and takes ownership of the buffer. */
    void take(ByteBuf bytes) {
        if (discarding) {
            bytes.release();
            return;
        }
        inFlightBytes += bytes.readableBytes();
        send(bytes, bytes.readableBytes(), openAtNanos);
    }

    /** Forwards the close of the source, with an extra delay of {@code laterNanos}. */
    void end(long laterNanos) {
        if (!ended && !discarding) {
            ended = true;
            send(null, 0, System.nanoTime() + laterNanos);
        }
    }

    /** Drops all queued and future bytes, because the sink is closed. */
    void discard() {
        discarding = true;
        link.remove(this);
        for (Chunk chunk : inFlight) {
            if (chunk.bytes != null) {
                chunk.bytes.release();
            }
        }
        inFlight.clear();
    }

    /** Reacts to a change of the link's conditions or of the sink's writability. */
    void conditionsChanged() {
        updateAutoRead();
        deliver();
    }

    private void send(ByteBuf bytes, int size, long earliestNanos) {
        long arrivalNanos = link.arrivalNanos(size, System.nanoTime(), earliestNanos);
        lastArrivalNanos = inFlight.isEmpty() ? arrivalNanos : Math.max(lastArrivalNanos, arrivalNanos);
        inFlight.add(new Chunk(bytes, lastArrivalNanos));
        updateAutoRead();
        deliver();
    }

    /** Stops reading from the source while the link is cut or the queue is full. */
    private void updateAutoRead() {
        source.config().setAutoRead(!link.isHeld() && inFlightBytes < link.queueBytesMax());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel.
    private void deliver() {
        if (sink == null || link.isHeld() || discarding) {
            return;
        }
        boolean wrote = false;
        long now = System.nanoTime();
        while (!inFlight.isEmpty() && inFlight.peek().arrivalNanos - now <= 0 && sink.isWritable()) {
            Chunk chunk = inFlight.poll();
            if (chunk.bytes == null) {
                Channel ending = sink;
                ending.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                return;
            }
            inFlightBytes -= chunk.bytes.readableBytes();
            sink.write(chunk.bytes, sink.voidPromise());
            wrote = true;
        }
        if (wrote) {
            sink.flush();
            updateAutoRead();
        }
        wakeAtNext();
    }

    private void wakeAtNext() {
        if (inFlight.isEmpty() || waking || !sink.isWritable()) {
            return;
        }
        waking = true;
        long waitNanos = inFlight.peek().arrivalNanos - System.nanoTime();
        var _ = sink.eventLoop()
                .schedule(
                        () -> {
                            waking = false;
                            deliver();
                        },
                        waitNanos,
                        TimeUnit.NANOSECONDS);
    }
}
