package io.tenure.node;

import io.tenure.disk.Disk;
import io.tenure.disk.ForwardingDisk;
import io.tenure.entry.Format;
import io.tenure.entry.KeyHash;
import io.tenure.entry.LineEncoder;
import io.tenure.folder.NoteFiles;
import io.tenure.handoff.Answer;
import io.tenure.handoff.ApplyBatch;
import io.tenure.handoff.Bell;
import io.tenure.handoff.DiskSpace;
import io.tenure.handoff.HistoryFeed;
import io.tenure.handoff.Inbox;
import io.tenure.handoff.NodeStatus;
import io.tenure.handoff.PlacementBoard;
import io.tenure.handoff.ReceivedSnapshot;
import io.tenure.handoff.SnapshotTask;
import io.tenure.handoff.Stage;
import io.tenure.handoff.TimeNote;
import io.tenure.handoff.WrittenSnapshot;
import io.tenure.journal.DiskWatch;
import io.tenure.journal.Journal;
import io.tenure.journal.LogAgent;
import io.tenure.journal.Recovery;
import io.tenure.journal.Scrub;
import io.tenure.net.ClientGateway;
import io.tenure.net.ClientRing;
import io.tenure.net.ClusterView;
import io.tenure.net.GatewayLimits;
import io.tenure.net.GatewaySeams;
import io.tenure.net.KnownPeers;
import io.tenure.net.LeaseRead;
import io.tenure.net.NodeIdentity;
import io.tenure.node.dump.DumpWriter;
import io.tenure.node.placement.LeaderPlacement;
import io.tenure.node.settings.Settings;
import io.tenure.node.settings.SettingsLimits;
import io.tenure.peer.KnownPeer;
import io.tenure.peer.MemberFormats;
import io.tenure.peer.PeerInbox;
import io.tenure.peer.PeerRepairs;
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
import io.tenure.store.Applier;
import io.tenure.store.SessionTable;
import io.tenure.store.StateMachine;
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
final class NodeAssembly {
    /** A stage and the bell that asks for its turn. */
    record Part(Stage stage, Bell bell) {}

    private static final Logger LOGGER = LoggerFactory.getLogger(NodeAssembly.class);

    private static final int DELETIONS_SHARE = 4;

    /** Watches keep so much of recent changes, of older ones, and of entries that wait: no more than a share of the log's window. */
    private static final long HISTORY_BYTES_MAX = 4 << 20;

    private static final int HISTORY_SHARE = 4;

    private final Bell raftBell = new Bell();
    private final Bell logBell = new Bell();
    private final Bell applierBell = new Bell();
    private final Bell gatewayBell = new Bell();
    private final Bell dumpBell = new Bell();
    private final Bell snapshotBell = new Bell();
    private final Bell scrubBell = new Bell();

    private final NodeIdentity identity;
    private final NoteFiles notes;
    private final MemberFormats formats;
    private final TimeNote time;
    private final HistoryFeed history;
    private final StateMachine store;
    private final AtomicReference<Lease> lease = new AtomicReference<>();
    private final AtomicReference<NodeStatus> status = new AtomicReference<>();
    private final AtomicReference<Freshness> freshness = new AtomicReference<>();
    private final PlacementBoard board = new PlacementBoard();
    private final AtomicLong persistedSeq = new AtomicLong();
    private final AtomicLong commitIndex = new AtomicLong();
    private final AtomicReference<DiskSpace> disk = new AtomicReference<>(DiskSpace.UNKNOWN);
    private final Inbox<Input> completions = new Inbox<>(RaftRings.COMPLETIONS_MAX, raftBell);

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
     * @throws io.tenure.folder.JournalException if the folder can't be used; the message says what to do
     */
    NodeAssembly(Settings settings, Seams seams) {
        SettingsLimits limits = settings.limits();
        notes = NoteFiles.of(seams.disk(), settings.nodeFolder(), settings.nodeId());
        SortedSet<Integer> emptyMembers =
                notes.members().hold(settings.memberIds(), settings.source().fileName());
        formats = new MemberFormats(settings.formatMax(), notes.formats().read(), logBell);
        store = new StateMachine(seams.memory());
        dump = dump(settings, seams);
        history = new HistoryFeed(
                Math.min(HISTORY_BYTES_MAX, limits.logWindowBytesMax() / HISTORY_SHARE), gatewayBell, logBell);
        Inbox<Answer> replies = new Inbox<>(RaftRings.REPLIES_MAX, gatewayBell, raftBell);
        Inbox<ApplyBatch> batches = new Inbox<>(RaftRings.APPLY_BATCHES_MAX, applierBell, raftBell);
        Inbox<SnapshotTask> snapshotTasks = new Inbox<>(RaftRings.SNAPSHOT_TASKS_MAX, snapshotBell);
        applier = new Applier(store, seams.clock(), batches, replies, snapshotTasks, this::onApplied);
        SessionTable sessions = new SessionTable(limits.sessionsMax(), limits.requestWindow(), Heap.numbersMax());
        Replay replay = new Replay(sessions, store, applier, seams.background());
        journal = replay.openJournal(settings, seams);
        Recovery recovery = journal.recovery();
        sessions.onTagsLost(Math.min(recovery.tagsLostUpTo(), recovery.log().lastIndex()));

        commitIndex.set(recovery.commitIndex());
        time = new TimeNote(notes.time().read(replay.time(recovery.log().last().term())), logBell);
        identity = identity(settings, recovery, seams.random().nextLong(1, Long.MAX_VALUE));
        AtomicReference<List<KnownPeer>> knownPeers = new AtomicReference<>(recovery.peers());
        AtomicReference<List<KnownPeer>> notedPeers = new AtomicReference<>(recovery.peers());
        KnownPeers known =
                new KnownPeers(recovery.peers(), peers -> remember(knownPeers, peers), notedPeers::get, formats);
        PeerInbox peers = new PeerInbox(settings.peerIds(), RaftRings.PEER_MESSAGES_MAX, raftBell);
        Inbox<Persist> persists = new Inbox<>(RaftRings.PERSISTS_MAX, logBell, raftBell);
        Inbox<Output.DiskTask> diskTasks = new Inbox<>(RaftRings.DISK_TASKS_MAX, logBell);
        PeerRepairs repairs = new PeerRepairs(logBell, raftBell);
        Inbox<WrittenSnapshot> writtenSnapshots = new Inbox<>(RaftRings.SNAPSHOT_TASKS_MAX, logBell);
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
                seams.links().connect(identity, known, peers, completions),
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
        raftAgent = raftAgent(settings, seams, emptyMembers, sessions, replay, rings);

        LogAgent.SnapshotSeams snapshotSeams = snapshotSeams(settings, seams, writtenSnapshots, received);
        LogAgent.PeerSeams peerSeams = peerSeams(seams, knownPeers, notedPeers, repairs);
        logAgent = logAgent(settings, seams, persists, diskTasks, snapshotSeams, peerSeams);
        snapshotStage = snapshotStage(settings, seams, snapshotTasks, writtenSnapshots);
        scrubStage = scrubStage(settings, seams);
        gateway = gateway(settings, seams, rings);
    }

    private void onApplied(long firstIndex, List<Entry> entries, boolean leader) {
        history.onApplied(firstIndex, entries);
        dump.applied(firstIndex, entries, leader);
    }

    private RaftAgent raftAgent(
            Settings settings,
            Seams seams,
            SortedSet<Integer> emptyMembers,
            SessionTable sessions,
            Replay replay,
            RaftRings rings) {
        Raft raft = raft(settings, seams, journal.recovery());
        emptyMembers.forEach(peer -> raft.step(seams.clock().nanoTime(), new Input.KnownEmpty(peer)));
        SnapshotSchedule schedule = new SnapshotSchedule(
                settings.snapshots().everyLogBytes(),
                lateShare(settings),
                journal.recovery().snapshot(),
                journal.snapshotBytes(),
                replay.committedBytes());
        TransactionRules rules = new TransactionRules(
                settings.limits().valueBytesMax(), settings.nodeId(), settings.memberIds(), formats);
        return new RaftAgent(
                raft, sessions, schedule, new LeaderPlacement(settings, board), rules, seams.clock(), rings, dump);
    }

    /** What of the disk is kept for the rest of the next snapshot, and for deletions until that has freed the log. Any thread. */
    private long wayOutBytes() {
        long snapshotBytes = store.snapshotBytes();
        return Math.max(0, snapshotBytes - snapshotStage.writtenBytes()) + snapshotBytes / DELETIONS_SHARE;
    }

    private DumpWriter dump(Settings settings, Seams seams) {
        Disk withoutWayOut = new ForwardingDisk(seams.disk()) {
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
                seams.clock(),
                dumpBell);
    }

    private static LogAgent.SnapshotSeams snapshotSeams(
            Settings settings,
            Seams seams,
            Inbox<WrittenSnapshot> written,
            AtomicReference<ReceivedSnapshot> received) {
        return new LogAgent.SnapshotSeams(
                settings.snapshots().keepLogBytes(),
                written,
                content -> seams.afterDisk().accept(() -> received.set(content)));
    }

    private LogAgent.PeerSeams peerSeams(
            Seams seams,
            AtomicReference<List<KnownPeer>> known,
            AtomicReference<List<KnownPeer>> noted,
            PeerRepairs repairs) {
        return new LogAgent.PeerSeams(
                known::get,
                onDisk -> seams.afterDisk().accept(() -> noted.set(onDisk)),
                repairs,
                answer -> seams.afterDisk().accept(() -> repairs.answer(answer)),
                formats,
                notes.formats());
    }

    private void remember(AtomicReference<List<KnownPeer>> known, List<KnownPeer> peers) {
        known.set(peers);
        logBell.ring();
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
            Seams seams,
            Inbox<Persist> persists,
            Inbox<Output.DiskTask> diskTasks,
            LogAgent.SnapshotSeams snapshots,
            LogAgent.PeerSeams peers) {
        return new LogAgent(
                journal,
                seams.clock(),
                persists,
                diskTasks,
                commitIndex::get,
                seq -> seams.afterDisk().accept(() -> {
                    persistedSeq.set(seq);
                    raftBell.ring();
                }),
                done -> seams.afterDisk().accept(() -> offerCompletion(completions, done)),
                snapshots,
                peers,
                new LogAgent.KeySeams(
                        time, notes.time(), history, read -> seams.afterDisk().accept(() -> history.answer(read))),
                new DiskWatch(
                        seams.disk(),
                        settings.nodeFolder(),
                        seams.clock(),
                        settings.limits().diskReserveBytes(),
                        this::wayOutBytes,
                        space -> seams.afterDisk().accept(() -> onDiskSpace(space))));
    }

    private Raft raft(Settings settings, Seams seams, Recovery recovery) {
        return new Raft(
                settings.toParameters().withSentMax(seams.sentMax()),
                new Recovered(recovery.hardState(), recovery.commitIndex(), recovery.log(), time.wanted()),
                LineEncoder::noOp,
                seams.random(),
                seams.clock().nanoTime());
    }

    private SnapshotStage snapshotStage(
            Settings settings, Seams seams, Inbox<SnapshotTask> tasks, Inbox<WrittenSnapshot> written) {
        return new SnapshotStage(
                seams.disk(),
                settings.nodeFolder(),
                seams.clock(),
                settings.snapshots().bytesPerSecondMax(),
                settings.limits().diskReserveBytes() / 2,
                tasks,
                store,
                seams.background(),
                applierBell,
                each -> seams.afterDisk().accept(() -> offerWritten(written, each)));
    }

    private ScrubStage scrubStage(Settings settings, Seams seams) {
        Scrub scrub = new Scrub(seams.disk(), settings.nodeFolder(), this::mendMetadata);
        return new ScrubStage(scrub, this::verifyNotes, seams.clock(), settings.scrub());
    }

    private void verifyNotes() {
        List<String> problems = notes.verify();
        if (!problems.isEmpty()) {
            LOGGER.warn(
                    "Corrupt data: {}. The node repairs it from memory. Check the disk, which may be failing",
                    String.join("; ", problems));
            logAgent.repairNotes(notes);
            logBell.ring();
        }
    }

    /** What a copy says is in the journal's memory, too. */
    private void mendMetadata(String problems) {
        LOGGER.warn(
                "Corrupt data: {}. The node rewrites it from memory. Check the disk, which may be failing", problems);
        logAgent.mendMetadata();
        logBell.ring();
    }

    private void onDiskSpace(DiskSpace space) {
        DiskSpace before = disk.getAndSet(space);
        boolean wasFull = before.isFull();
        raftBell.ring();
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

    private ClientGateway gateway(Settings settings, Seams seams, RaftRings rings) {
        SettingsLimits limits = settings.limits();
        return new ClientGateway(
                clusterView(settings),
                new LeaseRead(lease::get, store, seams.clock(), KeyHash::of),
                new GatewaySeams(
                        rings.clients(),
                        raftBell,
                        this::offerTransfer,
                        rings.replies(),
                        status::get,
                        freshness::get,
                        settings.clockDriftMax(),
                        store,
                        seams.clock(),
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

    static ClusterView clusterView(Settings settings) {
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

    NodeIdentity identity() {
        return identity;
    }

    ClientGateway gateway() {
        return gateway;
    }

    RaftMeter raftMeter() {
        return raftAgent.meter();
    }

    StateMachine store() {
        return store;
    }

    /** The core; to look at from the raft agent's thread, or from a simulator. */
    Raft raft() {
        return raftAgent.raft();
    }

    /**
     * Has the node lead no more, and never again: it hands over, or says that its lease is over.
     *
     * @return done when the rest of the node may be stopped; without that it may be as well, as a process may always end
     */
    CompletableFuture<Void> resign(long patienceNanos) {
        return completions.offer(new Input.Stop(patienceNanos))
                ? raftAgent.resigned()
                : CompletableFuture.completedFuture(null);
    }

    private boolean offerTransfer(Input.Transfer transfer) {
        return completions.hasRoomFor(RaftRings.COMPLETIONS_RESERVED) && completions.offer(transfer);
    }

    /** The lease as readers see it. */
    AtomicReference<Lease> lease() {
        return lease;
    }

    /** How the node sees itself. */
    AtomicReference<NodeStatus> status() {
        return status;
    }

    Part raftStage() {
        return new Part(raftAgent, raftBell);
    }

    Part applierStage() {
        return new Part(applier, applierBell);
    }

    Part gatewayStage() {
        return new Part(gateway, gatewayBell);
    }

    /** Owns the disk, and closes the journal at its end. */
    Part logStage() {
        return new Part(logAgent, logBell);
    }

    /** Writes and loads snapshots. */
    Part snapshotStage() {
        return new Part(snapshotStage, snapshotBell);
    }

    /** Reads all files to find rot. */
    Part scrubStage() {
        return new Part(scrubStage, scrubBell);
    }

    /** Last entry that is durable; of the log stage's thread, or once that is closed. */
    long lastIndex() {
        return journal.lastIndex();
    }

    /** Times that all files were read since the start, and found good. Any thread. */
    long scrubPasses() {
        return scrubStage.passes();
    }

    /** Writes {@code dump.txt}. */
    Part dumpStage() {
        return new Part(dump, dumpBell);
    }

    /** All stages. */
    List<Part> stages() {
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
