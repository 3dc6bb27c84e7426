package io.tenure.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpExpectationFailedEvent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.net.ClientMemory;
import io.tenure.net.SparseLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of one connection, one after the other; the next is begun when the last answer has left. */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnection.class);

    /** Beyond the time-out of any request: the network thread hangs. */
    private static final int ANSWER_MILLIS_MAX = 2 * Keys.TIMEOUT_MILLIS;

    private record Waiting(int bodyBytes, Supplier<CompletableFuture<Response>> answer) {}

    private final Routes routes;
    private final ClientMemory.Account memory;
    private final SparseLog sparseLog;
    private final int bodyBytesMax;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private ChannelHandlerContext context;
    private boolean isAnswering;

    /** Of the body that is being read. */
    private long partBytes;

    /** Of the bodies of requests that are not answered; the aggregator reads on to the end of a body, paused or not. */
    private long waitingBytes;

    HttpConnection(Routes routes, ClientMemory.Account memory, SparseLog sparseLog, int bodyBytesMax) {
        this.routes = routes;
        this.memory = memory;
        this.sparseLog = sparseLog;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Goes before this handler: makes requests whole, and has one that is too large refused in its turn. */
    HttpObjectAggregator aggregator() {
        return new HttpObjectAggregator(bodyBytesMax) {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
                int bytes = message instanceof HttpContent part ? part.content().readableBytes() : 0;
                partBytes = Math.min(bodyBytesMax, partBytes + bytes);
                count();
                super.channelRead(ctx, message);
            }

            @Override
            protected Object newContinueResponse(HttpMessage start, int bytesMax, ChannelPipeline pipeline) {
                boolean isRefused =
                        HttpUtil.is100ContinueExpected(start) && HttpUtil.getContentLength(start, -1L) > bytesMax;
                if (!isRefused) {
                    return super.newContinueResponse(start, bytesMax, pipeline);
                }
                pipeline.fireUserEventTriggered(HttpExpectationFailedEvent.INSTANCE);
                return tooLarge().toNetty();
            }

            @Override
            protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
                // The rest is passed over: who still sends would not hear this if the connection were closed.
                enqueue(0, () -> CompletableFuture.completedFuture(tooLarge()));
            }
        };
    }

    private Response tooLarge() {
        return Response.error(
                HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                "a value of more than " + bodyBytesMax + " bytes (limits.valueBytesMax)");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.clear();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest message) {
        try {
            Request request = Request.of(message);
            enqueue(request.body().size(), () -> routes.answer(request, ctx.channel()));
        } catch (HttpException e) {
            enqueue(0, () -> CompletableFuture.completedFuture(e.response().with("connection", "close")));
        }
    }

    private void enqueue(int bodyBytes, Supplier<CompletableFuture<Response>> answer) {
        waiting.add(new Waiting(bodyBytes, answer));
        waitingBytes += bodyBytes;
        partBytes = 0;
        if (isAnswering) {
            context.channel().config().setAutoRead(false);
        } else {
            answerNext();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Whatever is thrown is answered.
    private void answerNext() {
        isAnswering = !waiting.isEmpty();
        if (!isAnswering) {
            context.channel().config().setAutoRead(true);
            return;
        }
        Waiting next = waiting.poll();
        CompletableFuture<Response> answer =
                CompletableFuture.completedFuture(next.answer()).thenCompose(Supplier::get);
        ScheduledFuture<?> limit = context.executor()
                .schedule(
                        () -> answer.complete(Response.error(
                                HttpResponseStatus.GATEWAY_TIMEOUT,
                                "outcome unknown: the node's network thread does not answer")),
                        ANSWER_MILLIS_MAX,
                        TimeUnit.MILLISECONDS);
        answer.exceptionally(HttpConnection::asResponse)
                .thenAcceptAsync(
                        response -> {
                            limit.cancel(false);
                            waitingBytes -= next.bodyBytes();
                            send(response);
                        },
                        context.executor());
    }

    private static Response asResponse(Throwable thrown) {
        if (thrown.getCause() instanceof HttpException refused) {
            return refused.response();
        }
        LOGGER.error("internal error in an HTTP request", thrown);
        return Response.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error; see the node's log");
    }

    private void send(Response response) {
        if (response != null) {
            context.writeAndFlush(response.toNetty())
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                    .addListener(sent -> answerNext());
            count();
        }
    }

    private void count() {
        memory.hold(partBytes + waitingBytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof CodecException) {
            LOGGER.debug("an HTTP connection from {} broke: {}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            sparseLog.warn("closed an HTTP connection from {}", ctx.channel().remoteAddress(), cause);
        }
        close();
    }

    private void close() {
        context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
