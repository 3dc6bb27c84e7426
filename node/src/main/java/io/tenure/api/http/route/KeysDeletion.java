package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves {@code DELETE /keys}: the deletion of a range of any size. */
final class KeysDeletion {
    private KeysDeletion() {}

    static CompletableFuture<Response> serve(ReplicaBridge node, Request request, NodeCalls calls) {
        request.allow("prefix", "start", "end", "all", RequestIds.PARAMETER);
        WriteId id = RequestIds.of(request, node.cluster().clusterId());
        KeySpan span = request.span();
        if (span.getStart().isEmpty() && !span.hasEnd() && !request.flag("all")) {
            throw HttpException.badRequest(
                    "name a prefix, a start or an end; to delete every key, add the parameter all");
        }
        if (request.header("If-Match").isPresent()
                || request.header("If-None-Match").isPresent()) {
            throw HttpException.badRequest("a range has no revision, so it takes no If-Match or If-None-Match");
        }
        TransactionRequest deletion = EtcdSteps.deleting(List.of(span));
        return calls.write(
                        node,
                        id,
                        deletion.getSerializedSize(),
                        forwarder -> forwarder.transact(deletion, id, Keys.TIMEOUT_MILLIS))
                .thenApply(result -> deleted(HttpException.expect(Result.Evaluated.class, result)));
    }

    private static Response deleted(Result.Evaluated done) {
        TransactionReply reply = done.reply();
        return Response.json(HttpResponseStatus.OK, json -> {
            if (!reply.getChanged()) {
                json.writeNumberProperty("count", 0);
                return;
            }
            if (!reply.getForgotten()) {
                json.writeNumberProperty("count", reply.getSteps(0).getNumber());
            }
            json.writeNumberProperty("revision", done.index());
        });
    }
}
