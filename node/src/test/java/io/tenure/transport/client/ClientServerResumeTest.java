package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.cluster.NodeIdentity;
import io.tenure.fuzz.FramedBytes;
import io.tenure.gateway.ClientGatewayTest;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.transport.Network;
import io.tenure.transport.RawConnection;
import io.tenure.transport.WatchedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientServerResumeTest {
    /** With only one request in flight, no later response can hide a missing flush. */
    private static final int TICKETS_MAX = 1;

    private final GatewayFixture node = new GatewayFixture(new GatewayLimits(64, 1024, 6, TICKETS_MAX, 8));
    private final ClientServer server = serverOn(new Network(null, Transport.NIO, () -> 1));

    /**
     * Requests that were buffered during back pressure must get their responses without further input from the client.
     */
    @Test
    void bufferedRequestsAreAnsweredWhenReadingResumes() {
        node.lead(4);
        node.lease();
        node.map.put("name1", "Sam");
        List<byte[]> sent = new ArrayList<>();
        sent.add(FramedBytes.of(RawConnection.clientHello().build()));
        for (int id = 1; id <= TICKETS_MAX; id++) {
            sent.add(FramedBytes.of(ClientGatewayTest.set(id, "k", "v", id)));
        }
        for (int id = TICKETS_MAX + 1; id <= TICKETS_MAX + 5; id++) {
            sent.add(FramedBytes.of(ClientGatewayTest.get(id, "name1")));
        }
        try (WatchedChannel channel = new WatchedChannel(server::accept)) {
            byte[] bytes = FramedBytes.join(sent.toArray(byte[][]::new));
            channel.receive(bytes, bytes.length);
            assertThat(channel.sent()).as("the answer to the handshake").hasSize(1);

            node.drainRing();
            while (!node.tickets.isEmpty()) {
                node.done(5, 0, null);
            }
            channel.settle();

            List<Long> answered = new ArrayList<>();
            for (byte[] frames : channel.sent()) {
                new FramedBytes<>(frames, ClientReply.parser(), Limits.clientFrameBytesMax(1024))
                        .messages()
                        .forEach(reply -> answered.add(reply.getId()));
            }
            assertThat(answered).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatWaitsForItsTurnIsPausedOnlyIfItSendsMore(boolean leaves) throws Exception {
        EmbeddedChannel timers = new EmbeddedChannel();
        Network network = new Network(timers.eventLoop(), Transport.NIO, () -> 1);
        EmbeddedChannel client = new EmbeddedChannel(false, false);
        serverOn(network).accept(client);
        client.register();
        client.writeInbound(Unpooled.wrappedBuffer(
                FramedBytes.of(RawConnection.clientHello().build())));
        client.releaseOutbound();
        node.lead(4);
        node.lease();
        network.turns().runLater(() -> {});

        ByteBuf first = Unpooled.wrappedBuffer(FramedBytes.of(ClientGatewayTest.get(1, "name1")));
        client.writeInbound(first);
        assertThat(client.config().isAutoRead()).isTrue();
        client.writeInbound(Unpooled.wrappedBuffer(FramedBytes.of(ClientGatewayTest.get(2, "name1"))));
        assertThat(client.config().isAutoRead()).isFalse();
        assertThat(client.outboundMessages()).isEmpty();

        if (leaves) {
            client.close().syncUninterruptibly();
        }
        timers.runPendingTasks();
        assertThat(first.refCnt()).isZero();
        assertThat(client.config().isAutoRead()).isEqualTo(!leaves);
        assertThat(client.finishAndReleaseAll())
                .as("whether there are responses")
                .isEqualTo(!leaves);
    }

    private ClientServer serverOn(Network network) {
        return new ClientServer(
                network,
                new NodeIdentity("test", 1, 101, 5, 9, false),
                node.gateway,
                ClientServerLimits.of(10_000, 1024));
    }
}
