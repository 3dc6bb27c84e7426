package io.tenure.bench.measure.jmh;

import io.tenure.bench.harness.process.Await;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.protocol.HostPort;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import io.tenure.transport.peer.PeerLinkLimits;
import io.tenure.transport.peer.PeerLinks;
import io.tenure.transport.peer.PeerServer;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the round trip of an AppendEntry and its reply over real peer links on loopback, including encoding,
 * validation and queues. All work runs on two event loops, as with {@code threading: shared}. The Raft core and the
 * disk are excluded.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class ReplicateBenchmark extends Forked {
    private static final int ROUND_TRIPS = 64;
    private static final int LEADER = 0;
    private static final int FOLLOWER = 1;
    private static final EntryId PREV = new EntryId(1_000, Writes.TERM);

    /** The number of entries per message. */
    @Param({"1", "64"})
    public int batch;

    @Param("100")
    public int valueBytes;

    private final WaitingThread here = new WaitingThread();
    private final AtomicInteger left = new AtomicInteger();
    private Message request;
    private Message reply;
    private Side leader;
    private Side follower;

    /** Connects the network layers of two nodes. */
    @Setup
    public void setUp() throws BindException, InterruptedException {
        request = new Message.AppendEntry(
                Writes.TERM, PREV, Writes.batch(batch, valueBytes, 1), PREV.index(), 1_000, 1, 1);
        long match = PREV.index() + batch;
        reply = new Message.AppendEntryReply(Writes.TERM, 1, true, true, match, match, null, false);
        SortedMap<Integer, HostPort> addresses = new TreeMap<>();
        for (int id : List.of(LEADER, FOLLOWER)) {
            addresses.put(id, new HostPort("127.0.0.1", 0));
        }
        leader = new Side(LEADER, addresses, (from, message) -> onReply());
        follower = new Side(FOLLOWER, addresses, (from, message) -> follower.send(LEADER, reply));
        leader.connect(addresses);
        follower.connect(addresses);
        Await.until(() -> (leader.links.isUp(FOLLOWER) && follower.links.isUp(LEADER)), () -> "connected");
    }

    @TearDown
    public void tearDown() {
        leader.close();
        follower.close();
    }

    /** 64 round trips, one after the other; the score is for one. */
    @Benchmark
    @OperationsPerInvocation(ROUND_TRIPS)
    public int roundTrip() throws InterruptedException {
        left.set(ROUND_TRIPS);
        leader.network.loop().execute(() -> leader.send(FOLLOWER, request));
        here.awaitUntil(() -> left.get() == 0);
        return ROUND_TRIPS;
    }

    private void onReply() {
        if (left.decrementAndGet() == 0) {
            here.wake();
        } else {
            leader.send(FOLLOWER, request);
        }
    }

    /** The network layer of one node, with a callback in place of the Raft agent. */
    private final class Side implements Stage {
        private final Network network = Network.open(task -> new Thread(task, "benchmark-network"), System::nanoTime);
        private final Wakeup wakeup = new Wakeup();
        private final PeerInbox inbox = new PeerInbox(List.of(LEADER, FOLLOWER), 16, wakeup);
        private final PeerInbox.Receiver received;
        private final Membership membership;
        private final PeerServer server;
        private final NettyStageRunner runner;
        private PeerLinks links;

        Side(int id, SortedMap<Integer, HostPort> addresses, PeerInbox.Receiver received) throws BindException {
            this.received = received;
            NodeIdentity self = new NodeIdentity("benchmark", id, id + 1, 1, id + 1, false);
            membership = new Membership(
                    self,
                    addresses,
                    new KnownPeers(List.of(), known -> {}),
                    List.copyOf(addresses.keySet()),
                    "a benchmark");
            server = new PeerServer(network, membership, inbox, peer -> {});
            server.open(addresses.get(id));
            addresses.put(id, new HostPort("127.0.0.1", server.address().getPort()));
            runner = network.newRunner(here::fail);
            wakeup.connect(runner);
            runner.start(this);
        }

        void connect(SortedMap<Integer, HostPort> addresses) {
            links = new PeerLinks(
                    network,
                    new Membership(
                            membership.self(), addresses, membership.known(), List.of(LEADER, FOLLOWER), "a benchmark"),
                    PeerLinkLimits.of(64 << 20),
                    new SplittableRandom(1),
                    Optional.empty(),
                    event -> {});
            links.open();
        }

        void send(int peer, Message message) {
            if (!links.send(peer, message)) {
                here.fail(new IllegalStateException("the link to node " + peer + " is down or full"));
            }
            links.flush();
        }

        @Override
        public int doWork() {
            inbox.drain(received, 16);
            return inbox.isEmpty() ? 0 : 1;
        }

        @Override
        public long wakeAtNanos() {
            return NEVER;
        }

        @Override
        public String roleName() {
            return "benchmark-peer";
        }

        void close() {
            server.close();
            links.close().join();
            runner.stop().join();
            network.close();
        }
    }
}
