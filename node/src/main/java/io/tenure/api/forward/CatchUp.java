package io.tenure.api.forward;

import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.transport.Network;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until this node has applied everything that is committed. A node that lags or has just started does not know
 * the newest users, and clients give up when they hear that their token is wrong. Unauthenticated clients can cause
 * these waits, so all of them share one linearizable read at a time. Confined to the network thread.
 */
public final class CatchUp {
    /** The reason to give a client when a wait has failed. */
    public static final String FAILED =
            "this node does not know the token or user, and cannot reach the leader to check for new users; try again";

    private static final int READ_MILLIS_MAX = 750;
    private static final Caller OWN_NODE = new Caller(Caller.Port.FORWARDER, "login", Identity.ROOT);

    /**
     * The read used to catch up. It covers all keys, because with early commit a narrower read could miss writes to
     * other keys. Counting keys is cheap.
     */
    private static final ClientRequest COUNT_ALL_KEYS = ClientRequest.newBuilder()
            .setScan(ScanRequest.newBuilder().setMode(ReadMode.FOLLOWER).setBarrier(true))
            .build();

    private final Network network;
    private final ClientGateway gateway;
    private boolean isReading;

    /**
     * The next read, or null. Callers cannot share a running read, which may have begun before their user was added.
     */
    private CompletableFuture<Boolean> next;

    public CatchUp(Network network, ClientGateway gateway) {
        this.network = network;
        this.gateway = gateway;
    }

    /** Completes within 1.5 seconds, with whether the node has caught up. */
    public CompletableFuture<Boolean> await() {
        CompletableFuture<Boolean> result = next == null ? new CompletableFuture<>() : next;
        next = result;
        readIfAwaited();
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The read never completes exceptionally.
    private void readIfAwaited() {
        if (isReading || next == null) {
            return;
        }
        CompletableFuture<Boolean> awaited = next;
        next = null;
        isReading = true;
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        GatewayLink link =
                new GatewayLink(gateway, OWN_NODE, reply -> read.complete(reply.getOutcome() == Outcome.DONE));
        ScheduledFuture<?> limit =
                network.loop().schedule(() -> read.complete(false), READ_MILLIS_MAX, TimeUnit.MILLISECONDS);
        // Continue in a separate task, because the gateway is not reentrant.
        read.thenAcceptAsync(
                isDone -> {
                    limit.cancel(false);
                    link.close();
                    isReading = false;
                    readIfAwaited();
                    awaited.complete(isDone);
                },
                network.loop());
        link.send(COUNT_ALL_KEYS);
        link.flush();
    }
}
