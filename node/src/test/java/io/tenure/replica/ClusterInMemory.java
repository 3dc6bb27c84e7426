package io.tenure.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayClient;
import io.tenure.gateway.GatewayFixture;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.txn.LeaseEnding;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.raft.Input;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Role;
import io.tenure.replica.history.HistoryStage;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.sim.world.DirectRequest;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.disk.MemoryDisk;
import io.tenure.storage.entry.TableHash;
import io.tenure.transport.client.MemoryClient;
import io.tenure.transport.peer.MalformedFrameException;
import io.tenure.transport.peer.PeerCodec;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Complete replicas with real settings, on one thread, with a simulated disk, network and clock. */
final class ClusterInMemory {
    /** Fails a test that waits for a condition that never becomes true. */
    private static final int TURNS_MAX = 2_000_000;

    private final Map<Integer, MemoryDisk> disks = new TreeMap<>();
    private final Map<Integer, Running> running = new TreeMap<>();
    private final Deque<Packet> wire = new ArrayDeque<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long now;
    private long requests;
    private int turns;
    private long usableBytes = 1L << 40;
    private Filter filter = (from, to, message) -> true;

    private UnaryOperator<Disk> wrapper = disk -> disk;
    private HistoryStage.Resources history =
            new HistoryStage.Resources(() -> Instant.EPOCH.plusNanos(now), 1 << 20, bytes -> {});
    private String heldRole = "";
    private MemoryBounds memory = MemoryBounds.NONE;
    private int partKeyBytesMax = LeaseEnding.KEY_BYTES_MAX;

    /** Decides which messages arrive. */
    interface Filter {
        boolean passes(int from, int to, PeerMessage message);
    }

    private record Packet(int from, int to, ByteString frame) {}

    /** A node's process. */
    private final class Running implements PeerSender {
        final int id;
        final PeerCodec codec;
        final Replica node;
        final List<Stage> moreStages = new ArrayList<>();
        PeerInbox inbox;

        MemoryClient client;
        long sleptNanos;

        Running(Settings settings) {
            id = settings.nodeId();
            codec = new PeerCodec(id);
            node = new Replica(
                    settings,
                    new Dependencies(
                            wrapper.apply(new ForwardingDisk(disk(id)) {
                                @Override
                                public long usableBytes(String directory) {
                                    return usableBytes;
                                }
                            }),
                            new OwnClock(),
                            random.split(),
                            bounds(),
                            this::connect,
                            Runnable::run,
                            Runnable::run,
                            new Dependencies.Tls(true, Map.of()),
                            history));
        }

        private final class OwnClock implements Clock {
            @Override
            public long nanoTime() {
                return now - sleptNanos;
            }

            @Override
            public long machineId() {
                return MachineId.of("node " + id);
            }
        }

        /** Converts a stage's timer from this node's clock to the cluster's. */
        long wakeAtNanos(Stage stage) {
            return Math.min(stage.wakeAtNanos(), Stage.NEVER - sleptNanos) + sleptNanos;
        }

        private PeerSender connect(NodeIdentity self, KnownPeers known, PeerInbox peers, Consumer<Input> linkEvents) {
            inbox = peers;

            return this;
        }

        @Override
        public boolean send(int peer, PeerMessage message) {
            return wire.add(new Packet(id, peer, codec.encode(message).toByteString()));
        }

        @Override
        public void shutOut(int peer) {
            throw new IllegalStateException("node " + peer + " has lost what it had acknowledged");
        }

        @Override
        public void flush() {
            // Nothing is buffered.
        }
    }

    /** Starts a node, with the files from its previous run if it had one. */
    void start(Settings settings) {
        Running started = new Running(settings);
        running.put(started.id, started);
        stagesOf(started.node).forEach(part -> part.stage().onStart());
        started.client =
                new MemoryClient(started.node.identity(), started.node.gateway(), Limits.VALUE_BYTES_MAX_HIGHEST);
        started.client.send(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.CLIENT)
                .build());
        receive(started, HelloReply.parser());
    }

    /** Stops a node without transferring its leadership. */
    void stop(int id) {
        stagesOf(running.remove(id).node).forEach(part -> part.stage().onClose());
    }

    /** Sends the request to the leader, and retries it until a leader with a lease responds. */
    ClientReply ask(ClientRequest.Builder request) {
        while (true) {
            Running leader = running.get(leader());
            leader.client.send(request.setId(++requests).build());
            ClientReply reply = receive(leader, ClientReply.parser());
            if (reply.getOutcome() != Outcome.NOT_LEADER && reply.getOutcome() != Outcome.NO_LEASE) {
                return reply;
            }
            turn();
        }
    }

    /** Waits for a leader, and returns its ID. */
    int leader() {
        await(() -> running.values().stream().anyMatch(each -> each.node.raft().role() == Role.LEADER));
        return running.values().stream()
                .filter(each -> each.node.raft().role() == Role.LEADER)
                .findFirst()
                .orElseThrow()
                .id;
    }

    /** Waits until all running nodes have applied the leader's whole log. */
    void settle() {
        int leader = leader();
        await(() -> {
            long last = running.get(leader).node.raft().log().lastIndex();
            return running.values().stream().allMatch(each -> each.node.store().appliedIndex() >= last);
        });
    }

    /** Removes a node without letting it close its files. */
    void kill(int id) {
        running.remove(id);
    }

    /** Stops a node and its monotonic clock while {@code meanwhile} runs. Messages to it are lost. */
    void suspend(int id, Runnable meanwhile) {
        Running suspended = running.remove(id);
        long sinceNanos = now;
        meanwhile.run();
        suspended.sleptNanos += now - sinceNanos;
        running.put(id, suspended);
    }

    Clock clock() {
        return () -> now;
    }

    /** Runs an additional stage on a node until that node stops. */
    void addStage(int id, Stage stage) {
        running.get(id).moreStages.add(stage);
    }

    Replica node(int id) {
        return running.get(id).node;
    }

    MemoryDisk disk(int id) {
        return disks.computeIfAbsent(id, each -> new MemoryDisk());
    }

    /** Sets the disk wrapper and the history resources for nodes that start from now on. */
    void equip(UnaryOperator<Disk> diskWrapper, HistoryStage.Resources resources) {
        wrapper = diskWrapper;
        history = resources;
    }

    /** Sets the disk wrapper for nodes that start from now on. */
    void wrapDisks(UnaryOperator<Disk> diskWrapper) {
        wrapper = diskWrapper;
    }

    /** Sets the memory limits for nodes that start from now on. */
    void limit(MemoryBounds bounds) {
        memory = bounds;
    }

    /** Sets the size of the keys in one part of a deletion, for nodes that start from now on. */
    void limitParts(int keyBytesMax) {
        partKeyBytesMax = keyBytesMax;
    }

    private Dependencies.Bounds bounds() {
        Dependencies.Bounds real = new Dependencies.Bounds(memory, TableHash.seeded(0));
        return new Dependencies.Bounds(
                real.leaseMillisMax(),
                real.sentMax(),
                memory,
                real.offersAtAnyDistance(),
                real.hash(),
                partKeyBytesMax);
    }

    /** Pauses the stages with this role name, and resumes all others. */
    void hold(String role) {
        heldRole = role;
    }

    void filter(Filter next) {
        filter = next;
    }

    /** Gives a node a message from a member that the test plays. */
    void receive(int from, int to, PeerMessage message) {
        running.get(to).inbox.offer(from, message);
    }

    /** Sets the free space that all disks report. */
    void setUsableBytes(long bytes) {
        usableBytes = bytes;
    }

    void passMillis(long millis) {
        long endNanos = now + TimeUnit.MILLISECONDS.toNanos(millis);
        await(() -> now >= endNanos);
    }

    void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            turn();
        }
    }

    private <M extends MessageLite> M receive(Running from, Parser<M> parser) {
        M message = from.client.receive(parser);
        for (; message == null; message = from.client.receive(parser)) {
            turn();
        }
        return message;
    }

    /** Delivers the messages and runs each stage once. If all are idle, advances the clock to the next timer. */
    private void turn() {
        if (++turns > TURNS_MAX) {
            throw new IllegalStateException("the awaited condition never became true");
        }
        int work = 0;
        for (int waiting = wire.size(); waiting > 0; waiting--) {
            work++;
            deliver(wire.remove());
        }
        long next = Stage.NEVER;
        for (Running each : running.values()) {
            for (Replica.Part part : stagesOf(each.node)) {
                if (part.stage().roleName().equals(heldRole)) {
                    continue;
                }
                work += part.stage().doWork();
                next = Math.min(next, each.wakeAtNanos(part.stage()));
            }
            for (Stage stage : each.moreStages) {
                work += stage.doWork();
                next = Math.min(next, stage.wakeAtNanos());
            }
        }
        if (work == 0 && wire.isEmpty()) {
            now = Math.max(now + 1, next);
        }
    }

    private void deliver(Packet packet) {
        Running to = running.get(packet.to);
        if (to != null && running.containsKey(packet.from)) {
            try {
                PeerMessage message = to.codec.decode(packet.from, PeerFrame.parseFrom(packet.frame));
                if (filter.passes(packet.from, packet.to, message)) {
                    to.inbox.offer(packet.from, message);
                }
            } catch (MalformedFrameException | InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    SessionOpened openSession() {
        return ask(ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .getSession();
    }

    /**
     * Sends a request to one node. The returned supplier runs the cluster until the response arrives. With
     * {@link GatewayFixture#STOPPED_CLOCK_MILLIS}, a lease may serve it.
     */
    Supplier<ClientReply> send(int id, Identity identity, ClientRequest.Builder request) {
        List<ClientReply> replies = new ArrayList<>();
        ClientGateway gateway = node(id).gateway();
        DirectRequest connection = new DirectRequest(replies::add);
        GatewayClient client = gateway.connect(new Caller(Caller.Port.CLIENT, "test", identity), connection);
        gateway.onRequest(GatewayFixture.connectedLongAgo(client), request.build());
        return () -> {
            await(() -> !replies.isEmpty());
            return replies.get(0);
        };
    }

    /** Returns the settings of one node in a cluster of three, with these YAML lines appended. */
    static Settings settings(int id, String more) {
        return Settings.parse("node.yaml", """
                nodeId: %d
                clusterId: test
                members:
                  - {id: 0, peer: "h:1", client: "h:2"}
                  - {id: 1, peer: "h:3", client: "h:4"}
                  - {id: 2, peer: "h:5", client: "h:6"}
                %s
                """.formatted(id, more));
    }

    private static List<Replica.Part> stagesOf(Replica node) {
        Stream<Replica.Part> always = Stream.of(
                node.historyStage(),
                node.logStage(),
                node.snapshotStage(),
                node.scrubStage(),
                node.backupStage(),
                node.checkStage(),
                node.dumpStage(),
                node.applierStage(),
                node.gatewayStage(),
                node.raftStage());
        return Stream.concat(always, node.auditStage().stream()).toList();
    }
}
