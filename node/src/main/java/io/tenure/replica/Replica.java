package io.tenure.replica;

import io.tenure.cluster.ClusterView;
import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.MemberFormats;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerRepairs;
import io.tenure.config.Settings;
import io.tenure.config.SettingsLimits;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.ClientRing;
import io.tenure.gateway.GatewayLimits;
import io.tenure.gateway.GatewaySeams;
import io.tenure.gateway.LeaseRead;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.DiskSpace;
import io.tenure.model.HistoryFeed;
import io.tenure.model.NodeStatus;
import io.tenure.model.PendingClusterTime;
import io.tenure.model.PlacementBoard;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.Response;
import io.tenure.model.SnapshotTask;
import io.tenure.model.WrittenSnapshot;
import io.tenure.protocol.Limits;
import io.tenure.protocol.TenureVersion;
import io.tenure.raft.Entry;
import io.tenure.raft.Freshness;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.Raft;
import io.tenure.raft.Recovered;
import io.tenure.raft.lease.Lease;
import io.tenure.replica.dump.DumpWriter;
import io.tenure.replica.placement.LeaderPlacement;
import io.tenure.server.HeapBudget;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.wal.DiskWatch;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.LogAgent;
import io.tenure.storage.wal.Recovery;
import io.tenure.storage.wal.Scrub;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node, put together: recovers its folder, makes its stages and what lies between them. Starts no thread and opens no
 * port: production and simulation give the stages their turns, each in its own way, and share everything here.
 */
public final class Replica {
    /** A stage and the bell that asks for its turn. */
    public record Part(Stage stage, Wakeup bell) {}

    private static final Logger LOGGER = LoggerFactory.getLogger(Replica.class);

    private static final int DELETIONS_SHARE = 4;

    /** Watches keep so much of recent changes, of older ones, and of entries that wait: no more than a share of the log's window. */
    private static final long HISTORY_BYTES_MAX = 4 << 20;

    private static final int HISTORY_SHARE = 4;

    private final Wakeup raftWakeup = new Wakeup();
    private final Wakeup logWakeup = new Wakeup();
    private final Wakeup applierWakeup = new Wakeup();
    private final Wakeup gatewayWakeup = new Wakeup();
    private final Wakeup dumpWakeup = new Wakeup();
    private final Wakeup snapshotWakeup = new Wakeup();
    private final Wakeup scrubWakeup = new Wakeup();

    private final NodeIdentity identity;
    private final StateFiles notes;
    private final MemberFormats formats;
    private final PendingClusterTime time;
    private final HistoryFeed history;
    private final StateMachine store;
    private final AtomicReference<Lease> lease = new AtomicReference<>();
    private final AtomicReference<NodeStatus> status = new AtomicReference<>();
    private final AtomicReference<Freshness> freshness = new AtomicReference<>();
    private final PlacementBoard board = new PlacementBoard();
    private final AtomicLong persistedSeq = new AtomicLong();
    private final AtomicLong commitIndex = new AtomicLong();
    private final AtomicReference<DiskSpace> disk = new AtomicReference<>(DiskSpace.UNKNOWN);
    private final Inbox<Input> completions = new Inbox<>(RaftRings.COMPLETIONS_MAX, raftWakeup);

    private final Journal journal;
    private final RaftAgent raftAgent;
    private final LogAgent logAgent;
    private final Applier applier;
    private final ClientGateway gateway;
    private final DumpWriter dump;
    private final SnapshotStage snapshotStage;
    private final ScrubStage scrubStage;

    /**
     * Recovers the node's folder and makes its stages.
     *
     * @throws io.tenure.storage.format.StorageException if the folder can't be used; the message says what to do
     */
    public Replica(Settings settings, Dependencies dependencies) {
        SettingsLimits limits = settings.limits();
        notes = StateFiles.of(dependencies.disk(), settings.nodeFolder(), settings.nodeId());
        SortedSet<Integer> emptyMembers =
                notes.members().hold(settings.memberIds(), settings.source().fileName());
        formats = new MemberFormats(settings.formatMax(), notes.formats().read(), logWakeup);
        store = new StateMachine(dependencies.memory());
        dump = dump(settings, dependencies);
        history = new HistoryFeed(
                Math.min(HISTORY_BYTES_MAX, limits.logWindowBytesMax() / HISTORY_SHARE), gatewayWakeup, logWakeup);
        Inbox<Response> replies = new Inbox<>(RaftRings.REPLIES_MAX, gatewayWakeup, raftWakeup);
        Inbox<ApplyBatch> batches = new Inbox<>(RaftRings.APPLY_BATCHES_MAX, applierWakeup, raftWakeup);
        Inbox<SnapshotTask> snapshotTasks = new Inbox<>(RaftRings.SNAPSHOT_TASKS_MAX, snapshotWakeup);
        applier = new Applier(store, dependencies.clock(), batches, replies, snapshotTasks, this::onApplied);
        SessionTable sessions = new SessionTable(limits.sessionsMax(), limits.requestWindow(), HeapBudget.numbersMax());
        Replay replay = new Replay(sessions, store, applier, dependencies.background());
        journal = replay.openJournal(settings, dependencies);
        Recovery recovery = journal.recovery();
        sessions.onTagsLost(Math.min(recovery.tagsLostUpTo(), recovery.log().lastIndex()));

        commitIndex.set(recovery.commitIndex());
        time = new PendingClusterTime(
                notes.time().read(replay.time(recovery.log().last().term())), logWakeup);
        identity = identity(settings, recovery, dependencies.random().nextLong(1, Long.MAX_VALUE));
        AtomicReference<List<KnownPeer>> knownPeers = new AtomicReference<>(recovery.peers());
        AtomicReference<List<KnownPeer>> notedPeers = new AtomicReference<>(recovery.peers());
        KnownPeers known =
                new KnownPeers(recovery.peers(), peers -> remember(knownPeers, peers), notedPeers::get, formats);
        PeerInbox peers = new PeerInbox(settings.peerIds(), RaftRings.PEER_MESSAGES_MAX, raftWakeup);
        Inbox<Persist> persists = new Inbox<>(RaftRings.PERSISTS_MAX, logWakeup, raftWakeup);
        Inbox<Output.DiskTask> diskTasks = new Inbox<>(RaftRings.DISK_TASKS_MAX, logWakeup);
        PeerRepairs repairs = new PeerRepairs(logWakeup, raftWakeup);
        Inbox<WrittenSnapshot> writtenSnapshots = new Inbox<>(RaftRings.SNAPSHOT_TASKS_MAX, logWakeup);
        AtomicReference<ReceivedSnapshot> received = new AtomicReference<>();
        ClientRing clients = new ClientRing(limits.clientRingBytes(), Limits.KEY_BYTES_MAX + limits.valueBytesMax());
        RaftRings rings = new RaftRings(
                peers,
                clients,
                completions,
                persistedSeq,
                persists,
                diskTasks,
                repairs,
                dependencies.links().connect(identity, known, peers, completions),
                batches,
                replies,
                lease,
                status,
                commitIndex,
                received,
                freshness,
                store,
                disk,
                time,
                // Rings nobody: the answer that follows does.
                new Inbox<>(RaftRings.APPLY_BATCHES_MAX, () -> {}));
        raftAgent = raftAgent(settings, dependencies, emptyMembers, sessions, replay, rings);

        LogAgent.SnapshotSeams snapshotSeams = snapshotSeams(settings, dependencies, writtenSnapshots, received);
        LogAgent.PeerSeams peerSeams = peerSeams(dependencies, knownPeers, notedPeers, repairs);
        logAgent = logAgent(settings, dependencies, persists, diskTasks, snapshotSeams, peerSeams);
        snapshotStage = snapshotStage(settings, dependencies, snapshotTasks, writtenSnapshots);
        scrubStage = scrubStage(settings, dependencies);
        gateway = gateway(settings, dependencies, rings);
    }

    private void onApplied(long firstIndex, List<Entry> entries, boolean leader) {
        history.onApplied(firstIndex, entries);
        dump.applied(firstIndex, entries, leader);
    }

    private RaftAgent raftAgent(
            Settings settings,
            Dependencies dependencies,
            SortedSet<Integer> emptyMembers,
            SessionTable sessions,
            Replay replay,
            RaftRings rings) {
        Raft raft = raft(settings, dependencies, journal.recovery());
        emptyMembers.forEach(peer -> raft.step(dependencies.clock().nanoTime(), new Input.KnownEmpty(peer)));
        SnapshotSchedule schedule = new SnapshotSchedule(
                settings.snapshots().everyLogBytes(),
                lateShare(settings),
                journal.recovery().snapshot(),
                journal.snapshotBytes(),
                replay.committedBytes());
        TransactionRules rules = new TransactionRules(
                settings.limits().valueBytesMax(), settings.nodeId(), settings.memberIds(), formats);
        return new RaftAgent(
                raft,
                sessions,
                schedule,
                new LeaderPlacement(settings, board),
                rules,
                dependencies.clock(),
                rings,
                dump);
    }

    /** What of the disk is kept for the rest of the next snapshot, and for deletions until that has freed the log. Any thread. */
    private long wayOutBytes() {
        long snapshotBytes = store.snapshotBytes();
        return Math.max(0, snapshotBytes - snapshotStage.writtenBytes()) + snapshotBytes / DELETIONS_SHARE;
    }

    private DumpWriter dump(Settings settings, Dependencies dependencies) {
        Disk withoutWayOut = new ForwardingDisk(dependencies.disk()) {
            @Override
            public long usableBytes(String folder) throws IOException {
                return Math.max(0, super.usableBytes(folder) - wayOutBytes());
            }
        };
        return new DumpWriter(
                withoutWayOut,
                settings.nodeFolder(),
                settings.nodeId(),
                settings.dump(),
                settings.limits().diskReserveBytes(),
                dependencies.clock(),
                dumpWakeup);
    }

    private static LogAgent.SnapshotSeams snapshotSeams(
            Settings settings,
            Dependencies dependencies,
            Inbox<WrittenSnapshot> written,
            AtomicReference<ReceivedSnapshot> received) {
        return new LogAgent.SnapshotSeams(
                settings.snapshots().keepLogBytes(),
                written,
                content -> dependencies.afterDisk().accept(() -> received.set(content)));
    }

    private LogAgent.PeerSeams peerSeams(
            Dependencies dependencies,
            AtomicReference<List<KnownPeer>> known,
            AtomicReference<List<KnownPeer>> noted,
            PeerRepairs repairs) {
        return new LogAgent.PeerSeams(
                known::get,
                onDisk -> dependencies.afterDisk().accept(() -> noted.set(onDisk)),
                repairs,
                answer -> dependencies.afterDisk().accept(() -> repairs.answer(answer)),
                formats,
                notes.formats());
    }

    private void remember(AtomicReference<List<KnownPeer>> known, List<KnownPeer> peers) {
        known.set(peers);
        logWakeup.wake();
    }

    private static double lateShare(Settings settings) {
        List<Integer> ids =
                settings.members().stream().map(Settings.Member::id).sorted().toList();
        return SnapshotSchedule.lateShare(ids.indexOf(settings.nodeId()), ids.size());
    }

    private static NodeIdentity identity(Settings settings, Recovery recovery, long bootId) {
        return new NodeIdentity(
                settings.clusterId(),
                settings.nodeId(),
                recovery.incarnation(),
                recovery.bootCount(),
                bootId,
                recovery.hardState().rejoining());
    }

    private LogAgent logAgent(
            Settings settings,
            Dependencies dependencies,
            Inbox<Persist> persists,
            Inbox<Output.DiskTask> diskTasks,
            LogAgent.SnapshotSeams snapshots,
            LogAgent.PeerSeams peers) {
        return new LogAgent(
                journal,
                dependencies.clock(),
                persists,
                diskTasks,
                commitIndex::get,
                seq -> dependencies.afterDisk().accept(() -> {
                    persistedSeq.set(seq);
                    raftWakeup.wake();
                }),
                done -> dependencies.afterDisk().accept(() -> offerCompletion(completions, done)),
                snapshots,
                peers,
                new LogAgent.KeySeams(
                        time,
                        notes.time(),
                        history,
                        read -> dependencies.afterDisk().accept(() -> history.answer(read))),
                new DiskWatch(
                        dependencies.disk(),
                        settings.nodeFolder(),
                        dependencies.clock(),
                        settings.limits().diskReserveBytes(),
                        this::wayOutBytes,
                        space -> dependencies.afterDisk().accept(() -> onDiskSpace(space))));
    }

    private Raft raft(Settings settings, Dependencies dependencies, Recovery recovery) {
        return new Raft(
                settings.toParameters().withSentMax(dependencies.sentMax()),
                new Recovered(recovery.hardState(), recovery.commitIndex(), recovery.log(), time.wanted()),
                LineEncoder::noOp,
                dependencies.random(),
                dependencies.clock().nanoTime());
    }

    private SnapshotStage snapshotStage(
            Settings settings, Dependencies dependencies, Inbox<SnapshotTask> tasks, Inbox<WrittenSnapshot> written) {
        return new SnapshotStage(
                dependencies.disk(),
                settings.nodeFolder(),
                dependencies.clock(),
                settings.snapshots().bytesPerSecondMax(),
                settings.limits().diskReserveBytes() / 2,
                tasks,
                store,
                dependencies.background(),
                applierWakeup,
                each -> dependencies.afterDisk().accept(() -> offerWritten(written, each)));
    }

    private ScrubStage scrubStage(Settings settings, Dependencies dependencies) {
        Scrub scrub = new Scrub(dependencies.disk(), settings.nodeFolder(), this::mendMetadata);
        return new ScrubStage(scrub, this::verifyNotes, dependencies.clock(), settings.scrub());
    }

    private void verifyNotes() {
        List<String> problems = notes.verify();
        if (!problems.isEmpty()) {
            LOGGER.warn(
                    "Corrupt data: {}. The node repairs it from memory. Check the disk, which may be failing",
                    String.join("; ", problems));
            logAgent.repairNotes(notes);
            logWakeup.wake();
        }
    }

    /** What a copy says is in the journal's memory, too. */
    private void mendMetadata(String problems) {
        LOGGER.warn(
                "Corrupt data: {}. The node rewrites it from memory. Check the disk, which may be failing", problems);
        logAgent.mendMetadata();
        logWakeup.wake();
    }

    private void onDiskSpace(DiskSpace space) {
        DiskSpace before = disk.getAndSet(space);
        boolean wasFull = before.isFull();
        raftWakeup.wake();
        if (space.isFull() && !wasFull) {
            LOGGER.warn(
                    "{} (limits.diskReserveBytes, dataBytesMax). This node accepts"
                            + " no writes until you free disk space; reads continue",
                    space);
        } else if (space.isScarce() && !before.isScarce()) {
            LOGGER.warn("{}", space);
        } else if ((wasFull || before.isScarce()) && !space.isFull() && !space.isScarce()) {
            LOGGER.info("the disk of {} has free space again: {} bytes", space.folder(), space.usableBytes());
        }
    }

    private ClientGateway gateway(Settings settings, Dependencies dependencies, RaftRings rings) {
        SettingsLimits limits = settings.limits();
        return new ClientGateway(
                clusterView(settings),
                new LeaseRead(lease::get, store, dependencies.clock(), KeyHash::of),
                new GatewaySeams(
                        rings.clients(),
                        raftWakeup,
                        this::offerTransfer,
                        rings.replies(),
                        status::get,
                        freshness::get,
                        settings.clockDriftMax(),
                        store,
                        dependencies.clock(),
                        board,
                        rings.sender()::refusal,
                        numbers(),
                        history,
                        rings.commitTimes()),
                new GatewayLimits(
                        limits.keyBytesMax(),
                        limits.valueBytesMax(),
                        limits.outstandingRequestsMax(),
                        limits.outstandingPerConnectionMax(),
                        limits.requestWindow()),
                dump);
    }

    public static ClusterView clusterView(Settings settings) {
        return new ClusterView(settings.clusterId(), settings.nodeId(), settings.addresses(Settings.Member::client));
    }

    /** What can be watched beside the core's own figures, by the names under which {@code kv status -o json} tells it. */
    private SortedMap<String, LongSupplier> numbers() {
        SortedMap<String, LongSupplier> numbers = new TreeMap<>();
        numbers.put("dataBytes", store::dataBytes);
        numbers.put("dataBytesMax", store::dataBytesMax);
        numbers.put("dumpErrors", dump::errors);
        numbers.put("expiringKeys", store.deadlines()::size);
        numbers.put("format", () -> store.switchIndex() > 0 ? Format.LATEST : Format.FIRST);
        numbers.put("heldBytes", store::heldBytes);
        numbers.put("scrubPasses", scrubStage::passes);
        long version = TenureVersion.toNumber(TenureVersion.current());
        numbers.put(TenureVersion.NUMBER_NAME, () -> version);
        numbers.put("watchers", () -> gateway.watchers());
        return numbers;
    }

    public NodeIdentity identity() {
        return identity;
    }

    public ClientGateway gateway() {
        return gateway;
    }

    public RaftMeter raftMeter() {
        return raftAgent.meter();
    }

    public StateMachine store() {
        return store;
    }

    /** The core; to look at from the raft agent's thread, or from a simulator. */
    public Raft raft() {
        return raftAgent.raft();
    }

    /**
     * Has the node lead no more, and never again: it hands over, or says that its lease is over.
     *
     * @return done when the rest of the node may be stopped; without that it may be as well, as a process may always end
     */
    public CompletableFuture<Void> resign(long patienceNanos) {
        return completions.offer(new Input.Stop(patienceNanos))
                ? raftAgent.resigned()
                : CompletableFuture.completedFuture(null);
    }

    private boolean offerTransfer(Input.Transfer transfer) {
        return completions.hasRoomFor(RaftRings.COMPLETIONS_RESERVED) && completions.offer(transfer);
    }

    /** The lease as readers see it. */
    public AtomicReference<Lease> lease() {
        return lease;
    }

    /** How the node sees itself. */
    public AtomicReference<NodeStatus> status() {
        return status;
    }

    public Part raftStage() {
        return new Part(raftAgent, raftWakeup);
    }

    public Part applierStage() {
        return new Part(applier, applierWakeup);
    }

    public Part gatewayStage() {
        return new Part(gateway, gatewayWakeup);
    }

    /** Owns the disk, and closes the journal at its end. */
    public Part logStage() {
        return new Part(logAgent, logWakeup);
    }

    /** Writes and loads snapshots. */
    public Part snapshotStage() {
        return new Part(snapshotStage, snapshotWakeup);
    }

    /** Reads all files to find rot. */
    public Part scrubStage() {
        return new Part(scrubStage, scrubWakeup);
    }

    /** Last entry that is durable; of the log stage's thread, or once that is closed. */
    public long lastIndex() {
        return journal.lastIndex();
    }

    /** Times that all files were read since the start, and found good. Any thread. */
    public long scrubPasses() {
        return scrubStage.passes();
    }

    /** Writes {@code dump.txt}. */
    public Part dumpStage() {
        return new Part(dump, dumpWakeup);
    }

    /** All stages. */
    public List<Part> stages() {
        return List.of(
                logStage(), snapshotStage(), scrubStage(), dumpStage(), applierStage(), gatewayStage(), raftStage());
    }

    private static void offerWritten(Inbox<WrittenSnapshot> written, WrittenSnapshot each) {
        if (!written.offer(each)) {
            throw new IllegalStateException("more snapshots than tasks for them");
        }
    }

    private static void offerCompletion(Inbox<Input> completions, Input completion) {
        if (!completions.offer(completion)) {
            throw new IllegalStateException("more completions than requests for them");
        }
    }
}
