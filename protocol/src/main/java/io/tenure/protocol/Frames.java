package io.tenure.protocol;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The frame: four bytes of length, big-endian, then one protobuf message of that length. */
public final class Frames {
    /** Bytes before the message. */
    public static final int HEADER_BYTES = 4;

    /**
     * Messages up to this size are copied through a thread-local array, which costs a copy and saves several objects.
     */
    static final int SCRATCH_BYTES = 16 << 10;

    /**
     * A larger message is parsed into an array for each field. One array for all would need several adjacent regions of
     * the heap, which may be lacking long before the heap is full.
     */
    private static final int ONE_ARRAY_BYTES_MAX = (2 << 20) - 16;

    private static final FastThreadLocal<byte[]> SCRATCH = new FastThreadLocal<>() {
        @Override
        protected byte[] initialValue() {
            return new byte[SCRATCH_BYTES];
        }
    };

    private static final FastThreadLocal<SetFrame> WRITES = new FastThreadLocal<>() {
        @Override
        protected SetFrame initialValue() {
            return new SetFrame();
        }
    };

    private Frames() {}

    /** Bytes that {@code message} takes on the wire. */
    public static int sizeBytes(MessageLite message) {
        return HEADER_BYTES + message.getSerializedSize();
    }

    /** The message as one frame, in a buffer that the caller releases. */
    public static ByteBuf encode(MessageLite message, ByteBufAllocator allocator) {
        int size = sizeBytes(message);
        if (size > LargeFrames.BYTES_MIN) {
            return LargeFrames.encode(message, allocator);
        }
        ByteBuf frame = allocator.ioBuffer(size, size);
        try {
            append(message, frame);
            return frame;
        } catch (RuntimeException e) {
            frame.release();
            throw e;
        }
    }

    /** Writes the message as one frame to the end of {@code buffer}, which grows if need be. */
    static void append(MessageLite message, ByteBuf buffer) {
        int size = message.getSerializedSize();
        buffer.ensureWritable(HEADER_BYTES + size);
        buffer.writeInt(size);
        int at = buffer.writerIndex();
        byte[] scratch = size <= SCRATCH_BYTES ? SCRATCH.get() : null;
        try {
            CodedOutputStream output = scratch == null
                    ? CodedOutputStream.newInstance(buffer.internalNioBuffer(at, size))
                    : CodedOutputStream.newInstance(scratch, 0, size);
            message.writeTo(output);
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("a message does not fit its own size", e);
        }
        if (scratch != null) {
            buffer.writeBytes(scratch, 0, size);
        } else {
            buffer.writerIndex(at + size);
        }
    }

    /**
     * Takes one message out of {@code buffer} if a whole frame is there.
     *
     * @param bytesMax largest message allowed, checked before anything is allocated for it
     * @return the message, or null if more bytes are needed
     * @throws FrameException if the length is not allowed or the bytes are no such message
     */
    public static <M extends MessageLite> M decode(ByteBuf buffer, Parser<M> parser, int bytesMax) {
        int size = wholeSize(buffer, bytesMax);
        if (size < 0) {
            return null;
        }
        buffer.skipBytes(HEADER_BYTES);
        return parse(input(buffer, size), parser);
    }

    /** Parses a whole message, whose byte strings then refer to {@code own}. */
    static <M extends MessageLite> M parse(byte[] own, Parser<M> parser) {
        return parse(aliasing(own), parser);
    }

    private static <M extends MessageLite> M parse(CodedInputStream input, Parser<M> parser) {
        try {
            M message = parser.parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new FrameException("a frame that is not the expected message: " + e.getMessage(), e);
        }
    }

    /**
     * Takes a whole frame of plain writes out of {@code buffer}. If something else comes next, it takes nothing and
     * returns null.
     */
    static SetFrame decodeSet(ByteBuf buffer, int bytesMax) {
        int size = wholeSize(buffer, bytesMax);
        int start = buffer.readerIndex() + HEADER_BYTES;
        SetFrame set = size >= 0 && SetFrame.begins(buffer, start, size) ? WRITES.get() : null;
        if (set == null || !set.read(buffer, start, size)) {
            return null;
        }
        buffer.skipBytes(HEADER_BYTES + size);
        return set;
    }

    /** Returns the size of the next message, or -1 if its frame is incomplete. */
    static int wholeSize(ByteBuf buffer, int bytesMax) {
        if (buffer.readableBytes() < HEADER_BYTES) {
            return -1;
        }
        long size = buffer.getUnsignedInt(buffer.readerIndex());
        if (size > bytesMax) {
            OtherProtocol other = OtherProtocol.of(buffer);
            throw other == null
                    ? new FrameException("a frame of " + size + " bytes; at most " + bytesMax + " are allowed")
                    : new FrameException(other);
        }
        return buffer.readableBytes() < HEADER_BYTES + size ? -1 : (int) size;
    }

    /** Copies a large message into its own array, which the parsed fields then share. */
    private static CodedInputStream input(ByteBuf buffer, int size) {
        if (size <= SCRATCH_BYTES) {
            byte[] scratch = SCRATCH.get();
            buffer.readBytes(scratch, 0, size);
            return CodedInputStream.newInstance(scratch, 0, size);
        }
        if (size > ONE_ARRAY_BYTES_MAX) {
            return CodedInputStream.newInstance(new ByteBufInputStream(buffer.readSlice(size)), SCRATCH_BYTES);
        }
        byte[] own = new byte[size];
        buffer.readBytes(own);
        return aliasing(own);
    }

    private static CodedInputStream aliasing(byte[] own) {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(own).newCodedInput();
        input.enableAliasing(true);
        return input;
    }
}
