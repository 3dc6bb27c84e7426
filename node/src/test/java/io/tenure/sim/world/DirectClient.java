package io.tenure.sim.world;

import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Like {@link DirectRequest}, but it keeps its connection, and has a clock and a machine of its own. */
public final class DirectClient implements ClientConnection {
    private final SimProcess node;
    private final long machineId;
    private final LongSupplier timeMillis;
    private final Map<Long, DirectRequest> unanswered = new HashMap<>();
    private GatewayClient handle;
    private long lastId;

    public DirectClient(SimProcess node, long machineId, LongSupplier timeMillis) {
        this.node = node;
        this.machineId = machineId;
        this.timeMillis = timeMillis;
    }

    /** Sends the request with this client's time, and passes the response to {@code receiver}. */
    public void deliver(ClientRequest request, DirectRequest receiver) {
        ClientRequest sent = request.toBuilder()
                .setId(++lastId)
                .setSentMillis(timeMillis.getAsLong())
                .build();
        unanswered.put(sent.getId(), receiver);
        node.gatewayThread().submit(() -> {
            handle = handle == null ? node.gateway().connect(GatewayFixture.CALLER, this) : handle;
            node.gateway().onRequest(handle, sent);
            node.gateway().onReadComplete(handle);
        });
    }

    @Override
    public void send(ClientReply reply) {
        unanswered.remove(reply.getId()).send(reply);
    }

    @Override
    public long machineId() {
        return machineId;
    }
}
