package io.tenure.api.http.route;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Json;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.transport.http.HttpInput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves {@code /keys/KEY}: reads, writes and deletes. All are linearizable, on any node. */
final class Keys {
    /** The timeout of a request, which is long enough for a change of leader between regions. */
    static final int TIMEOUT_MILLIS = 5_000;

    /**
     * The headers of a raw value. A value can be anything, so no browser may run it as a page, or embed it in a page of
     * another site.
     */
    private static final Map<String, String> RAW_HEADERS = Map.of(
            "content-security-policy", "default-src 'none'; sandbox", "cross-origin-resource-policy", "same-origin");

    private Keys() {}

    static CompletableFuture<Response> get(ReplicaBridge node, Request request, ByteString key, NodeCalls calls) {
        request.allow("raw", "at");
        boolean isRaw = request.flag("raw");
        Preconditions preconditions = new Preconditions(request);
        return calls.read(node, forwarder -> forwarder.read(List.of(key), TIMEOUT_MILLIS))
                .thenApply(result -> HttpException.expect(Result.FoundMany.class, result))
                .thenApply(found -> found(preconditions, key, found.versions().get(0), isRaw));
    }

    static Response found(Preconditions preconditions, ByteString key, KeyVersion version, boolean isRaw) {
        if (!version.hasValue()) {
            return absent(key);
        }
        long revision = Json.revision(version);
        if (preconditions.wantsOther(revision)) {
            return notHeld(key, version);
        }
        if (preconditions.isKnown(revision)) {
            return tagged(Response.notModified(), revision);
        }
        return tagged(
                isRaw
                        ? new Response(
                                HttpResponseStatus.OK, "application/octet-stream", version.getValue(), RAW_HEADERS)
                        : Response.json(HttpResponseStatus.OK, json -> Json.writeKey(json, key, version, true)),
                revision);
    }

    static CompletableFuture<Response> put(ReplicaBridge node, Request request, ByteString key, NodeCalls calls) {
        request.allow("ttlMillis", RequestIds.PARAMETER);
        WriteId id = RequestIds.of(request, node.cluster().clusterId());
        checkBodyIsValue(request);
        ByteString value = request.body();
        KeyStep.Builder step =
                KeyStep.newBuilder().setKind(StepKind.SET).setKey(key).setValue(value);
        request.number("ttlMillis", 1, Limits.TTL_MILLIS_MAX).ifPresent(step::setMillisFromNow);
        List<List<KeyCondition>> alternatives = new Preconditions(request).alternatives(key);
        if (alternatives.get(0).isEmpty() && !step.hasMillisFromNow() && key.isValidUtf8() && value.isValidUtf8()) {
            return calls.write(
                            node,
                            id,
                            (long) key.size() + value.size(),
                            forwarder -> forwarder.set(key, value, id, TIMEOUT_MILLIS))
                    .thenApply(result -> HttpException.expect(Result.Written.class, result))
                    .thenApply(done -> written(key, node.revisionOfWrite(done.index())));
        }
        return transact(node, id, alternatives, step.build(), calls, evaluated -> written(key, evaluated.index()));
    }

    private static void checkBodyIsValue(Request request) {
        if (request.header("Content-Range").isPresent()) {
            throw HttpException.badRequest("Content-Range is not supported; send the whole value");
        }
        List<String> codings =
                HttpInput.tokens(request.header("Content-Encoding").orElse(""));
        if (!codings.stream().allMatch("identity"::equals)) {
            throw new HttpException(Response.error(
                            HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                            "Content-Encoding is not supported; leave it out to store the bytes as they are")
                    .with("accept-encoding", "identity"));
        }
    }

    static CompletableFuture<Response> delete(ReplicaBridge node, Request request, ByteString key, NodeCalls calls) {
        request.allow(RequestIds.PARAMETER);
        WriteId id = RequestIds.of(request, node.cluster().clusterId());
        KeyStep step = KeyStep.newBuilder().setKind(StepKind.DELETE).setKey(key).build();
        return transact(node, id, new Preconditions(request).alternatives(key), step, calls, evaluated -> {
            if (!evaluated.reply().getChanged()) {
                return absent(key);
            }
            return Response.json(HttpResponseStatus.OK, json -> {
                Json.writeBytes(json, "key", key);
                json.writeBooleanProperty("deleted", true);
            });
        });
    }

    static CompletableFuture<Response> transact(
            ReplicaBridge node,
            WriteId id,
            List<List<KeyCondition>> alternatives,
            KeyStep step,
            NodeCalls calls,
            Function<Result.Evaluated, Response> ifHeld) {
        if (id != null && alternatives.size() > 1) {
            throw HttpException.badRequest(
                    "with a requestId, If-Match takes only one revision, because each revision needs its own write");
        }
        TransactionRequest transaction = TransactionRequest.newBuilder()
                .addAllConditions(alternatives.get(0))
                .addSteps(step)
                .build();
        return calls.write(
                        node,
                        id,
                        transaction.getSerializedSize(),
                        forwarder -> forwarder.transact(transaction, id, TIMEOUT_MILLIS))
                .thenCompose(result -> {
                    Result.Evaluated evaluated = HttpException.expect(Result.Evaluated.class, result);
                    TransactionReply reply = evaluated.reply();
                    int next = reply.getHeld() || alternatives.size() == 1 ? 0 : placeOfPresent(alternatives, reply);
                    if (next > 0) {
                        List<List<KeyCondition>> reordered = new ArrayList<>(alternatives);
                        Collections.swap(reordered, 0, next);
                        return transact(node, id, reordered, step, calls, ifHeld);
                    }
                    return CompletableFuture.completedFuture(
                            reply.getHeld()
                                    ? ifHeld.apply(evaluated)
                                    : notHeld(step.getKey(), reply.getForgotten() ? null : reply.getFailedKey()));
                });
    }

    /**
     * Returns the alternative with the revision that a failed transaction has seen, or -1. Trying all in turn could
     * miss a key that matches all the time, because a deletion takes its revision back to 0.
     */
    private static int placeOfPresent(List<List<KeyCondition>> alternatives, TransactionReply failed) {
        if (failed.getForgotten()) {
            throw HttpException.of(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "not done: the result of comparing the revisions is lost; send the request again");
        }
        return alternatives.stream()
                .map(conditions -> conditions.getFirst().getRevision())
                .toList()
                .indexOf(failed.getFailedKey().getRevision());
    }

    private static Response written(ByteString key, long revision) {
        KeyVersion version = KeyVersion.newBuilder().setRevision(revision).build();
        return tagged(Response.json(HttpResponseStatus.OK, json -> Json.writeKey(json, key, version, false)), revision);
    }

    static Response absent(ByteString key) {
        return Response.json(HttpResponseStatus.NOT_FOUND, json -> {
            json.writeStringProperty("error", "no such key");
            Json.writeBytes(json, "key", key);
        });
    }

    /**
     * Returns the response to a failed condition. {@code present} is the key's state, or null if a retry has lost it.
     */
    private static Response notHeld(ByteString key, KeyVersion present) {
        return Response.json(HttpResponseStatus.PRECONDITION_FAILED, json -> {
            json.writeStringProperty("error", "the precondition failed");
            if (present != null) {
                Json.writeKey(json, key, present, true);
            }
        });
    }

    private static Response tagged(Response response, long revision) {
        return revision > 0 ? response.with("etag", "\"" + revision + "\"") : response;
    }
}
