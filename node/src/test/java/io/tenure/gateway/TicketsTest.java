package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TicketsTest {
    @Test
    void aStaleTicketDoesNotMatchTheRequestThatReusesItsSlot() {
        GatewayClient client = new GatewayClient(GatewayFixture.CALLER, reply -> {});
        Tickets tickets = new Tickets(1, () -> 0);
        long first = tickets.take(client, 1, Tickets.Kind.GET, 0).ticket;
        tickets.release(tickets.find(first), first);
        long second = tickets.take(client, 2, Tickets.Kind.GET, 0).ticket;

        assertThat(tickets.find(first)).isNull();
        assertThat(tickets.find(second).requestId).isEqualTo(2);
    }

    @Test
    void aBusyClientLeavesTheEndOfTheTableToSmallOnes() {
        Tickets tickets = new Tickets(1024, () -> 0);

        assertThat(takeAllAsNewClient(tickets)).isEqualTo(1016);
        assertThat(takeAllAsNewClient(tickets)).isEqualTo(8);
        assertThat(takeAllAsNewClient(tickets)).isZero();
    }

    private static int takeAllAsNewClient(Tickets tickets) {
        GatewayClient client = new GatewayClient(GatewayFixture.CALLER, reply -> {});
        int taken = 0;
        while (tickets.take(client, taken, Tickets.Kind.GET, 0) != null) {
            taken++;
        }
        return taken;
    }
}
