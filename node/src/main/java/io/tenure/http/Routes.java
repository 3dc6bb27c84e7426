package io.tenure.http;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Which path is answered by what. */
final class Routes {
    private static final String KEY = "/keys/";
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final String PATHS = "/metrics /livez /readyz /leader /status /keys /keys/KEY /watch";

    private final Observed observed;
    private final EventLoop loop;
    private final boolean isOnLoopback;
    private final Health health;

    Routes(Observed observed, EventLoop loop, boolean isOnLoopback) {
        this.observed = observed;
        this.loop = loop;
        this.isOnLoopback = isOnLoopback;
        health = new Health(observed, loop);
    }

    /** Completes with null if the answer is a stream. May throw or end with an {@link HttpException}. */
    CompletableFuture<Response> answer(Request request, Channel channel) {
        String path = request.path();
        if (path.startsWith(KEY)) {
            return key(request, Request.bytes(path.substring(KEY.length())));
        }
        if (!path.equals("/") && !List.of(PATHS.split(" ", -1)).contains(path)) {
            throw new HttpException(Response.error(HttpResponseStatus.NOT_FOUND, "no such path; there are: " + PATHS));
        }
        // HAProxy checks by OPTIONS unless it is told otherwise.
        allow(request, path.equals("/watch") ? "GET" : "GET, HEAD, OPTIONS");
        return switch (path) {
            case "/metrics" -> CompletableFuture.completedFuture(metrics());
            case "/livez" -> health.live(request);
            case "/readyz" -> health.ready(request);
            case "/leader" -> health.leader();
            case "/status" -> serving().status().thenApplyAsync(Routes::status, loop);
            case "/keys" -> Keys.scan(servingKeys(request), request, loop);
            case "/watch" -> EventStream.open(observed, servingKeys(request), request, channel);
            default ->
                CompletableFuture.completedFuture(Response.text(HttpResponseStatus.OK, "Tenure: " + PATHS + "\n"));
        };
    }

    private CompletableFuture<Response> key(Request request, ByteString key) {
        allow(request, "GET, HEAD, PUT, DELETE");
        Serving node = servingKeys(request);
        if (request.method().equals(HttpMethod.PUT)) {
            return Keys.put(node, request, key, loop);
        }
        return request.method().equals(HttpMethod.DELETE)
                ? Keys.delete(node, request, key, loop)
                : Keys.get(node, request, key, loop);
    }

    private static void allow(Request request, String methods) {
        if (!List.of(methods.split(", ", -1)).contains(request.method().name())) {
            throw new HttpException(Response.error(HttpResponseStatus.METHOD_NOT_ALLOWED, "allowed here: " + methods)
                    .with("allow", methods));
        }
    }

    private Serving serving() {
        return observed.serving()
                .orElseThrow(() -> new HttpException(
                        Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE, "not done: " + health.notServing())));
    }

    /** A web page whose own name is made to resolve to 127.0.0.1 could else read and write through its reader's browser. */
    private Serving servingKeys(Request request) {
        String host = request.headers().get(HttpHeaderNames.HOST, "localhost").replaceFirst(":[0-9]*$", "");
        boolean isLocal = host.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
        if (isOnLoopback && !isLocal) {
            throw new HttpException(Response.error(
                    HttpResponseStatus.FORBIDDEN,
                    "on loopback, keys are served only if the header Host is localhost or an IP address"));
        }
        return serving();
    }

    private Response metrics() {
        return new Response(HttpResponseStatus.OK, METRICS_TYPE, ByteString.copyFromUtf8(observed.metrics()), Map.of());
    }

    private static Response status(NodeStatus status) {
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeStringField("cluster", status.getClusterId());
            json.writeNumberField("node", status.getNodeId());
            json.writeStringField("role", status.getRole());
            json.writeNumberField("term", status.getTerm());
            json.writeNumberField("leader", status.getLeaderId());
            json.writeNumberField("leaseLeftMillis", status.getLeaseLeftMillis());
            json.writeNumberField("lastIndex", status.getLastIndex());
            json.writeNumberField("commitIndex", status.getCommitIndex());
            json.writeNumberField("appliedIndex", status.getAppliedIndex());
            json.writeStringField("trouble", status.getTrouble());
            json.writeObjectFieldStart("numbers");
            for (Map.Entry<String, Long> number : NamedNumbers.of(status).entrySet()) {
                json.writeNumberField(number.getKey(), number.getValue());
            }
            json.writeEndObject();
            json.writeArrayFieldStart("members");
            for (Member member : status.getMembersList()) {
                json.writeStartObject();
                json.writeNumberField("node", member.getNodeId());
                json.writeStringField("address", member.getClientAddress());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
