package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.ClusterView;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import io.tenure.transport.Network;
import io.tenure.transport.RawConnection;
import io.tenure.transport.peer.PeerNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A tunnel carries bytes only to an address at which the member has responded to the entrance itself. */
@Timeout(120)
final class MemberProbeTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final Network network = Network.open(Thread::new, nowNanos::get);
    private final List<RawConnection> connections = new ArrayList<>();
    private ServerSocket memberPort;
    private HostPort member;
    private ClientServer server;
    private String clusterId;

    @BeforeEach
    void open() throws IOException {
        memberPort = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        memberPort.setSoTimeout(Await.TIMEOUT_MILLIS);
        member = new HostPort("127.0.0.1", memberPort.getLocalPort());
        ClientGateway gateway = new GatewayFixture(new GatewayLimits(100, 100, 16, 16, 1000)).gateway;
        clusterId = gateway.clusterIdentity().name();
        server = new ClientServer(
                network, new NodeIdentity(clusterId, 1, 101, 5, 9, false), gateway, ClientServerLimits.of(100, 100));
        server.carryTunnels(
                new ClusterView(clusterId, 1, new TreeMap<>(Map.of(1, new HostPort("127.0.0.1", 0), 2, member))), 10);
        server.open(PeerNode.ANY_PORT);
    }

    @AfterEach
    void close() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        memberPort.close();
        server.close();
        network.close();
    }

    @Test
    void anotherServiceGetsNoBytesOfTheClient() throws IOException {
        RawConnection near = ask();
        RawConnection service = acceptProbe();
        service.bytes("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(near.receive(HelloReply.parser()))
                .returns(false, HelloReply::getAccepted)
                .extracting(HelloReply::getReason, InstanceOfAssertFactories.STRING)
                .contains("another protocol");
    }

    @ParameterizedTest
    @CsvSource({"false, 2, another cluster", "true, 3, leads to node 3", "true, 1, leads to node 1"})
    void anotherNodeGetsNoTunnel(boolean isSameCluster, int nodeId, String reason) throws IOException {
        RawConnection near = ask();
        acceptProbe()
                .send(welcome()
                        .setClusterId(isSameCluster ? clusterId : "other")
                        .setNodeId(nodeId)
                        .build());
        assertThat(near.receive(HelloReply.parser()).getReason()).contains(reason);
    }

    @Test
    void aCrowdSharesOneCheckForAMinute() throws IOException {
        List<RawConnection> crowd = List.of(ask(), ask(), ask());
        acceptProbe().send(welcome().build());
        for (RawConnection near : crowd) {
            assertThat(near.receive(HelloReply.parser()).getAccepted()).isTrue();
            near.send(RawConnection.clientHello().setTunneled(true).build());
        }
        for (int i = 0; i < crowd.size(); i++) {
            assertThat(accept().receive(Hello.parser()).getTunneled()).isTrue();
        }

        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(61));
        RawConnection later = ask();
        acceptProbe().close();
        assertThat(later.receive(HelloReply.parser()).getAccepted()).isFalse();
    }

    @Test
    void aSilentServiceIsLoggedWhenTheClientGivesUp() throws IOException {
        try (LoggedLines log = new LoggedLines()) {
            RawConnection near = ask();
            acceptProbe();
            near.close();
            log.await("the client gave up before that address had responded");
        }
    }

    @Test
    void aMemberWhosePortIsFullStillPasses() throws IOException {
        RawConnection near = ask();
        acceptProbe().send(welcome().setAccepted(false).setReason("full").build());
        assertThat(near.receive(HelloReply.parser()).getAccepted()).isTrue();
    }

    @Test
    void aLostCheckDoesNotBlockLaterTunnels() throws IOException {
        RawConnection first = ask();
        acceptProbe();
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        ask();
        acceptProbe().send(welcome().build());
        assertThat(first.receive(HelloReply.parser()).getAccepted()).isTrue();
    }

    @Test
    void anAddressIsCheckedAgainAfterItsMemberHasStopped() throws IOException {
        RawConnection first = ask();
        acceptProbe().send(welcome().build());
        assertThat(first.receive(HelloReply.parser()).getAccepted()).isTrue();
        accept();
        memberPort.close();
        assertThat(ask().receive(HelloReply.parser()).getAccepted()).isFalse();

        memberPort = new ServerSocket(member.port(), 50, InetAddress.getLoopbackAddress());
        memberPort.setSoTimeout(Await.TIMEOUT_MILLIS);
        RawConnection later = ask();
        acceptProbe().close();
        assertThat(later.receive(HelloReply.parser()).getAccepted()).isFalse();
    }

    private HelloReply.Builder welcome() {
        return HelloReply.newBuilder()
                .setAccepted(true)
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId(clusterId)
                .setNodeId(2);
    }

    private RawConnection ask() throws IOException {
        RawConnection near = new RawConnection(server.address());
        connections.add(near);
        near.send(RawConnection.clientHello().setTunnelTo(member.toString()).build());
        return near;
    }

    private RawConnection accept() throws IOException {
        RawConnection far = new RawConnection(memberPort.accept());
        connections.add(far);
        return far;
    }

    private RawConnection acceptProbe() throws IOException {
        RawConnection probe = accept();
        assertThat(probe.receive(Hello.parser()).getPurpose()).isEqualTo(ConnectionPurpose.FORWARDING);
        return probe;
    }
}
