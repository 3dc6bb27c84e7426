package io.tenure.http;

import io.tenure.client.logic.Result;
import io.tenure.forward.Forwarder;
import io.tenure.forward.GatewayLink;
import io.tenure.net.ClientGateway;
import io.tenure.net.Network;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StatusRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The way from the HTTP port's thread into a node that serves. Futures complete on the network thread, if that runs. */
public final class Serving {
    private final Network network;
    private final ClientGateway gateway;
    private final Forwarder forwarder;
    private final BooleanSupplier isRejoining;
    private final LongSupplier switchIndex;

    /** Makes it; {@code isRejoining} and the index of the switch of formats are asked on any thread. */
    public Serving(
            Network network,
            ClientGateway gateway,
            Forwarder forwarder,
            BooleanSupplier isRejoining,
            LongSupplier switchIndex) {
        this.network = network;
        this.gateway = gateway;
        this.forwarder = forwarder;
        this.isRejoining = isRejoining;
        this.switchIndex = switchIndex;
    }

    boolean isRejoining() {
        return isRejoining.getAsBoolean();
    }

    /** Of the key that a plain write at this index has set; -1 unless that is known to stand behind the switch of formats. */
    long revisionOf(long index) {
        long switched = switchIndex.getAsLong();
        return switched > 0 && index > switched ? index : -1;
    }

    CompletableFuture<Result> forward(Function<Forwarder, CompletableFuture<Result>> request) {
        return CompletableFuture.completedFuture(forwarder).thenComposeAsync(request, network.loop());
    }

    CompletableFuture<NodeStatus> status() {
        return askHere(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                .thenApply(ClientReply::getStatus);
    }

    /** Whether its own data can be read, however old; not while a snapshot takes their place. */
    CompletableFuture<Boolean> readLocally() {
        return CompletableFuture.supplyAsync(gateway::isReadable, network.loop());
    }

    /** Of this node, and no other. */
    CompletableFuture<ClientReply> readLinearizably() {
        return askHere(ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder().setMode(ReadMode.FOLLOWER).setAnyBytes(true)));
    }

    private CompletableFuture<ClientReply> askHere(ClientRequest.Builder request) {
        CompletableFuture<ClientReply> reply = new CompletableFuture<>();
        network.loop().execute(() -> {
            GatewayLink link = new GatewayLink(gateway, reply::complete);
            link.ask(request.build());
            link.endTurn();
        });
        return reply;
    }
}
