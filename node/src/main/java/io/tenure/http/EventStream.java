package io.tenure.http;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.tenure.client.logic.PositionToken;
import io.tenure.client.logic.Result;
import io.tenure.client.logic.WatchLogic;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * {@code /watch}: changes as server-sent events. The next ones are asked for when the last have left, so a slow reader holds one
 * event. The id of an event is the place after it; a browser sends it back when it connects again, at this node or another.
 */
final class EventStream {
    private final Observed observed;
    private final Channel channel;
    private final WatchLogic logic;

    private EventStream(Observed observed, Channel channel, KeySpan span, long index) {
        this.observed = observed;
        this.channel = channel;
        logic = new WatchLogic(span, index, false, Limits.KEYS_A_REQUEST_MAX, Limits.WATCH_WAIT_MILLIS_MAX);
    }

    /** Completes with null once the stream has begun; the connection is its own from then on. */
    static CompletableFuture<Response> open(Observed observed, Serving node, Request request, Channel channel) {
        request.allow("key", "prefix", "start", "end", "after", "list");
        KeySpan span = request.span();
        return firstIndex(node, request, span)
                .thenApplyAsync(
                        index -> {
                            new EventStream(observed, channel, span, index).begin(index);
                            return null;
                        },
                        channel.eventLoop());
    }

    private static CompletableFuture<Long> firstIndex(Serving node, Request request, KeySpan span) {
        boolean lists = request.flag("list");
        if (lists && request.text("after").isPresent()) {
            throw HttpException.badRequest("list begins with all keys, after with a position; give one of them");
        }
        Optional<String> token =
                Optional.ofNullable(request.headers().get("last-event-id")).or(() -> request.text("after"));
        if (token.isPresent() || lists) {
            try {
                return CompletableFuture.completedFuture(
                        token.map(Request::shown).map(PositionToken::parse).orElse(WatchLogic.UNLISTED));
            } catch (IllegalArgumentException e) {
                throw HttpException.badRequest(e.getMessage());
            }
        }
        ClientRequest count = ClientRequest.newBuilder()
                .setScan(ScanRequest.newBuilder().setSpan(span).setMode(ReadMode.FOLLOWER))
                .build();
        return node.forward(forwarder -> forwarder.readSpan(count, Keys.TIMEOUT_MILLIS))
                .thenApply(result -> HttpException.expect(Result.Spanned.class, result)
                        .reply()
                        .getIndex());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // If it fails, so does the event behind it.
    private void begin(long index) {
        DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        Response.describe(head.headers(), "text/event-stream");
        // Its end is that of the connection, which every version of HTTP understands; nginx is not to wait for it.
        head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE).set("x-accel-buffering", "no");
        channel.write(head);
        tell(new WatchLogic.Told(List.of(), false, false, index));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Whatever is thrown closes the connection.
    private void ask() {
        Optional<Serving> node = observed.serving();
        if (node.isEmpty() || !channel.isActive()) {
            channel.close();
            return;
        }
        ClientRequest request = logic.request();
        node.get()
                .forward(forwarder -> forwarder.readSpan(request, Keys.TIMEOUT_MILLIS))
                .thenAcceptAsync(this::onAnswer, channel.eventLoop())
                .exceptionally(thrown -> {
                    channel.pipeline().fireExceptionCaught(thrown);
                    return null;
                });
    }

    private void onAnswer(Result result) {
        if (result instanceof Result.Failed failed) {
            // Nothing is lost, and it goes on when it can.
            send(
                    "event: trouble\n",
                    json -> json.writeStringField("error", failed.reason()),
                    Limits.WATCH_WAIT_MILLIS_MAX);
            return;
        }
        WatchLogic.Told told = logic.onReply(((Result.Spanned) result).reply());
        if (told == null) {
            ask();
        } else {
            tell(told);
        }
    }

    private void tell(WatchLogic.Told told) {
        boolean isNews = !told.changes().isEmpty() || told.startsOver() || told.isResync();
        String position = PositionToken.of(told.index());
        send(
                "event: " + (isNews ? "changes" : "progress") + "\nid: " + position + "\n",
                json -> {
                    json.writeStringField("position", position);
                    if (isNews) {
                        json.writeBooleanField("startsOver", told.startsOver());
                        json.writeBooleanField("resync", told.isResync());
                        writeChanges(json, told.changes());
                    }
                },
                0);
    }

    private static void writeChanges(JsonGenerator json, List<KeyState> changes) throws IOException {
        json.writeArrayFieldStart("changes");
        for (KeyState change : changes) {
            json.writeStartObject();
            Json.writeKey(json, change.getKey(), change.getVersion(), true);
            if (!change.getVersion().hasValue()) {
                json.writeBooleanField("deleted", true);
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** JSON has no end of a line in it, so no value can end the event or begin a field. */
    @SuppressWarnings("FutureReturnValueIgnored") // The next question tells its failures itself.
    private void send(String fields, Json.Fields data, int pauseMillis) {
        ByteString event = ByteString.copyFromUtf8(fields + "data: ")
                .concat(Json.object(data))
                .concat(ByteString.copyFromUtf8("\n"));
        channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event.toByteArray())))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(sent -> channel.eventLoop().schedule(this::ask, pauseMillis, TimeUnit.MILLISECONDS));
    }
}
