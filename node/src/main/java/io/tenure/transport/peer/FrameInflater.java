package io.tenure.transport.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.PeerFrame;
import java.util.concurrent.TimeUnit;

/**
 * Turns the compressed blocks of one connection back into frames. A few bytes can inflate to megabytes, so it pauses
 * the connection after a limited amount, and lets the event loop do other work. Confined to the event loop.
 */
final class FrameInflater extends SimpleChannelInboundHandler<PeerFrame> {
    private static final int BLOCKS_PER_TURN_MAX = (1 << 20) / CompressedFrames.BLOCK_BYTES;

    private final FrameDecoder decoder;
    private final CompressedFrames frames = new CompressedFrames(Limits.PEER_FRAME_BYTES_MAX);
    private int blocksSincePause;

    FrameInflater(FrameDecoder decoder) {
        this.decoder = decoder;
    }

    /** Returns how much has arrived of the frame that is not complete yet. */
    long pendingBytes() {
        return (long) decoder.pendingBytes() + frames.pendingBytes();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, PeerFrame frame) {
        try {
            PeerFrame whole = frames.next(frame);
            if (whole != null) {
                ctx.fireChannelRead(whole);
            }
        } catch (MalformedFrameException e) {
            decoder.pause();
            ctx.fireExceptionCaught(e);
            return;
        }
        if (frame.hasCompressedBlock() && ++blocksSincePause == BLOCKS_PER_TURN_MAX) {
            pause(ctx);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The decoder passes its failures to the pipeline.
    private void pause(ChannelHandlerContext ctx) {
        blocksSincePause = 0;
        decoder.pause();
        ctx.channel().config().setAutoRead(false);
        ctx.executor().schedule(() -> resume(ctx), 1, TimeUnit.MILLISECONDS);
    }

    private void resume(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive()) {
            ctx.channel().config().setAutoRead(true);
            decoder.resume();
        }
    }
}
