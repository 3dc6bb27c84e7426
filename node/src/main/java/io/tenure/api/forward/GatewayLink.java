package io.tenure.api.forward;

import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.ClientGateway;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import java.util.function.Consumer;

/**
 * A connection to the gateway of the same node, without socket or frames. It can't be paused: each of its callers has one request
 * under way, and what finds no room is answered BUSY. Confined to the network thread.
 */
public final class GatewayLink implements ClientConnection {
    private final ClientGateway gateway;
    private final ClientGateway.Client client;
    private final Consumer<ClientReply> replies;

    /** Connects; {@code replies} may be called before {@link #ask} has returned. */
    public GatewayLink(ClientGateway gateway, Consumer<ClientReply> replies) {
        this.gateway = gateway;
        this.replies = replies;
        client = gateway.connect(this);
    }

    /** Hands over a request. */
    public void ask(ClientRequest request) {
        gateway.onRequest(client, request);
    }

    /** No more requests come for now. */
    public void endTurn() {
        gateway.onReadComplete(client);
    }

    /** No answer comes any more. */
    public void close() {
        gateway.disconnect(client);
    }

    @Override
    public void send(ClientReply reply) {
        replies.accept(reply);
    }

    @Override
    public void flush() {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}
}
