package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Decodes frames one at a time, so that a handler can change the parser or pause decoding between two messages. After
 * an invalid frame it discards all input, because the connection is about to be closed. Event loop only.
 */
public final class FrameDecoder extends ByteToMessageDecoder {
    private Parser<? extends MessageLite> parser;
    private int bytesMax;
    private boolean readsWrites;

    /** Null unless somebody wants to know of GETs before they come out. */
    private GetsAhead gets;
    /** Frames at the front that were announced. */
    private int announced;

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
     * From now on SETs and compare-and-sets of text come out as a {@link SetFrame}, which the next frame overwrites. The other messages are
     * {@code ClientRequest}s.
     */
    public void readWrites() {
        readsWrites = true;
    }

    /** From now on the listener hears of short GETs that wait, before the first of them comes out. */
    public void announceGets(GetsAhead.Listener listener) {
        gets = new GetsAhead(listener);
    }

    /** The size of the buffer for bytes that make no whole frame yet, or are held back. */
    public int bufferBytes() {
        return internalBuffer().capacity();
    }

    /** Returns how many bytes have arrived that were not decoded yet. */
    public int pendingBytes() {
        return actualReadableBytes();
    }

    /** Nothing more comes out until {@link #resume}, of what was read already either. */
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
            SetFrame set = readsWrites ? Frames.decodeSet(in, bytesMax) : null;
            if (set == null && gets != null) {
                announced = Math.max(0, (announced == 0 ? gets.announce(in) : announced) - 1);
            }
            Object message = set != null ? set : Frames.decode(in, parser, bytesMax);
            if (message != null) {
                out.add(message);
            }
        } catch (FrameException e) {
            failed = true;
            in.skipBytes(in.readableBytes());
            throw e;
        }
    }
}
