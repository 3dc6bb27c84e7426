package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayFixture;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.StatusRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients pace their retries by the connections that a node reports. */
final class CrowdReportTest {
    private final ClusterInMemory cluster = new ClusterInMemory();

    @Test
    void aNodeReportsACrowdWhileItHasMoreThan200Connections() {
        IntStream.range(0, 3).forEach(id -> cluster.start(ClusterInMemory.settings(id, "")));
        ClientGateway gateway = cluster.node(cluster.leader()).gateway();
        List<GatewayClient> others = IntStream.range(0, 200)
                .mapToObj(i -> gateway.connect(GatewayFixture.CALLER, reply -> {}))
                .toList();
        assertReported(201);

        gateway.disconnect(others.get(0));
        gateway.disconnect(others.get(0));
        assertReported(0);
    }

    private void assertReported(int crowd) {
        ClientReply status = cluster.ask(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
        ClientReply session =
                cluster.ask(ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()));
        ClientReply refusal = cluster.ask(ClientRequest.newBuilder());

        assertThat(List.of(status, session, refusal))
                .extracting(ClientReply::getClientConnections)
                .containsOnly(crowd);
    }
}
