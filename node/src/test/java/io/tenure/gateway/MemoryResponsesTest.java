package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Full memory is reported with an outcome that older clients know, and with the ID of the full node. */
final class MemoryResponsesTest {
    private static final long MIB = 1 << 20;
    private static final String TEXT =
            "the memory of node 2 is full: keys and values use 49 MiB, and its limit is 50 MiB";

    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(100, 1000, 16, 16, 1000));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private final GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);

    @BeforeEach
    void fill() {
        node.published.setStatus(new NodeStatus(
                Role.LEADER, 4, 1, true, 0, 20, 15, DiskSpace.UNKNOWN, new MemoryUse(49 * MIB, 50 * MIB, 2), null));
    }

    private ClientReply last() {
        return connection.sent.get(connection.sent.size() - 1);
    }

    @Test
    void aRefusedWriteNamesTheNodeWhoseMemoryIsFull() {
        node.gateway.onRequest(client, ClientGatewayTest.set(1, "k", "v", 1));
        node.drainRing();
        node.reply(io.tenure.raft.Outcome.MEMORY_FULL, 0, 0, null);
        node.gateway.doWork();
        assertThat(last().getOutcome()).isEqualTo(Outcome.DISK_FULL);
        assertThat(last().getReason()).startsWith(TEXT).contains("-Xmx");
    }

    @Test
    void theStatusReportsFullMemory() {
        node.gateway.onRequest(
                client,
                ClientRequest.newBuilder()
                        .setId(1)
                        .setStatus(StatusRequest.getDefaultInstance())
                        .build());
        assertThat(last().getStatus().getTrouble()).startsWith(TEXT);
    }
}
