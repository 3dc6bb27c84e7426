package io.tenure.transport.peer;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.protocol.FakeDns;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.transport.Network;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The peer server and links of one node. A queue collects incoming messages in place of the Raft core. */
public final class PeerNode implements AutoCloseable {
    public static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);

    final FakeDns dns = new FakeDns();
    final EventLoopGroup group;
    final EventLoop loop;
    final Network network;
    final PeerServer server;
    final PeerLinks links;
    final PeerInbox inbox;
    private final KnownPeers known = new KnownPeers(List.of(), changed -> {});
    final BlockingQueue<Input.Receive> received = new LinkedBlockingQueue<>();
    final List<Integer> up = new CopyOnWriteArrayList<>();
    final List<Integer> gone = new CopyOnWriteArrayList<>();
    final List<Integer> lost = new CopyOnWriteArrayList<>();
    private volatile boolean busy;

    /** A node of cluster "test" with these peers, listening at {@code bind}. */
    PeerNode(NodeIdentity self, SortedMap<Integer, HostPort> peers, HostPort bind, PeerLinkLimits limits)
            throws BindException {
        this(self, peers, bind, limits, Transport.best());
    }

    PeerNode(
            NodeIdentity self,
            SortedMap<Integer, HostPort> peers,
            HostPort bind,
            PeerLinkLimits limits,
            Transport transport)
            throws BindException {
        this(self, peers, bind, limits, transport, Optional.empty());
    }

    PeerNode(
            NodeIdentity self,
            SortedMap<Integer, HostPort> peers,
            HostPort bind,
            PeerLinkLimits limits,
            Transport transport,
            Optional<Executor> compressor)
            throws BindException {
        group = transport.newGroup(1, new DefaultThreadFactory("node" + self.nodeId(), true));
        loop = group.next();
        network = new Network(loop, transport, System::nanoTime).with(dns.resolver);
        Membership membership = new Membership(
                self,
                peers,
                known,
                Stream.concat(Stream.of(0, 1, 2), peers.keySet().stream())
                        .distinct()
                        .toList(),
                "a test");
        links = new PeerLinks(network, membership, limits, new Random(self.nodeId()), compressor, this::onLinkEvent);
        inbox = new PeerInbox(List.copyOf(peers.keySet()), 16, this::takeAll);
        server = new PeerServer(network, membership, inbox, links::reconnectNow);
        server.deliverTo(links);
        // Node 2 cannot dial node 1 to verify its process in these tests, so register that process directly.
        confirm(new KnownPeer(1, 101, 5, 9), false);
        server.open(bind);
    }

    /** Registers the process as the member, as if it had responded at the member's address. */
    void confirm(KnownPeer process, boolean isRejoining) {
        loop.submit(() -> known.processes().onResponse(process, isRejoining, known.revision()))
                .syncUninterruptibly();
    }

    void loseConnectionTo(int peer) {
        loop.submit(() -> known.processes().onNoResponse(peer)).syncUninterruptibly();
    }

    private void onLinkEvent(Input event) {
        if (event instanceof Input.LinkUp link) {
            up.add(link.peer());
        } else if (event instanceof Input.PeerGone link) {
            gone.add(link.peer());
        } else {
            lost.add(((Input.LinkLost) event).peer());
        }
    }

    static NodeIdentity identity(int nodeId) {
        return new NodeIdentity("test", nodeId, 100 + nodeId, 5, 9, false);
    }

    public static HostPort hostPort(InetSocketAddress address) {
        return new HostPort("127.0.0.1", address.getPort());
    }

    /** Runs {@code work} while the inbox is not drained. */
    void whileBusy(Callable<?> work) throws Exception {
        busy = true;
        work.call();
        busy = false;
        loop.submit(this::takeAll).sync();
    }

    private void takeAll() {
        if (busy) {
            return;
        }
        inbox.drain((from, message) -> received.add(new Input.Receive(from, (Message) message)), Integer.MAX_VALUE);
    }

    Input.Receive next() throws InterruptedException {
        Input.Receive next = received.poll(20, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no message in time");
        }
        return next;
    }

    @Override
    public void close() {
        if (loop.isShuttingDown()) {
            return;
        }
        server.close();
        links.close().join();
        dns.close();
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
