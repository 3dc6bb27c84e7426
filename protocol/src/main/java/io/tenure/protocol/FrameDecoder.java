package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decodes frames one at a time, so that a handler can change the parser or pause decoding between two messages. After
 * an invalid frame it discards all input, because the connection is about to be closed. Event loop only.
 */
public final class FrameDecoder extends ByteToMessageDecoder {
    private Parser<? extends MessageLite> parser;
    private int bytesMax;
    private boolean readsWrites;
    private boolean allocatesAhead;

    /** The array that collects a partly received message, or null. */
    private byte[] partial;

    private int partialBytes;

    /** Finds the keys of buffered GETs for prefetching; null if that is off. */
    private GetsAhead gets;
    /** The number of buffered GETs that were already reported for prefetching. */
    private int announced;

    /** Sees each whole frame before protobuf parses it; null if that is off. */
    private Consumer<ByteBuf> inspector;

    private int inspectedBytesMin;
    private boolean paused;
    private boolean failed;
    private ChannelHandlerContext context;

    /**
     * Starts with messages of one kind.
     *
     * @param bytesMax largest message allowed
     */
    public FrameDecoder(Parser<? extends MessageLite> parser, int bytesMax) {
        setCumulator(LargeFrames::cumulate);
        expect(parser, bytesMax);
    }

    /** Reads the next frame, and those after it, as another kind of message. */
    public void expect(Parser<? extends MessageLite> nextParser, int nextBytesMax) {
        this.parser = nextParser;
        this.bytesMax = nextBytesMax;
    }

    /**
     * From now on SETs and compare-and-sets of text are decoded as a {@link SetFrame}, which the next frame overwrites.
     * The other messages are {@code ClientRequest}s.
     */
    public void readWrites() {
        readsWrites = true;
    }

    /**
     * From now on, a long message is collected in its final array, which saves copying it from buffer to buffer. Four
     * bytes can then allocate 1.5 MiB, so use it only for trusted senders.
     */
    public void allocateAhead() {
        allocatesAhead = true;
    }

    /** Makes the decoder report the keys of buffered short GETs to the listener before it decodes them. */
    public void announceGets(GetsAhead.Listener listener) {
        gets = new GetsAhead(listener);
    }

    /**
     * Shows each message of at least {@code bytesMin} to the inspector before protobuf parses it, unless the decoder
     * allocates ahead. The inspector must not keep the bytes, and may throw a {@link FrameException}.
     */
    public void inspectWith(int bytesMin, Consumer<ByteBuf> frames) {
        inspectedBytesMin = bytesMin;
        inspector = frames;
    }

    /** Returns the size of the buffers for incomplete frames, and for input that waits while decoding is paused. */
    public int bufferBytes() {
        return internalBuffer().capacity() + (partial == null ? 0 : partial.length);
    }

    /** Returns how many bytes have arrived that were not decoded yet. */
    public int pendingBytes() {
        return actualReadableBytes() + (partial == null ? 0 : Frames.HEADER_BYTES + partialBytes);
    }

    /** Stops delivering messages, including buffered ones, until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    /** Resumes decoding, and delivers the buffered frames at once. Do not call it while handling a message. */
    public void resume() {
        if (paused) {
            paused = false;
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
            } catch (Exception e) {
                context.fireExceptionCaught(e);
            }
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /** Keeps Netty from requesting more input while decoding is paused. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (paused) {
            ctx.fireChannelReadComplete();
        } else {
            super.channelReadComplete(ctx);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (paused) {
            return;
        }
        if (failed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            if (partial != null) {
                continuePartial(in, out);
                return;
            }
            SetFrame set = readsWrites ? Frames.decodeSet(in, bytesMax) : null;
            if (set == null && gets != null) {
                announced = Math.max(0, (announced == 0 ? gets.announce(in) : announced) - 1);
            }
            int size = set == null && inspector != null ? Frames.wholeSize(in, bytesMax) : -1;
            if (size >= 0 && size >= inspectedBytesMin) {
                inspector.accept(in.slice(in.readerIndex() + Frames.HEADER_BYTES, size));
            }
            Object message = set != null ? set : Frames.decode(in, parser, bytesMax);
            if (message != null) {
                out.add(message);
            } else if (allocatesAhead && in.readableBytes() >= Frames.HEADER_BYTES) {
                beginPartial(in);
            }
        } catch (FrameException e) {
            failed = true;
            in.skipBytes(in.readableBytes());
            throw e;
        }
    }

    /**
     * Allocates the array for a large, partly received message. The length has been checked against {@link #bytesMax}
     * already.
     */
    private void beginPartial(ByteBuf in) {
        int size = in.getInt(in.readerIndex());
        if (size > Frames.SCRATCH_BYTES && size <= LargeFrames.BYTES_MIN) {
            in.skipBytes(Frames.HEADER_BYTES);
            partial = new byte[size];
            partialBytes = 0;
        }
    }

    private void continuePartial(ByteBuf in, List<Object> out) {
        byte[] message = partial;
        int count = Math.min(in.readableBytes(), message.length - partialBytes);
        in.readBytes(message, partialBytes, count);
        partialBytes += count;
        if (partialBytes == message.length) {
            partial = null;
            out.add(Frames.parse(message, parser));
        }
    }
}
