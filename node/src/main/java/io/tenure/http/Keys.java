package io.tenure.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.client.logic.PositionToken;
import io.tenure.client.logic.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@code /keys}: one key read, written or deleted, or a page of many. All is linearizable, on any node. */
final class Keys {
    /** Long enough for a change of leader between regions. */
    static final int TIMEOUT_MILLIS = 5_000;

    private static final long LIMIT_DEFAULT = 250;

    /** A hundred years. */
    private static final long TTL_MILLIS_MAX = TimeUnit.DAYS.toMillis(36_525);

    private Keys() {}

    static CompletableFuture<Response> get(Serving node, Request request, ByteString key, Executor here) {
        request.allow("raw");
        boolean isRaw = request.flag("raw");
        return node.forward(forwarder -> forwarder.read(List.of(key), TIMEOUT_MILLIS))
                .thenApplyAsync(
                        result -> found(
                                request,
                                key,
                                HttpException.expect(Result.FoundMany.class, result)
                                        .versions()
                                        .get(0),
                                isRaw),
                        here);
    }

    private static Response found(Request request, ByteString key, KeyVersion version, boolean isRaw) {
        if (!version.hasValue()) {
            return absent(key);
        }
        long revision = Json.revision(version);
        if (Preconditions.wantsOther(request, revision)) {
            return notHeld(key, version);
        }
        if (Preconditions.isKnown(request, revision)) {
            return tagged(Response.text(HttpResponseStatus.NOT_MODIFIED, ""), revision);
        }
        return tagged(
                isRaw
                        ? new Response(HttpResponseStatus.OK, "application/octet-stream", version.getValue(), Map.of())
                        : Response.json(HttpResponseStatus.OK, json -> Json.writeKey(json, key, version, true)),
                revision);
    }

    static CompletableFuture<Response> put(Serving node, Request request, ByteString key, Executor here) {
        request.allow("ttlMillis");
        if (request.headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
            throw HttpException.badRequest(
                    "Content-Range is refused, as the part would replace the value; send all of it");
        }
        KeyStep.Builder step =
                KeyStep.newBuilder().setKind(StepKind.SET).setKey(key).setValue(request.body());
        request.number("ttlMillis", 1, TTL_MILLIS_MAX).ifPresent(step::setMillisFromNow);
        List<KeyCondition> conditions = Preconditions.of(request, key);
        if (conditions.isEmpty()
                && !step.hasMillisFromNow()
                && key.isValidUtf8()
                && request.body().isValidUtf8()) {
            return node.forward(forwarder -> forwarder.set(key, request.body(), TIMEOUT_MILLIS))
                    .thenApplyAsync(
                            result -> written(
                                    key,
                                    node.revisionOf(HttpException.expect(Result.Written.class, result)
                                            .index())),
                            here);
        }
        return transact(node, conditions, step, here, judged -> written(key, judged.index()));
    }

    static CompletableFuture<Response> delete(Serving node, Request request, ByteString key, Executor here) {
        request.allow();
        KeyStep.Builder step = KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(key);
        return transact(node, Preconditions.of(request, key), step, here, judged -> {
            if (!judged.reply().getChanged()) {
                return absent(key);
            }
            return Response.json(HttpResponseStatus.OK, json -> {
                Json.writeBytes(json, "key", key);
                json.writeBooleanField("deleted", true);
            });
        });
    }

    private static CompletableFuture<Response> transact(
            Serving node,
            List<KeyCondition> conditions,
            KeyStep.Builder step,
            Executor here,
            Function<Result.Judged, Response> ifHeld) {
        TransactionRequest transaction = TransactionRequest.newBuilder()
                .addAllConditions(conditions)
                .addSteps(step)
                .build();
        return node.forward(forwarder -> forwarder.transact(transaction, TIMEOUT_MILLIS))
                .thenApplyAsync(
                        result -> {
                            Result.Judged judged = HttpException.expect(Result.Judged.class, result);
                            TransactionReply reply = judged.reply();
                            return reply.getHeld()
                                    ? ifHeld.apply(judged)
                                    : notHeld(step.getKey(), reply.getForgotten() ? null : reply.getFailedKey());
                        },
                        here);
    }

    private static Response written(ByteString key, long revision) {
        KeyVersion version = KeyVersion.newBuilder().setRevision(revision).build();
        return tagged(Response.json(HttpResponseStatus.OK, json -> Json.writeKey(json, key, version, false)), revision);
    }

    private static Response absent(ByteString key) {
        return Response.json(HttpResponseStatus.NOT_FOUND, json -> {
            json.writeStringField("error", "no such key");
            Json.writeBytes(json, "key", key);
        });
    }

    /** With the key as it is, unless that is null: only the first answer to a request tells it. */
    private static Response notHeld(ByteString key, KeyVersion present) {
        return Response.json(HttpResponseStatus.PRECONDITION_FAILED, json -> {
            json.writeStringField("error", "the condition does not hold");
            if (present != null) {
                Json.writeKey(json, key, present, true);
            }
        });
    }

    private static Response tagged(Response response, long revision) {
        return revision > 0 ? response.with("etag", "\"" + revision + "\"") : response;
    }

    static CompletableFuture<Response> scan(Serving node, Request request, Executor here) {
        request.allow("prefix", "start", "end", "limit", "reverse", "keysOnly");
        ScanRequest scan = ScanRequest.newBuilder()
                .setSpan(request.span())
                .setLimit(request.number("limit", 0, Limits.KEYS_A_REQUEST_MAX)
                        .orElse(LIMIT_DEFAULT)
                        .intValue())
                .setReverse(request.flag("reverse"))
                .setKeysOnly(request.flag("keysOnly"))
                .setMode(ReadMode.FOLLOWER)
                .build();
        return node.forward(forwarder -> forwarder.readSpan(
                        ClientRequest.newBuilder().setScan(scan).build(), TIMEOUT_MILLIS))
                .thenApplyAsync(
                        result -> page(
                                request,
                                scan,
                                HttpException.expect(Result.Spanned.class, result)
                                        .reply()),
                        here);
    }

    private static Response page(Request request, ScanRequest asked, ClientReply reply) {
        List<KeyState> keys = reply.getScan().getKeysList();
        return Response.json(HttpResponseStatus.OK, json -> {
            json.writeArrayFieldStart("keys");
            for (KeyState each : keys) {
                json.writeStartObject();
                Json.writeKey(json, each.getKey(), each.getVersion(), !asked.getKeysOnly());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("count", reply.getScan().getCount());
            json.writeStringField("position", PositionToken.of(reply.getIndex()));
            if (!keys.isEmpty() && reply.getScan().getCount() > keys.size()) {
                json.writeStringField(
                        "next",
                        next(
                                request,
                                asked.getReverse(),
                                keys.get(keys.size() - 1).getKey()));
            }
        });
    }

    /** The address of the next page. */
    private static String next(Request request, boolean isReverse, ByteString last) {
        Map<String, String> parameters = new TreeMap<>();
        request.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        parameters.put(
                isReverse ? "end" : "start",
                (isReverse ? last : Spans.behind(last)).toString(StandardCharsets.ISO_8859_1));
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining("&", "/keys?", ""));
    }
}
