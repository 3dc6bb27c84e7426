package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/**
 * Batches a channel's outgoing frames in one buffer, so that many small messages cost one write. The buffer is written
 * at {@link #flush}, or earlier if it is full. Event loop only.
 */
public final class FrameGroup {
    /** At this size, the buffer is written to the channel without a flush. */
    private static final int BYTES_MAX = 64 << 10;

    private static final int BYTES_MIN = 256;

    /** A message of at least this size gets its own buffer. */
    private static final int LARGE_BYTES = 16 << 10;

    private final Channel channel;
    private ByteBuf gathered;
    private boolean dirty;
    private boolean closed;
    /** The initial size of the next buffer, which is what the previous buffer needed. */
    private int expectedBytes = BYTES_MIN;

    /** Makes an empty group for a channel that is open. */
    public FrameGroup(Channel channel) {
        this.channel = channel;
    }

    /**
     * Adds a message unless the channel is closed. A failure is reported through the channel's pipeline, not thrown.
     */
    public void add(MessageLite message) {
        if (closed) {
            return;
        }
        try {
            int bytes = Frames.sizeBytes(message);
            if (bytes >= LARGE_BYTES) {
                write();
                gathered = Frames.encode(message, channel.alloc());
                dirty = true;
                write();
                return;
            }
            Frames.append(message, buffer(bytes));
            added();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Adds one {@code ClientReply} for {@code count} successful SETs with consecutive IDs and indexes. */
    public void addWritten(long requestId, int nodeId, long term, int leaderId, long index, int count) {
        if (closed) {
            return;
        }
        try {
            WrittenFrame.append(buffer(0), requestId, nodeId, term, leaderId, index, count);
            added();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Adds the response to a successful transaction whose only step was a SET without a TTL. */
    public void addJudgedSet(long requestId, int nodeId, long term, int leaderId, long index, long timeMillis) {
        if (closed) {
            return;
        }
        try {
            WrittenFrame.appendJudgedSet(buffer(0), requestId, nodeId, term, leaderId, index, timeMillis);
            added();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** Stops all sending, because the buffer may end in a partial frame. */
    private void fail(Throwable failure) {
        close();
        channel.pipeline().fireExceptionCaught(failure);
    }

    private ByteBuf buffer(int bytes) {
        if (gathered == null) {
            gathered = channel.alloc().ioBuffer(Math.max(expectedBytes, bytes));
        }
        return gathered;
    }

    private void added() {
        dirty = true;
        if (gathered.readableBytes() >= BYTES_MAX) {
            write();
        }
    }

    /** Sends what was added. */
    public void flush() {
        if (dirty) {
            dirty = false;
            write();
            channel.flush();
        }
    }

    /** Drops what was added and not sent, and what is added from now on: the channel is closed. */
    public void close() {
        closed = true;
        dirty = false;
        if (gathered != null) {
            gathered.release();
            gathered = null;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Failures are reported through the pipeline.
    private void write() {
        if (gathered != null) {
            ByteBuf frames = gathered;
            gathered = null;
            expectedBytes = Math.max(BYTES_MIN, Math.min(frames.readableBytes(), BYTES_MAX));
            channel.write(frames, channel.voidPromise());
        }
    }
}
