package io.tenure.server;

import io.tenure.api.forward.Forwarder;
import io.tenure.api.http.Serving;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.cluster.LinkListener;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.config.SettingsLimits;
import io.tenure.config.SettingsTiming;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.raft.Input;
import io.tenure.raft.Parameters;
import io.tenure.replica.Dependencies;
import io.tenure.replica.RaftRings;
import io.tenure.replica.Replica;
import io.tenure.replica.ReplicaRepair;
import io.tenure.server.metrics.TimedDisk;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.LatencyHistogram;
import io.tenure.stage.Stage;
import io.tenure.stage.StageThread;
import io.tenure.stage.Wakeable;
import io.tenure.stage.Wakeup;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.QuotaDisk;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServer;
import io.tenure.transport.client.ClientServerLimits;
import io.tenure.transport.peer.PeerLinkLimits;
import io.tenure.transport.peer.PeerLinks;
import io.tenure.transport.peer.PeerServer;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a node in its process: the stages of a {@link Replica}, or of a {@link ReplicaRepair}, with real threads,
 * disk, clock and network. {@code threading: shared} puts network, core and applier on one event loop; {@code dedicated} gives
 * each its thread; the disk always has its own, and so have {@code dump.txt}, snapshots and the scrub. Opened and closed by
 * one thread.
 */
final class ReplicaHost implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(TenureNode.class);

    /** What a stop gives a successor to take over. */
    private static final long HANDOVER_MILLIS_MAX = 1_000;

    /** What a stop waits for it, and for the successor to make itself known. */
    private static final long RESIGN_MILLIS_MAX = 3_000;

    private static final int USUAL_KEY_BYTES = 16;
    private static final int USUAL_VALUE_BYTES = 100;

    private final Settings settings;
    private final Clock clock;
    private final Network network;
    private final Executor background;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final List<StageThread> threads = new ArrayList<>();
    private final List<NettyStageRunner> runners = new ArrayList<>();

    /** Stages that hold files and have no thread yet that would close them. */
    private final List<Stage> unstarted = new ArrayList<>();

    private final LatencyHistogram forces;
    private final RedisListeners redis;

    private Replica replica;
    private NettyStageRunner forwarding;
    private PeerLinks links;
    private PeerServer peerServer;
    /** Looked at by any thread; the others by the one that opens and closes. */
    private volatile ClientServer clientServer;

    /** Null unless it serves. Looked at by any thread. */
    private volatile Open open;

    private volatile boolean isRepairing;

    /** A run that serves. */
    record Open(Replica assembly, Serving serving) {}

    /**
     * Prepares a run.
     *
     * @param background for long work beside the stages: filling the table, giving back the room of files
     * @param forces takes the times of the log's forces
     * @param onFailure takes what ends the run before its time: the first cause, and each failure of the disk; on any thread
     */
    ReplicaHost(
            Settings settings,
            Clock clock,
            Network network,
            Executor background,
            LatencyHistogram forces,
            Consumer<Throwable> onFailure) {
        this.settings = settings;
        this.clock = clock;
        this.network = network;
        this.background = background;
        this.onFailure = onFailure;
        this.forces = forces;
        redis = new RedisListeners(settings);
    }

    /**
     * Recovers the folder, then listens, then takes part.
     *
     * @throws SettingsException if a port is taken; the message names it
     * @throws io.tenure.storage.format.CorruptionException if the folder must be repaired first
     * @throws io.tenure.storage.format.StorageException if the folder can't be used; the message says what to do
     */
    void open() {
        replica = new Replica(settings, seams());
        unstarted.addAll(List.of(
                replica.snapshotStage().stage(),
                replica.scrubStage().stage(),
                replica.dumpStage().stage(),
                replica.logStage().stage()));
        NodeIdentity self = replica.identity();
        ClientServerLimits limits = clientLimits(settings, FileDescriptors.connectionsMax(settings, true));
        ClientServer clients = new ClientServer(network, self, replica.gateway(), limits);
        Wakeup forwarderWakeup = new Wakeup();
        Forwarder forwarder = settings.hasRedisOrHttp() ? forwarder(forwarderWakeup) : null;
        peerServer.announce(redis.open(redisNode(forwarder), limits));
        bind(settings.peerBind(), peerServer::open);
        bind(settings.clientBind(), clients::open);
        clientServer = clients;
        startStages();
        if (forwarder != null) {
            forwarding = startOnLoop(new Replica.Part(forwarder, forwarderWakeup));
        }
        links.open();
        open = new Open(
                replica,
                new Serving(
                        network,
                        replica.gateway(),
                        forwarder,
                        replica.raftMeter()::isRejoining,
                        replica.store()::switchIndex));
        LOGGER.info(
                "node {} of cluster {} runs: clients {}, peers {}, boot {}, {} threading, transport {}",
                settings.nodeId(),
                settings.clusterId(),
                clients.address(),
                peerServer.address(),
                self.bootCount(),
                settings.threading(),
                network.transport().name());
        tellOfRoom(replica.store());
        if (self.rejoining()) {
            LOGGER.warn(
                    "node {} is rejoining, because it has lost its votes and lease promises. It will not vote"
                            + " until every other member has responded and it has caught up with the leader",
                    settings.nodeId());
        }
    }

    private Forwarder forwarder(Wakeup wakeup) {
        return new Forwarder(
                network,
                Replica.clusterView(settings),
                replica.gateway(),
                settings.limits().valueBytesMax(),
                new SplittableRandom(),
                wakeup);
    }

    private RedisNode redisNode(Forwarder forwarder) {
        StateMachine store = replica.store();
        return new RedisNode(
                network,
                Replica.clusterView(settings),
                replica.gateway(),
                forwarder,
                replica.status()::get,
                links::redisAddresses,
                store::size,
                store.deadlines()::size);
    }

    /** Empty before it serves, and once it is being closed. Any thread. */
    Optional<Open> serving() {
        return Optional.ofNullable(open);
    }

    /** Any thread. */
    boolean isRepairing() {
        return isRepairing;
    }

    private static void tellOfRoom(StateMachine store) {
        long left = store.dataBytesMax() - store.dataBytes();
        LOGGER.info(
                "keys and values use {} MiB of memory, and the limit is {} MiB: that"
                        + " leaves space for {} more keys of {} bytes with values of {} bytes",
                store.dataBytes() >> 20,
                store.dataBytesMax() >> 20,
                Math.max(0, left) / store.addedBytes(USUAL_KEY_BYTES, USUAL_VALUE_BYTES),
                USUAL_KEY_BYTES,
                USUAL_VALUE_BYTES);
    }

    /**
     * Repairs the folder with the help of the peers, and takes no part.
     *
     * @param lastIndex last entry that was durable when an earlier run ended; 0 if that is not known
     * @param done runs once there is nothing left to repair
     * @throws io.tenure.storage.format.StorageException if the folder can't be used, or peers can't help
     */
    void openForRepair(long lastIndex, Runnable done) {
        isRepairing = true;
        Replica.Part repair = new ReplicaRepair(settings, seams(), lastIndex, done).repairStage();
        unstarted.add(repair.stage());
        StageThread thread = newThread(repair);
        bind(settings.peerBind(), peerServer::open);
        links.open();
        unstarted.clear();
        thread.start();
    }

    /** Where clients connect; while nobody listens, where they will. */
    int clientPort() {
        ClientServer server = clientServer;
        return server == null ? settings.clientBind().port() : server.address().getPort();
    }

    /** Last entry that was durable when the run, which is closed, came to its end; 0 if it never began. */
    long lastIndex() {
        return replica == null ? 0 : replica.lastIndex();
    }

    /** Whether all files were read since the run began, and found good. */
    boolean isScrubbed() {
        return replica != null && replica.scrubPasses() > 0;
    }

    /** Leads no more, stops taking requests, finishes the writes under way, and closes the journal. */
    @Override
    public void close() {
        resign();
        if (open != null && !failed.get()) {
            redis.drain();
        }
        open = null;
        if (forwarding != null) {
            // What is still under way is answered with what is known of it: cut off, its client would send it again.
            forwarding.stop().join();
        }
        redis.close();
        if (clientServer != null) {
            clientServer.close();
        }
        if (peerServer != null) {
            peerServer.close();
        }
        if (links != null) {
            links.close().join();
        }
        runners.forEach(runner -> runner.stop().join());
        for (int last = threads.size() - 1; last >= 0; last--) {
            threads.get(last).close();
        }
        // A run that got no further than to its files: whoever comes next needs the folder.
        unstarted.forEach(Stage::onClose);
        unstarted.clear();
    }

    /** Who leads hands over first, so that clients go on elsewhere at once; if that takes too long they find out later. */
    private void resign() {
        if (clientServer == null || failed.get()) {
            return;
        }
        try {
            replica.resign(TimeUnit.MILLISECONDS.toNanos(HANDOVER_MILLIS_MAX))
                    .get(RESIGN_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOGGER.warn("the leadership transfer did not finish within {} ms; stopping anyway", RESIGN_MILLIS_MAX);
        } catch (ExecutionException e) {
            LOGGER.warn("the leadership transfer failed; stopping anyway", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Dependencies seams() {
        long bytesMax = settings.limits().dataBytesMax();
        Disk disk = new TimedDisk(new FileDisk(background), clock, forces);
        return new Dependencies(
                bytesMax == SettingsLimits.NO_QUOTA ? disk : new QuotaDisk(disk, settings.nodeFolder(), bytesMax),
                clock,
                new SplittableRandom(),
                SettingsTiming.LEASE_MILLIS_MAX,
                Parameters.SENT_MAX,
                (self, known, peers, completions) -> connect(
                        new Membership(
                                self,
                                settings.addresses(Settings.Member::peer),
                                known,
                                settings.memberIds(),
                                settings.source().fileName()),
                        peers,
                        completions),
                HeapBudget.forData(settings.limits()),
                Runnable::run,
                background);
    }

    /** Of each listener for clients, whatever their protocol. */
    static ClientServerLimits clientLimits(Settings settings, int connectionsMax) {
        SettingsLimits limits = settings.limits();
        ClientServerLimits defaults = ClientServerLimits.defaults(limits.valueBytesMax());
        // Clients ask for no longer key than they are told, but this node may hold some from before its limit was
        // lowered.
        return new ClientServerLimits(
                connectionsMax,
                Limits.KEY_BYTES_MAX,
                limits.valueBytesMax(),
                defaults.unreadBytesMax(),
                defaults.handshakeMillisMax());
    }

    private static PeerLinkLimits linkLimits(SettingsLimits limits) {
        PeerLinkLimits defaults = PeerLinkLimits.defaults();
        return new PeerLinkLimits(
                limits.peerQueueBytesMax(),
                defaults.reconnectMillisMin(),
                defaults.reconnectMillisMax(),
                defaults.connectMillisMax());
    }

    private void bind(HostPort address, OptionalPorts.Port port) {
        try {
            port.open(address);
        } catch (BindException e) {
            throw AbsentAddressException.refine(settings.notBound(address, e.getMessage()), address);
        }
    }

    private PeerSender connect(Membership membership, PeerInbox peers, Inbox<Input> completions) {
        links = new PeerLinks(
                network, membership, linkLimits(settings.limits()), new SplittableRandom(), new LinkHints(completions));
        peerServer = new PeerServer(network, membership, peers, links::reconnectNow);
        return links;
    }

    /** What the core is told of links: hints that may be lost, as messages find out as well, a little later. */
    private record LinkHints(Inbox<Input> completions) implements LinkListener {
        @Override
        public void up(int peer) {
            tell(new Input.LinkUp(peer));
        }

        @Override
        public void gone(int peer) {
            tell(new Input.PeerGone(peer));
        }

        @Override
        public void lost(int peer) {
            tell(new Input.LinkLost(peer));
        }

        private void tell(Input hint) {
            if (completions.hasRoomFor(RaftRings.COMPLETIONS_RESERVED) && !completions.offer(hint)) {
                LOGGER.debug("dropped the hint {}: the queue is full", hint);
            }
        }
    }

    private void startStages() {
        unstarted.clear();
        newThread(replica.dumpStage()).start();
        newThread(replica.logStage()).start();
        newThread(replica.snapshotStage()).start();
        newThread(replica.scrubStage()).start();
        boolean shared = settings.threading() == Settings.Threading.SHARED;
        for (Replica.Part each : List.of(replica.applierStage(), replica.raftStage())) {
            if (shared) {
                startOnLoop(each);
            } else {
                newThread(each).start();
            }
        }
        startOnLoop(replica.gatewayStage());
    }

    private StageThread newThread(Replica.Part each) {
        StageThread thread = new StageThread(each.stage(), clock, this::fail);
        threads.add(thread);
        connect(each, thread);
        return thread;
    }

    private NettyStageRunner startOnLoop(Replica.Part each) {
        NettyStageRunner runner = network.newRunner(this::fail);
        runners.add(runner);
        connect(each, runner);
        runner.start(each.stage());
        return runner;
    }

    private static void connect(Replica.Part each, Wakeable runner) {
        each.bell().connect(runner);
    }

    /** A stage can't go on. Any thread. */
    void fail(Throwable cause) {
        // A disk that fails is final, even if there was damage before.
        if (failed.compareAndSet(false, true) || cause instanceof JournalFailure) {
            onFailure.accept(cause);
        }
    }
}
