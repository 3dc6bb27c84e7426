package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.ClientGatewayTest;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.transport.Await;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.DefaultIoThreads;
import io.tenure.transport.IoThreads;
import io.tenure.transport.Listener;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import io.tenure.transport.RawConnection;
import io.tenure.transport.peer.PeerNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the limits on the total file descriptors and memory of all client connections. */
final class ConnectionCapacityTest {
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int HALF_BYTES = 300_000;
    private static final NodeIdentity SELF = new NodeIdentity("test", 1, 101, 5, 9, false);

    private final EventLoopGroup group = Transport.best().newGroup(1, new DefaultThreadFactory("clients", true));
    private final EventLoop loop = group.next();
    private final Network network =
            new Network(loop, Transport.best(), System::nanoTime, new ClientMemory(4L * HALF_BYTES, System::nanoTime));

    private final IoThreads ioThreads = DefaultIoThreads.start(network);

    @AfterEach
    void close() {
        ioThreads.close();
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void connectionsAboveTheLimitWaitToBeAccepted() throws Exception {
        int openMax = 3;
        AtomicInteger open = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicInteger accepted = new AtomicInteger();
        Listener listener =
                Listener.open(network.with(ioThreads), PeerNode.ANY_PORT, new PortRules("a test", openMax), channel -> {
                    accepted.incrementAndGet();
                    most.accumulateAndGet(open.incrementAndGet(), Math::max);
                    channel.closeFuture().addListener(closed -> open.decrementAndGet());
                });
        List<RawConnection> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(new RawConnection(listener.address()));
        }
        for (int i = 0; i < all.size(); i++) {
            int atLeast = Math.min(i + openMax, all.size());
            Await.until(atLeast + " accepted", () -> accepted.get() >= atLeast);
            all.get(i).close();
        }
        listener.close();
        assertThat(most).hasValue(openMax);
    }

    /** Each client stays within the per-connection limits, so only the shared budget can stop them. */
    @Test
    void incompleteFramesCannotExhaustTheMemory() throws Exception {
        NettyStageRunner runner = new NettyStageRunner(loop, System::nanoTime, thrown -> {
            throw new AssertionError(thrown);
        });
        GatewayFixture node = new GatewayFixture(new GatewayLimits(100, VALUE_BYTES_MAX, 16, 16, 1000), runner);
        ClientServer server = new ClientServer(
                network.with(ioThreads),
                SELF,
                node.gateway,
                new ClientServerLimits(100, 100, VALUE_BYTES_MAX, 8L * VALUE_BYTES_MAX, Await.TIMEOUT_MILLIS));
        server.open(PeerNode.ANY_PORT);
        runner.start(node.gateway);
        loop.submit(() -> {
                    node.lead(4);
                    node.lease();
                    node.map.put("name1", "Sam");
                })
                .get(1, TimeUnit.MINUTES);
        List<RawConnection> stuck = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            RawConnection client = new RawConnection(server.address());
            client.hello(RawConnection.clientHello().build());
            client.bytes(new byte[] {0, (byte) (VALUE_BYTES_MAX >> 16), 0, 0});
            client.bytes(new byte[HALF_BYTES]);
            stuck.add(client);
        }
        assertThat(stuck.get(0).isClosedByOtherSide())
                .as("the oldest of the largest connections")
                .isTrue();
        try (RawConnection good = new RawConnection(server.address())) {
            good.hello(RawConnection.clientHello().build());
            good.send(ClientGatewayTest.get(9, "name1"));
            assertThat(good.receive(ClientReply.parser()).getOutcome()).isEqualTo(Outcome.DONE);
        }
        for (RawConnection client : stuck) {
            client.close();
        }
        server.close();
        runner.stop().get(1, TimeUnit.MINUTES);
    }
}
