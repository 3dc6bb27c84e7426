package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TicketsTest {
    @Test
    void aResponseForAnEarlierUseOfASlotFindsNothing() {
        ClientGateway.Client client = new GatewayFixture(new GatewayLimits(10, 10, 8, 8, 8))
                .gateway.connect(GatewayFixture.CALLER, reply -> {});
        Tickets tickets = new Tickets(1);
        long first = tickets.take(client, 1, Tickets.Kind.GET, 0, 0);
        tickets.release(tickets.find(first));
        long second = tickets.take(client, 2, Tickets.Kind.GET, 0, 0);

        assertThat(tickets.find(first)).isNegative();
        assertThat(tickets.requestId(tickets.find(second))).isEqualTo(2);
    }
}
