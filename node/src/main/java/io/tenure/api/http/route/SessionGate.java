package io.tenure.api.http.route;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tenure.api.forward.CatchUp;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Response;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.Outcome;
import io.tenure.security.Caller;
import io.tenure.security.SessionIds;
import io.tenure.transport.Network;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks a client's request ID before the forwarder gets it. The leader cannot do that, because it lets a node write in
 * any session. Confined to the network thread.
 */
final class SessionGate {
    private static final String NOT_OWNED = "the session belongs to another caller";

    private final Network network;
    private final ClientGateway gateway;
    private final CatchUp catchUp;

    SessionGate(Network network, ClientGateway gateway, CatchUp catchUp) {
        this.network = network;
        this.gateway = gateway;
        this.catchUp = catchUp;
    }

    /** Starts the write if the caller may use the ID. May throw or fail with an {@link HttpException}. */
    CompletableFuture<Result> run(Caller caller, WriteId id, Supplier<CompletableFuture<Result>> write) {
        if (hasReachedBirthOf(id)) {
            return runIfOwned(caller, id, write);
        }
        return catchUp.await()
                .thenComposeAsync(
                        isCurrent -> {
                            if (hasReachedBirthOf(id)) {
                                return runIfOwned(caller, id, write);
                            }
                            throw isCurrent
                                    ? forgotten(true)
                                    : HttpException.of(
                                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                                            "not done: the session is newer than this node's data, and the node cannot catch up; try another node");
                        },
                        network.turns()::runLater);
    }

    /** Whether this node has reached the term and the index at which the session was issued. */
    private boolean hasReachedBirthOf(WriteId id) {
        return SessionIds.termOf(id.session()) <= gateway.term() && gateway.hasApplied(id.birthIndex());
    }

    private CompletableFuture<Result> runIfOwned(Caller caller, WriteId id, Supplier<CompletableFuture<Result>> write) {
        if (SessionIds.ownerOf(id.session()) != gateway.access().sessionOwner(caller)) {
            gateway.access().audit().refused(caller, "WRITE", NOT_OWNED);
            throw HttpException.of(HttpResponseStatus.FORBIDDEN, NOT_OWNED + "; get your own from POST /sessions");
        }
        // Even a follower reports such a session as expired, and the forwarder would then take it for the leader.
        if (id.birthIndex() < gateway.clusterIdentity().restoredAt()
                || ClusterIdentity.areDifferent(id.foundingId(), gateway.foundingId())) {
            throw forgotten(true);
        }
        return write.get().thenApply(SessionGate::unlessForgotten);
    }

    private static Result unlessForgotten(Result result) {
        if (result instanceof Result.Failed failed
                && (failed.refusal() == Outcome.SESSION_EXPIRED || failed.refusal() == Outcome.NUMBER_TOO_OLD)) {
            throw forgotten(failed.failure() != Result.Failure.UNKNOWN);
        }
        return result;
    }

    private static HttpException forgotten(boolean isAttemptRefused) {
        return new HttpException(Response.json(HttpResponseStatus.GONE, json -> {
            json.writeStringProperty(
                    "error",
                    "outcome unknown: the cluster does not remember whether this request ID was used, so a retry cannot"
                            + " help; get a new session from POST /sessions for further writes");
            json.writeBooleanProperty("attemptRefused", isAttemptRefused);
        }));
    }
}
