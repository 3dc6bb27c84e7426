package io.tenure.api.forward;

import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayClient;
import io.tenure.protocol.Link;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.security.Caller;
import java.util.function.Consumer;

/**
 * A connection to the gateway of the same node, without a socket. It cannot be paused: each of its users has one
 * request in flight, and a request that does not fit gets BUSY. Confined to the network thread.
 */
public final class GatewayLink implements Link {
    private final ClientGateway gateway;
    private final GatewayClient client;

    /** Connects; {@code replies} may be called before {@link #send} returns. */
    public GatewayLink(ClientGateway gateway, Caller caller, Consumer<ClientReply> replies) {
        this.gateway = gateway;
        client = gateway.connect(caller, replies::accept);
    }

    @Override
    public void send(ClientRequest request) {
        gateway.onRequest(client, request);
    }

    @Override
    public void flush() {
        gateway.onReadComplete(client);
    }

    @Override
    public void close() {
        gateway.disconnect(client);
    }
}
