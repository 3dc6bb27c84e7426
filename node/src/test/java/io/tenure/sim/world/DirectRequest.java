package io.tenure.sim.world;

import com.google.protobuf.ByteString;
import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.raft.Entry;
import io.tenure.security.Caller;
import io.tenure.storage.entry.LineParser;
import java.util.function.Consumer;

/** Sends one request straight to a node's gateway, bypassing the SDK and the network, and keeps the response. */
public final class DirectRequest implements ClientConnection {
    private final Consumer<ClientReply> onAnswer;
    private ClientReply answer;

    public DirectRequest() {
        this(reply -> {});
    }

    public DirectRequest(Consumer<ClientReply> onAnswer) {
        this.onAnswer = onAnswer;
    }

    /** Delivers a duplicate of the request that created {@code entry}. */
    public void deliver(SimProcess node, Entry entry, long birthIndex) {
        LineParser parser = new LineParser();
        parser.parse(entry.bytes(), entry.offset(), entry.length());
        ClientRequest request = ClientRequest.newBuilder()
                .setId(1)
                .setSet(SetRequest.newBuilder()
                        .setSession(entry.session())
                        .setBirthIndex(birthIndex)
                        .setNumber(entry.number())
                        .setKey(ByteString.copyFromUtf8(parser.key()))
                        .setValue(ByteString.copyFromUtf8(parser.value())))
                .build();
        deliver(node, request);
    }

    /**
     * Delivers a request of the SDK. Where machines pause, it is the first of its connection. Elsewhere, its time
     * vouches for every lease.
     */
    public void deliver(SimProcess node, ClientRequest request) {
        long sentMillis = node.world().clientWallMillis(0);
        deliverAs(
                GatewayFixture.CALLER,
                node,
                request.toBuilder().setSentMillis(sentMillis).build());
    }

    /** Delivers a request as the node's own Redis, HTTP and etcd ports do. */
    public void deliverFromOwnPort(SimProcess node, ClientRequest request) {
        deliverAs(new Caller(Caller.Port.FORWARDER, "own port", GatewayFixture.CALLER.identity()), node, request);
    }

    void deliverAs(Caller caller, SimProcess node, ClientRequest request) {
        node.gatewayThread().submit(() -> {
            GatewayClient client = node.gateway().connect(caller, this);
            if (request.getSentMillis() == GatewayFixture.STOPPED_CLOCK_MILLIS) {
                GatewayFixture.connectedLongAgo(client);
            }
            node.gateway().onRequest(client, request);
            node.gateway().onReadComplete(client);
        });
    }

    @Override
    public long machineId() {
        return SimClock.CLIENTS_MACHINE;
    }

    public boolean isAnswered() {
        return answer != null;
    }

    public ClientReply answer() {
        return answer;
    }

    @Override
    public void send(ClientReply reply) {
        answer = reply;
        onAnswer.accept(reply);
    }

    @Override
    public void flush() {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}
}
