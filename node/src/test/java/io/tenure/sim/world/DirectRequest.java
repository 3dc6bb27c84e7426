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

    /** Delivers a request with the time that the SDK would send. */
    public void deliver(SimProcess node, ClientRequest request) {
        deliverWithoutTime(
                node,
                request.toBuilder()
                        .setSentMillis(node.world().clientWallMillis())
                        .build());
    }

    /** Delivers a request as the Redis, HTTP and etcd ports do. */
    public void deliverWithoutTime(SimProcess node, ClientRequest request) {
        deliverAs(GatewayFixture.CALLER, node, request);
    }

    void deliverAs(Caller caller, SimProcess node, ClientRequest request) {
        node.gatewayThread().submit(() -> {
            GatewayClient client = node.gateway().connect(caller, this);
            node.gateway().onRequest(client, request);
            node.gateway().onReadComplete(client);
        });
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
