package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.request.Response;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The node has applied index 10, and watches ask for later positions. */
final class PositionCheckTest {
    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(4096, 1000, 64, 64, 1000));
    private final GatewayFixture.FakeConnection connection = new GatewayFixture.FakeConnection();
    private final GatewayClient client = node.gateway.connect(GatewayFixture.CALLER, connection);

    @Test
    void onlyAScanThatBeganAfterTheWatchCanEndIt() {
        become(Role.LEADER);
        watchAfter(11);
        watchAfter(12);
        watchAfter(13);

        answerScan("QUORUM", 11);
        assertThat(connection.sent).isEmpty();

        answerScan("QUORUM", 12);
        assertThat(connection.sent)
                .extracting(reply -> reply.getId() + " " + reply.getOutcome())
                .containsExactly("13 INVALID");
        assertThat(node.gateway.watchers()).isEqualTo(2);
    }

    @Test
    void aFollowerOnlySendsTheClientOn() {
        become(Role.FOLLOWER);
        watchAfter(10);
        assertThat(node.drainRing()).isEmpty();
        watchAfter(11);

        answerScan("FOLLOWER", 10);

        assertThat(connection.sent).extracting(ClientReply::getOutcome).containsExactly(Outcome.NOT_CURRENT);
    }

    private void become(Role role) {
        Timing timing = new Timing(50_000_000, 350, 400_000_000, 700_000_000);
        node.published.setStatus(
                new NodeStatus(role, 1, 1, false, 0, 10, 10, DiskSpace.UNKNOWN, MemoryUse.UNKNOWN, timing));
        node.confirmFreshness();
    }

    private void watchAfter(long index) {
        node.gateway.onRequest(
                client,
                ClientRequest.newBuilder()
                        .setId(index)
                        .setWatch(WatchRequest.newBuilder().setAfterIndex(index).setWaitMillis(1000))
                        .build());
    }

    private void answerScan(String mode, long index) {
        assertThat(node.drainRing()).singleElement().asString().endsWith(mode);
        node.replies.add(new Response.Page(node.lastTicket, 1, 1, index, List.of(), 0, List.of()));
        node.gateway.doWork();
    }
}
