package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.Await;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.RawConnection;
import io.tenure.transport.peer.PeerNode;
import io.tenure.transport.tls.NodeTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * The client port of node 1 with the real timeouts of tunnels, on virtual time. The test stands in for the clients and
 * for the other members.
 */
final class SteppedEntrance implements AutoCloseable {
    /** The size of the kernel's buffers towards each client, which a few kilobytes fill. */
    private static final int BUFFER_BYTES = 4_096;

    private static final int CONNECTIONS_MAX = 2_000;

    final Member member;
    final Member otherMember;

    /** The same port as {@link #member}, under a name whose lookup ends only with {@link #finishLookups}. */
    final Member namedMember;

    private final SteppedLoop time = new SteppedLoop();
    private final Queue<Runnable> lookups = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Channel> channelsByClientPort = new ConcurrentHashMap<>();
    private final List<Closeable> sockets = new ArrayList<>();
    private final Network network;
    private final Listener listener;

    /** A member's client port. */
    record Member(HostPort address, ServerSocket port) {
        Hello.Builder hello() {
            return RawConnection.clientHello().setTunnelTo(address.toString());
        }
    }

    /** The test's end of a connection to or from the entrance. */
    record End(Socket socket, RawConnection frames) {
        End(Socket socket) throws IOException {
            this(socket, new RawConnection(socket));
        }

        HelloReply reply() throws IOException {
            return frames.receive(HelloReply.parser());
        }

        /** Sends a byte, and waits until it has arrived at the other end of the tunnel. */
        void pass(int value, End other) throws IOException {
            socket.getOutputStream().write(value);
            assertThat(other.socket.getInputStream().read()).isEqualTo(value);
        }
    }

    /** The client's and the member's end of a tunnel. */
    record Ends(End near, End far) {}

    SteppedEntrance(Optional<NodeTls> tls) throws IOException {
        member = listen();
        otherMember = listen();
        namedMember = new Member(new HostPort("localhost", member.address.port()), member.port);
        network = new Network(time.loop(), Transport.NIO, System::nanoTime)
                .with(new Resolver(InetAddress::getAllByName, lookups::add))
                .with(tls);
        ClientServer server = new ClientServer(
                network,
                new NodeIdentity("test", 1, 101, 5, 9, false),
                new GatewayFixture(new GatewayLimits(100, 100, 16, 16, 1000)).gateway,
                ClientServerLimits.of(CONNECTIONS_MAX, 100));
        Map<Integer, HostPort> addresses = Map.of(
                1, new HostPort("127.0.0.1", 0), 2, member.address, 3, otherMember.address, 4, namedMember.address);
        server.carryTunnels(
                new ClusterView("test", 1, new TreeMap<>(addresses)),
                CONNECTIONS_MAX,
                Tunnel.Timeouts.DEFAULT,
                Tunnel.Check.NONE);
        listener = Listener.open(
                network, PeerNode.ANY_PORT, ClientServer.portRules("clients", CONNECTIONS_MAX), channel -> {
                    channel.config().setOption(ChannelOption.SO_SNDBUF, BUFFER_BYTES);
                    channelsByClientPort.put(((InetSocketAddress) channel.remoteAddress()).getPort(), channel);
                    server.accept(channel);
                });
    }

    private Member listen() throws IOException {
        ServerSocket port = closedLater(new ServerSocket(0, 4, InetAddress.getLoopbackAddress()));
        port.setSoTimeout(Await.TIMEOUT_MILLIS);
        return new Member(new HostPort("127.0.0.1", port.getLocalPort()), port);
    }

    <T extends Closeable> T closedLater(T socket) {
        sockets.add(socket);
        return socket;
    }

    int port() {
        return listener.address().getPort();
    }

    private Socket dial() throws IOException {
        Socket socket = closedLater(new Socket());
        socket.setReceiveBufferSize(BUFFER_BYTES);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
        return socket;
    }

    /** Asks for a tunnel, and returns once the entrance has started or queued it. */
    End ask(Hello.Builder hello) throws IOException {
        End near = new End(dial());
        near.frames.send(hello.build());
        await("the tunnel", near, SteppedEntrance::isTunnel);
        return near;
    }

    private static boolean isTunnel(Channel channel) {
        return channel.pipeline().toMap().values().stream()
                .anyMatch(handler -> handler.getClass().getNestHost() == Tunnel.class);
    }

    Ends open(Member to) throws IOException {
        return open(dial(), to);
    }

    /** Opens a tunnel over this connection to the entrance. */
    Ends open(Socket socket, Member to) throws IOException {
        End near = new End(closedLater(socket));
        near.frames.send(to.hello().build());
        return awaitOpen(near, to);
    }

    Ends awaitOpen(End near, Member to) throws IOException {
        assertThat(near.reply()).returns("", HelloReply::getReason).returns(true, HelloReply::getAccepted);
        return new Ends(near, new End(closedLater(to.port.accept())));
    }

    /** Takes all places for logins at {@link #member}, with tunnels that have carried nothing yet. */
    List<Ends> takeAllPlaces() throws IOException {
        List<Ends> tunnels = new ArrayList<>();
        while (tunnels.size() < Entrance.LOGINS_MAX) {
            tunnels.add(open(member));
        }
        return tunnels;
    }

    void finishLookups() {
        for (Runnable lookup = lookups.poll(); lookup != null; lookup = lookups.poll()) {
            lookup.run();
        }
    }

    /** Lets the entrance finish what it has begun, and then moves its time forward. */
    void advance(long millis) throws IOException {
        catchUp();
        time.advance(millis);
    }

    /** Whether the connection is open and has nothing to read, even after the entrance has caught up. */
    boolean isQuiet(End near) throws IOException {
        catchUp();
        return isOpen(near) && near.socket.getInputStream().available() == 0;
    }

    boolean isOpen(End near) {
        return channelsByClientPort.get(near.socket.getLocalPort()).isOpen();
    }

    /** Closes a client's connection, and waits until the entrance has noticed. */
    void leave(End near) throws IOException {
        near.socket.close();
        await("the end of the connection", near, channel -> !channel.isOpen());
    }

    /** Waits until the entrance has this many connections to members. */
    void awaitOutgoing(int count) {
        Await.until(count + " tunnels", () -> network.loads().all().get(0).tunnels() == count);
    }

    /** Checks on the network thread, so that it never sees a half-done step. */
    private void await(String what, End near, Predicate<Channel> condition) {
        int clientPort = near.socket.getLocalPort();
        Await.until(
                what,
                () -> network.loop()
                        .submit(() -> Optional.ofNullable(channelsByClientPort.get(clientPort))
                                .filter(condition)
                                .isPresent())
                        .get());
    }

    /** Each login takes several rounds of the event loop, in which the entrance also does all that is pending. */
    private void catchUp() throws IOException {
        for (int logins = 0; logins < 3; logins++) {
            try (RawConnection connection = new RawConnection(dial())) {
                connection.hello(RawConnection.clientHello().build());
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
        listener.close();
        time.close();
    }
}
