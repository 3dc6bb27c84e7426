package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Keeps frames of several megabytes in many small buffers. Netty does not pool a buffer of that size, and fresh memory
 * from the operating system costs the event loop a page fault for every 4 KiB.
 */
final class LargeFrames {
    /** A frame of more bytes is large. Requests within the default limits are not. */
    static final int BYTES_MIN = 3 << 19;

    private static final int PIECE_BYTES = 128 << 10;

    /** A smaller read is copied, or its buffer would be mostly overhead. */
    private static final int KEPT_READ_BYTES_MIN = 4 << 10;

    private LargeFrames() {}

    /** The message as one frame, which the caller releases. */
    static ByteBuf encode(MessageLite message, ByteBufAllocator allocator) {
        Pieces pieces = new Pieces(allocator);
        try {
            pieces.last.writeInt(message.getSerializedSize());
            message.writeTo(pieces);
            return pieces.full.retain().addComponent(true, pieces.last.retain());
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        } finally {
            pieces.full.release();
            pieces.last.release();
        }
    }

    /**
     * A {@link ByteToMessageDecoder.Cumulator} that keeps the reads of a large frame as they are, rather than copying
     * them.
     */
    static ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf gathered, ByteBuf read) {
        boolean isLarge =
                gathered.readableBytes() >= Frames.HEADER_BYTES && gathered.getInt(gathered.readerIndex()) > BYTES_MIN;
        if (isLarge && read.readableBytes() >= KEPT_READ_BYTES_MIN) {
            return ByteToMessageDecoder.COMPOSITE_CUMULATOR.cumulate(allocator, gathered, read);
        }
        if (!isLarge && gathered instanceof CompositeByteBuf) {
            // Small frames are parsed faster from one buffer.
            ByteBuf plain = allocator
                    .buffer(gathered.readableBytes() + read.readableBytes())
                    .writeBytes(gathered);
            gathered.release();
            return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, plain, read);
        }
        return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, gathered, read);
    }

    private static final class Pieces extends OutputStream {
        private final ByteBufAllocator allocator;
        private final CompositeByteBuf full;
        private ByteBuf last;

        Pieces(ByteBufAllocator allocator) {
            this.allocator = allocator;
            full = allocator.compositeDirectBuffer(Integer.MAX_VALUE);
            last = allocator.ioBuffer(PIECE_BYTES, PIECE_BYTES);
        }

        @Override
        public void write(int unit) {
            write(new byte[] {(byte) unit}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; ) {
                if (!last.isWritable()) {
                    ByteBuf next = allocator.ioBuffer(PIECE_BYTES, PIECE_BYTES);
                    full.addComponent(true, last);
                    last = next;
                }
                int count = Math.min(length - done, last.writableBytes());
                last.writeBytes(bytes, offset + done, count);
                done += count;
            }
        }
    }
}
