package io.tenure.transport.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.tenure.protocol.proto.PeerFrame;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Compresses the large frames of one main connection on a worker thread. Later frames wait for them, so the order
 * stays. A write completes when its last block is written, so the link's queue limit also covers what waits here.
 * Confined to the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure reaches the writer's promise or closes the connection.
final class FrameCompressor extends ChannelOutboundHandlerAdapter {
    private static final int UNCOMPRESSED_BYTES_MAX = 4 << 10;

    private record Write(CompletableFuture<List<PeerFrame>> frames, ChannelPromise promise) {}

    private final Executor worker;
    private final BooleanSupplier isWanted;
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();

    /** {@code isWanted} is asked for each large frame, because a member's region can change. */
    FrameCompressor(Executor worker, BooleanSupplier isWanted) {
        this.worker = worker;
        this.isWanted = isWanted;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        PeerFrame frame = (PeerFrame) message;
        if (CompressedFrames.carriesData(frame)
                && frame.getSerializedSize() > UNCOMPRESSED_BYTES_MAX
                && isWanted.getAsBoolean()) {
            CompletableFuture<List<PeerFrame>> blocks =
                    CompletableFuture.supplyAsync(() -> CompressedFrames.compress(frame), worker);
            waiting.add(new Write(blocks, promise));
            blocks.whenCompleteAsync((result, failure) -> writeFinished(ctx), ctx.executor());
        } else if (waiting.isEmpty()) {
            ctx.write(frame, promise);
        } else {
            waiting.add(new Write(CompletableFuture.completedFuture(List.of(frame)), promise));
        }
    }

    private void writeFinished(ChannelHandlerContext ctx) {
        while (!waiting.isEmpty() && waiting.peek().frames.isDone()) {
            Write write = waiting.poll();
            try {
                List<PeerFrame> frames = write.frames.join();
                for (int i = 0; i < frames.size(); i++) {
                    ctx.write(frames.get(i), i == frames.size() - 1 ? write.promise : ctx.newPromise());
                }
            } catch (CompletionException e) {
                write.promise.tryFailure(e.getCause());
                ctx.pipeline().fireExceptionCaught(e.getCause());
            }
        }
        ctx.flush();
    }
}
