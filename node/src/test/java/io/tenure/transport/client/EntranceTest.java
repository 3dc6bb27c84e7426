package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cluster.ClusterView;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.raft.MemberView;
import io.tenure.transport.Await;
import io.tenure.transport.DefaultIoThreads;
import io.tenure.transport.IoThreads;
import io.tenure.transport.Listener;
import io.tenure.transport.LoggedLines;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import io.tenure.transport.RawConnection;
import io.tenure.transport.peer.PeerNode;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the tunnels of node 1 over real sockets. The test stands in for the member at the far end, whose check
 * {@link MemberProbeTest} covers.
 */
@Timeout(120)
final class EntranceTest {
    /** The advertised address of node 1, at which nothing listens. */
    private static final HostPort OWN = new HostPort("127.0.0.1", 0);

    private static final Tunnel.Timeouts PATIENT = new Tunnel.Timeouts(600_000, 600_000, 600_000);

    private volatile Executor resolver = Runnable::run;
    private final Network network = Network.open(Thread::new, System::nanoTime)
            .with(new Resolver(InetAddress::getAllByName, lookup -> resolver.execute(lookup)));
    private final IoThreads ioThreads = DefaultIoThreads.start(network);
    private final List<RawConnection> connections = new ArrayList<>();
    private volatile MemberView members;
    private ServerSocket memberPort;
    private HostPort member;
    private ClientServer server;

    @BeforeEach
    void listen() throws IOException {
        memberPort = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        memberPort.setSoTimeout(Await.TIMEOUT_MILLIS);
        member = new HostPort("localhost", memberPort.getLocalPort());
        setMembers(Map.of(1, OWN, 2, member));
    }

    @AfterEach
    void close() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        Await.until("all memory is free", () -> network.memory().usedBytes() == 0);
        memberPort.close();
        server.close();
        ioThreads.close();
        network.close();
    }

    @Test
    void theMemberGetsAMarkedHelloAndItsRefusalReachesTheClient() throws Exception {
        open(10, 10);
        try (LoggedLines log = new LoggedLines()) {
            FutureTask<HelloReply> reply = inBackground(() -> connectThrough(entrance(), member));
            try (RawConnection far = accept()) {
                assertThat(far.receive(Hello.parser()))
                        .returns(true, Hello::getTunneled)
                        .returns("", Hello::getTunnelTo);
                far.send(HelloReply.newBuilder().setReason("the member is full").build());
            }
            assertThatThrownBy(reply::get).hasMessageContainingAll("through " + entrance(), "the member is full");
            log.await("to " + member + " from 127.0.0.1:");
        }
    }

    @Test
    void aBalancerMayLeadToTheNamedMemberItself() throws IOException {
        open(10, 10);
        assertThat(connectThrough(entrance(), OWN))
                .returns(1, HelloReply::getNodeId)
                .returns(false, HelloReply::getTunnels);
    }

    @Test
    void aTunnelLeadsOnlyToAMember() throws IOException {
        open(10, 10);
        setMembers(Map.of(1, OWN));
        assertThat(refusalOf(hello())).contains("only to the client address of a member");
        assertThat(refusalOf(hello().setTunnelTo("no address"))).contains("only to the client address of a member");
    }

    @Test
    void aNumericAddressDoesNotWaitForTheResolver() throws IOException {
        member = new HostPort("127.0.0.1", member.port());
        setMembers(Map.of(1, OWN, 2, member));
        resolver = lookup -> {
            throw new IllegalStateException("the resolver is busy");
        };
        open(10, 10);
        assertThat(dial().hello(hello().build()).getAccepted()).isTrue();
    }

    @Test
    void aFullPortAcceptsAgainOnceBothSocketsOfATunnelAreFree() throws IOException {
        open(10, 10);
        AtomicInteger outgoing = new AtomicInteger();
        AtomicInteger accepted = new AtomicInteger();
        PortRules rules = new PortRules("clients", 1).sharedWith(outgoing::get);
        Listener port = Listener.open(network, PeerNode.ANY_PORT, rules, channel -> {
            outgoing.incrementAndGet();
            channel.closeFuture().addListener(closed -> outgoing.decrementAndGet());
            accepted.incrementAndGet();
        });
        try {
            for (int count : List.of(1, 2)) {
                new RawConnection(port.address()).close();
                Await.until("connection " + count, () -> accepted.get() == count);
            }
        } finally {
            port.close();
        }
    }

    /** A secured port's handlers never see a silent connection, so only the listener can make room. */
    @Test
    void aSecuredPortCountsBothSocketsOfATunnelAgainstSilentConnections(@TempDir Path folder) throws Exception {
        NodeKeys.Source keys =
                new NodeKeys.Source(new TestCertificates(folder, "test").node(), "test", List.of("127.0.0.1"));
        NodeTls tls = new NodeTls(keys, new NodeTls.Rules(true, true), TlsProvider.JDK, null);
        open(network.with(Optional.of(tls)), 2, 1);
        tunnel(hello());
        int socketsMax = new ConnectionPlaces(2).placesMax() + ClientServerLimits.REFUSALS_MAX;
        try (LoggedLines log = new LoggedLines()) {
            RawConnection oldest = dial();
            for (int sockets = 3; sockets < socketsMax; sockets++) {
                dial();
            }
            assertThat(oldest.isClosedByOtherSide()).isTrue();
            assertThat(log.lines()).anyMatch(line -> line.contains("a newer connection needed its place"));
        }
    }

    @Test
    void tunnelsAreNotNested() throws IOException {
        open(10, 10);
        assertThat(refusalOf(hello().setTunneled(true))).contains("cannot carry another tunnel");
    }

    @Test
    void aClosedEntranceSaysSoAndRefusesEvenAnOperator() throws IOException {
        open(10, 0);
        assertThat(dial().hello(hello().clearTunnelTo().build()).getTunnels()).isFalse();
        assertThat(refusalOf(asOperator())).contains("carries no tunnels (limits.tunnelsMax)");
    }

    @Test
    void aMemberThatIsDownIsReported() throws IOException {
        open(10, 10);
        memberPort.close();
        try (LoggedLines log = new LoggedLines()) {
            assertThat(refusalOf(hello())).startsWith("node 1 cannot connect to that member: ");
            assertThat(log.lines())
                    .anyMatch(line -> line.contains("refused a tunnel for /127.0.0.1")
                            && line.contains(member + ": node 1 cannot connect"));
        }
        assertThat(network.loads().all().get(0).refusedTunnels()).isOne();
    }

    @Test
    void tunnelsAreCappedButAnOperatorGetsIn() throws IOException {
        open(10, 1);
        tunnel(hello());
        assertThat(refusalOf(hello())).contains("limit of 1 tunnels");
        tunnel(asOperator());
    }

    @Test
    void bothSocketsCountAsConnectionsUntilTheClientLeaves() throws IOException {
        open(2, 1);
        try (RawConnection near = tunnel(hello())) {
            near.send(hello().build());
            assertThat(refusalOf(hello().clearTunnelTo())).contains("limit of 2 client connections");
        }
        assertThat(accept().isClosedByOtherSide()).isTrue();
        Await.until("no connection", () -> network.loads().all().get(0).connections() == 0);
        tunnel(hello());
    }

    @Test
    void aTunnelClosesWhenItsMemberIsRemoved() throws IOException {
        open(10, 10);
        RawConnection near = tunnel(hello());
        setMembers(Map.of(1, OWN));
        assertThat(near.isClosedByOtherSide()).isTrue();
        assertThat(accept().isClosedByOtherSide()).isTrue();
    }

    @Test
    void aRemovedNodeIsNoEntrance() throws IOException {
        open(10, 10);
        RawConnection near = tunnel(hello());
        members = new MemberView(members.current(), members.committed(), members.contacts(), true);
        assertThat(refusalOf(hello())).contains("a removed node");
        assertThat(near.isClosedByOtherSide()).isTrue();
    }

    @Test
    void aTunnelWaitsWhileTooManyAreLoggingIn() throws IOException {
        open(1000, 1000);
        RawConnection last = null;
        for (int i = 0; i < Entrance.LOGINS_MAX; i++) {
            tunnel(hello());
            last = accept();
        }
        RawConnection waiting = dial();
        waiting.send(hello().build());
        tunnel(hello().setTunnelTo(OWN.toString()));
        RawConnection operator = tunnel(asOperator());
        assertThat(network.loads().all().get(0).tunnels()).isEqualTo(Entrance.LOGINS_MAX + 2);

        operator.close();
        last.send(HelloReply.getDefaultInstance());
        assertThat(waiting.receive(HelloReply.parser()).getAccepted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlowReaderStopsTheSenderAndLosesNothing(boolean isDownload) throws Exception {
        open(10, 10);
        RawConnection near = tunnel(hello());
        RawConnection far = accept();
        HelloReply.Builder part = HelloReply.newBuilder().setReason("x".repeat(1 << 18));
        int parts = 160;
        FutureTask<Integer> sent = inBackground(() -> {
            for (int i = 0; i < parts; i++) {
                (isDownload ? far : near).send(part.setNodeId(i).build());
            }
            return parts;
        });
        Await.until("counted bytes", () -> network.memory().usedBytes() > 32 << 10);
        for (int i = 0; i < parts; i++) {
            // Each login gives the entrance several turns, in which it must not read ahead.
            try (RawConnection other = dial()) {
                other.hello(hello().clearTunnelTo().build());
            }
        }
        assertThat(network.memory().usedBytes()).isBetween(32L << 10, 4L << 20);
        for (int i = 0; i < parts; i++) {
            assertThat((isDownload ? near : far).receive(HelloReply.parser()).getNodeId())
                    .isEqualTo(i);
        }
        assertThat(sent.get()).isEqualTo(parts);
    }

    private void open(int connectionsMax, int tunnelsMax) throws IOException {
        open(network, connectionsMax, tunnelsMax);
    }

    private void open(Network on, int connectionsMax, int tunnelsMax) throws IOException {
        server = new ClientServer(
                on.with(ioThreads),
                new NodeIdentity("test", 1, 101, 5, 9, false),
                new GatewayFixture(new GatewayLimits(100, 100, 16, 16, 1000)).gateway,
                ClientServerLimits.of(connectionsMax, 100));
        server.carryTunnels(new ClusterView("test", 1, () -> members), tunnelsMax, PATIENT, Tunnel.Check.NONE);
        server.open(PeerNode.ANY_PORT);
    }

    private void setMembers(Map<Integer, HostPort> addresses) {
        members = new ClusterView("test", 1, new TreeMap<>(addresses)).members();
    }

    private HostPort entrance() {
        return new HostPort("127.0.0.1", server.address().getPort());
    }

    private Hello.Builder hello() {
        return RawConnection.clientHello().setTunnelTo(member.toString());
    }

    private Hello.Builder asOperator() {
        return hello().setPurpose(ConnectionPurpose.ADMINISTRATION);
    }

    private RawConnection dial() throws IOException {
        return closedLater(new RawConnection(server.address()));
    }

    private RawConnection accept() throws IOException {
        return closedLater(new RawConnection(memberPort.accept()));
    }

    private RawConnection closedLater(RawConnection connection) {
        connections.add(connection);
        return connection;
    }

    private RawConnection tunnel(Hello.Builder hello) throws IOException {
        RawConnection near = dial();
        assertThat(near.hello(hello.build())).returns("", HelloReply::getReason).returns(true, HelloReply::getTunnels);
        return near;
    }

    private String refusalOf(Hello.Builder hello) throws IOException {
        RawConnection near = dial();
        HelloReply reply = near.hello(hello.build());
        assertThat(reply.getAccepted()).isFalse();
        assertThat(near.isClosedByOtherSide()).isTrue();
        return reply.getReason();
    }

    private static HelloReply connectThrough(HostPort entrance, HostPort to) throws IOException {
        try (BlockingLink link = new BlockingLink(Await.TIMEOUT, Dialer.PLAINTEXT)) {
            return link.connectThrough(entrance, to);
        }
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }
}
