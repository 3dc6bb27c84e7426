package io.tenure.api.etcd;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the first output of a gRPC connection to a node that is unfit. A balancer does not choose a connection
 * before it has the server's settings, so it repeats a refused call elsewhere, although it has reconnected at once. A
 * client with only this endpoint waits, and can still ask for the node's status, which a closed port would prevent.
 */
final class LateGreeting extends ChannelOutboundHandlerAdapter {
    /** Well below the 2 s after which etcdctl gives up a connection. */
    static final int DELAY_MILLIS = 500;

    private Future<?> timer;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        Runnable release = () -> {
            ctx.pipeline().remove(this);
            ctx.flush();
        };
        timer = ctx.executor().schedule(release, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        timer.cancel(false);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        // The timer flushes.
    }
}
