package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.request.Reply;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.stage.Stage;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The gateway's backpressure when it runs out of request slots (tickets) or queue space. */
class GatewayCapacityTest {
    private static final int TICKETS_MAX = 8;
    private static final int TICKETS_PER_CLIENT_MAX = 4;

    private final GatewayFixture node =
            new GatewayFixture(new GatewayLimits(4096, 4096, TICKETS_MAX, TICKETS_PER_CLIENT_MAX, 1000));
    private final GatewayFixture.FakeConnection one = new GatewayFixture.FakeConnection();
    private final GatewayFixture.FakeConnection two = new GatewayFixture.FakeConnection();
    private final GatewayFixture.FakeConnection three = new GatewayFixture.FakeConnection();
    private final GatewayClient clientOne = node.gateway.connect(GatewayFixture.CALLER, one);
    private final GatewayClient clientTwo = node.gateway.connect(GatewayFixture.CALLER, two);
    private final GatewayClient clientThree = node.gateway.connect(GatewayFixture.CALLER, three);

    @Test
    void aClientAtItsInFlightLimitIsPausedButNotRefused() {
        write(clientOne, TICKETS_PER_CLIENT_MAX - 1);
        assertThat(one.isPaused).isFalse();

        write(clientOne, 1);
        assertThat(one.isPaused).isTrue();
        assertThat(one.sent).isEmpty();

        node.drainRing();
        respond(1);
        assertThat(one.isPaused).as("still more than half in flight").isTrue();
        respond(1);
        assertThat(one.isPaused).isFalse();
    }

    @Test
    void withoutAFreeRequestSlotAClientGetsBusyAndIsPaused() {
        write(clientOne, TICKETS_PER_CLIENT_MAX);
        write(clientTwo, TICKETS_PER_CLIENT_MAX);

        write(clientThree, 1);

        assertThat(three.sent).extracting(ClientReply::getOutcome).containsExactly(Outcome.BUSY);
        assertThat(three.sent.get(0).getReason()).isEqualTo("the node has reached its limit of 8 requests in flight");
        assertThat(three.flushes).isEqualTo(1);
        assertThat(three.isPaused).isTrue();
        assertThat(node.drainRing()).hasSize(TICKETS_MAX);

        respond(1);
        assertThat(three.isPaused).as("a ticket is free again").isFalse();
        write(clientThree, 1);
        assertThat(node.drainRing()).hasSize(1);
    }

    @Test
    void aFullRequestQueueReturnsBusyAndReleasesTheRequestSlot() {
        fillRing();

        node.gateway.onRequest(clientOne, ClientGatewayTest.set(7, "k", "v".repeat(4000), 1));

        assertThat(one.sent).extracting(ClientReply::getOutcome).containsExactly(Outcome.BUSY);
        assertThat(one.sent.get(0).getReason()).isEqualTo("the queue of requests is full");
        assertThat(one.isPaused).isTrue();

        node.drainRing();
        for (int i = 0; i < TICKETS_MAX; i++) {
            node.gateway.onRequest(clientTwo, ClientGatewayTest.get(i, "k"));
        }
        assertThat(two.sent).as("no ticket was lost").isEmpty();
    }

    /** Otherwise the responses in flight could overflow their queue. */
    @Test
    void aDisconnectedClientKeepsItsRequestSlotsUntilTheResponsesArrive() {
        write(clientOne, TICKETS_PER_CLIENT_MAX);
        write(clientTwo, TICKETS_PER_CLIENT_MAX);
        write(clientThree, 1);
        node.gateway.disconnect(clientOne);
        node.gateway.disconnect(clientTwo);

        assertThat(three.isPaused).isTrue();
        node.drainRing();
        respond(TICKETS_MAX);

        assertThat(three.isPaused).as("nothing is in flight any more").isFalse();
        assertThat(one.sent).isEmpty();
        assertThat(two.sent).isEmpty();
        write(clientThree, 1);
        assertThat(node.drainRing()).hasSize(1);
    }

    @Test
    void requestsAfterADisconnectAreIgnored() {
        node.gateway.disconnect(clientOne);
        node.gateway.disconnect(clientOne);

        write(clientOne, 1);
        node.gateway.onReadComplete(clientOne);

        assertThat(node.drainRing()).isEmpty();
        assertThat(one.flushes).isZero();
    }

    @Test
    void aDuplicateResponseIsSentOnce() {
        write(clientOne, 1);
        node.drainRing();
        long ticket = node.lastTicket;

        for (int i = 0; i < 2; i++) {
            node.replies.offer(new Reply(ticket, io.tenure.raft.Outcome.DONE, 4, 1, 5, 0, null));
        }
        node.gateway.doWork();

        assertThat(one.sent).hasSize(1);
    }

    @Test
    void requestTicketsAreNeverUsedTwice() {
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            write(clientOne, 1);
            node.drainRing();
            assertThat(seen.add(node.lastTicket)).isTrue();
            respond(1);
        }
    }

    @Test
    void onlyClientsWithResponsesAreFlushedAndEachOnlyOnce() {
        write(clientOne, 3);
        write(clientTwo, 2);
        node.drainRing();
        while (!node.tickets.isEmpty()) {
            node.replies.offer(new Reply(node.tickets.remove(), io.tenure.raft.Outcome.DONE, 4, 1, 5, 0, null));
        }

        assertThat(node.gateway.doWork()).as("nothing is left for another turn").isZero();

        assertThat(one.flushes).isEqualTo(1);
        assertThat(two.flushes).isEqualTo(1);
        assertThat(three.flushes).isZero();
        assertThat(node.gateway.wakeAtNanos()).isEqualTo(Stage.NEVER);
    }

    private void write(GatewayClient client, int count) {
        for (int i = 0; i < count; i++) {
            node.gateway.onRequest(client, ClientGatewayTest.set(i, "k", "v", 1));
        }
    }

    private void respond(int count) {
        for (int i = 0; i < count; i++) {
            node.done(5, 0, null);
        }
    }

    private void fillRing() {
        while (node.ring.offerRead(-1, ReadMode.QUORUM, 0, new byte[4000])) {
            // The loop's condition fills the ring.
        }
    }
}
