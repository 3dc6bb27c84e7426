package io.tenure.replica;

import io.tenure.cluster.FoundingClaims;
import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Quarantine;
import io.tenure.config.Settings;
import io.tenure.config.SettingsLimits;
import io.tenure.kv.store.Applier;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.HistoryFeed;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.WrittenSnapshot;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.Published;
import io.tenure.raft.Entry;
import io.tenure.raft.Input;
import io.tenure.raft.Timing;
import io.tenure.replica.backup.BackupStage;
import io.tenure.replica.dump.AuditLog;
import io.tenure.replica.dump.DumpStatements;
import io.tenure.replica.dump.DumpWriter;
import io.tenure.replica.history.HistoryStage;
import io.tenure.replica.history.Purge;
import io.tenure.replica.members.FoundingAgreement;
import io.tenure.replica.members.StoredMembers;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.disk.SyncReportingDisk;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.history.HistoryDirectory;
import io.tenure.storage.wal.DiskWatch;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.LogAgent;
import io.tenure.storage.wal.RecoveredState;
import io.tenure.storage.wal.Scrub;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a replica: recovers it into the store, and creates the stages that write and verify its files.
 */
final class ReplicaStorage {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaStorage.class);

    private static final int SNAPSHOT_TASKS_MAX = 64;

    /** The disk space reserved for the log entries of deletions is the size of a snapshot divided by this. */
    private static final int DELETIONS_SHARE = 4;

    /** The limit for each of the three buffers of watches: recent changes, older changes and queued entries. */
    private static final long HISTORY_BYTES_MAX = 4 << 20;

    private final Settings settings;
    private final Dependencies dependencies;
    private final Wakeups wakeups;
    private final Published published;
    private final StateFiles files;
    private final Quarantine quarantine;
    private final LogAgent logAgent;
    private final AtomicLong abandonedSnapshots = new AtomicLong();
    private final AtomicLong reportedIndex = new AtomicLong();
    private final Inbox<WrittenSnapshot> writtenSnapshots;
    private final AtomicReference<List<KnownPeer>> seenPeers = new AtomicReference<>();
    private final AtomicReference<List<KnownPeer>> storedPeers = new AtomicReference<>();

    final StoredMembers members;
    final long bootId;
    final FoundingAgreement founding;
    final StateMachine store;
    final SessionTable sessions;
    final HistoryFeed history;
    final Journal journal;
    final LogQueues queues;
    final SnapshotSchedule schedule;
    final DumpWriter dump;

    /** The audit log; empty without the {@code security} setting. */
    final Optional<AuditLog> audit;

    /** The members and users after the previous batch. Only the applier's thread uses it. */
    private ClusterState lastAppliedCluster = ClusterState.NONE;

    final Applier applier;
    final Stage log;
    final SnapshotStage snapshots;
    final ScrubStage scrub;
    final Inbox<BackupRead> backupReads;
    final BackupStage backups;
    final ReplicaHistory past;

    ReplicaStorage(
            Settings settings,
            Dependencies dependencies,
            Wakeups wakeups,
            Published published,
            Inbox<Input> events,
            Inbox<ApplyBatch> batches,
            Inbox<Response> responses) {
        this.settings = settings;
        this.dependencies = dependencies;
        this.wakeups = wakeups;
        this.published = published;
        SettingsLimits limits = settings.limits();
        MemoryBounds memory = dependencies.bounds().memory();
        HistoryDirectory.deleteIfBelow(limits.diskReserveBytes() / 2, dependencies.disk(), settings.nodeFolder());
        AtomicLong fsyncs = new AtomicLong();
        Runnable countFsync = fsyncs::incrementAndGet;
        Disk journalDisk = new SyncReportingDisk(
                dependencies.disk(), () -> dependencies.afterDisk().accept(countFsync));
        files = StateFiles.of(journalDisk, settings.nodeFolder(), settings.nodeId());
        members = StoredMembers.open(settings, dependencies.disk(), files);
        RefusalFile refusal = new RefusalFile(dependencies.disk(), settings.nodeFolder());
        quarantine = new Quarantine(refusal.readForStart(settings.nodeId()), this::hasEmptyLog, wakeups.log);
        store = new StateMachine(memory, dependencies.bounds().hash());
        dump = newDump();
        audit = settings.security().map(security -> newAudit());
        history = new HistoryFeed(
                Math.min(HISTORY_BYTES_MAX, limits.logWindowBytesMax() / 4), wakeups.gateway, wakeups.history);
        Inbox<SnapshotTask> snapshotTasks = new Inbox<>(SNAPSHOT_TASKS_MAX, wakeups.snapshot);
        applier = new Applier(store, dependencies.clock(), batches, responses, snapshotTasks, this::onApplied);
        sessions = new SessionTable(limits.sessionsMax(), limits.requestWindow(), memory.requestIdsMax());

        Replay replay = new Replay(sessions, store, applier, dependencies.background());
        journal = replay.openJournal(settings, journalDisk, dependencies.random());
        reportedIndex.set(store.appliedIndex());
        if (files.configuration().exists()) {
            files.members().learn(members.founding().founders());
        }
        RecoveredState recovery = journal.recovery();
        sessions.onTagsLost(Math.min(recovery.tagsLostUpTo(), recovery.log().lastIndex()));
        bootId = dependencies.random().nextLong(1, Long.MAX_VALUE);
        // The founding ID belongs to the log, so a directory that has been emptied may join any cluster.
        FoundingClaims claims = files.founding().read();
        founding = new FoundingAgreement(
                recovery.log().lastIndex() == 0 ? FoundingClaims.NONE : claims, ~bootId, wakeups.log);
        seenPeers.set(recovery.peers());
        storedPeers.set(recovery.peers());
        queues = new LogQueues(
                wakeups,
                fsyncs,
                files.time().read(replay.time(recovery.log().last().term())));
        queues.commitIndex.set(recovery.commitIndex());
        schedule = new SnapshotSchedule(
                settings.snapshots().everyLogBytes(),
                0, // The Raft agent sets the snapshot delay once it knows the members.
                recovery.snapshot(),
                journal.snapshotBytes(),
                replay.committedBytes());
        schedule.allowExtraLog(this::extraLogBytesMax);

        writtenSnapshots = new Inbox<>(SNAPSHOT_TASKS_MAX, wakeups.log);
        past = newHistory(responses);
        logAgent = newLogStage(events);
        log = new QuarantineRecorder(
                logAgent, quarantine, refusal, settings, recovery.incarnation(), this::isOnlyVoter);
        snapshots = newSnapshotStage(snapshotTasks);
        scrub = new ScrubStage(
                new Scrub(dependencies.disk(), settings.nodeFolder(), this::repairMetadata),
                this::verifyStateFiles,
                dependencies.clock(),
                settings.scrub());
        backupReads = new Inbox<>(2 * BackupStage.DOWNLOADS_MAX, wakeups.backup);
        backups = newBackupStage(responses);
    }

    /** Creates the table of the peers' known data directories, which the log stage persists. */
    KnownPeers newKnownPeers() {
        KnownPeers known = new KnownPeers(storedPeers.get(), this::storePeers, storedPeers::get, quarantine);
        known.belongTo(founding::id);
        return known;
    }

    /** A snapshot is postponed only while all of the extra log would still leave plenty of disk space. */
    private long extraLogBytesMax(long snapshotBytes) {
        long bytes = settings.snapshots()
                .extraLogBytesMax(snapshotBytes, settings.history().bytesMax());
        return published.disk().lackingBytes() + bytes > 0 ? 0 : bytes;
    }

    private boolean hasEmptyLog() {
        return published.status().lastIndex() == 0;
    }

    /**
     * Whether this node alone is a quorum. If so, it must stop when peers refuse its data directory, or it would keep
     * committing.
     */
    private boolean isOnlyVoter() {
        return published.members().current().isQuorum(id -> id == settings.nodeId());
    }

    private void storePeers(List<KnownPeer> peers) {
        seenPeers.set(peers);
        wakeups.log.wake();
    }

    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and a needless wake-up is harmless.
    private void onApplied(long firstIndex, List<Entry> entries, boolean leader) {
        history.onApplied(firstIndex, entries);
        dump.applied(firstIndex, entries, leader);
        reportedIndex.lazySet(firstIndex + entries.size() - 1);
        ClusterState cluster = store.cluster();
        if (cluster != lastAppliedCluster) {
            lastAppliedCluster = cluster;
            wakeups.gateway.wake(); // Let the gateway close the connections of removed users.
        }
    }

    /**
     * Disk space for the rest of the next snapshot, and for deletions until that snapshot has freed the log. Any thread
     * may call it.
     */
    private long compactionReserveBytes() {
        long snapshotBytes = store.snapshotBytes();
        return Math.max(0, snapshotBytes - snapshots.writtenBytes()) + snapshotBytes / DELETIONS_SHARE;
    }

    /**
     * Returns a view of the disk whose free space excludes what compaction needs. It is for files that recovery does
     * not read.
     */
    private Disk withoutReserve() {
        return new ForwardingDisk(dependencies.disk()) {
            @Override
            public long usableBytes(String directory) throws IOException {
                return Math.max(0, super.usableBytes(directory) - compactionReserveBytes());
            }
        };
    }

    private ReplicaHistory newHistory(Inbox<Response> responses) {
        HistoryStage.Present present = new HistoryStage.Present(
                store::appliedIndex,
                store::format,
                queues.time::latestMillis,
                published::freshness,
                this::leaseMillis,
                store,
                history);
        return new ReplicaHistory(settings, dependencies, wakeups, journal, present, new PurgeStages(), responses);
    }

    private long leaseMillis() {
        Timing timing = published.status().timing();
        return timing == null ? settings.timing().leaseMillis() : timing.leaseMillis();
    }

    private final class PurgeStages implements Purge.Stages {
        @Override
        public long reportedIndex() {
            return reportedIndex.get();
        }

        @Override
        public void purgeWatches(long revision) {
            history.purgeUpTo(revision);
            store.versions().forgetUpTo(revision);
        }

        @Override
        public CompletableFuture<Void> purgeDump() {
            return dump.purge();
        }

        @Override
        public CompletableFuture<Boolean> purgeLog(long revision) {
            CompletableFuture<Boolean> step = logAgent.purge(revision, ReplicaStorage.this::wantSnapshot);
            wakeups.log.wake();
            return step;
        }

        @Override
        public boolean writesSnapshots() {
            return store.hasLatestFormat();
        }

        @Override
        public long abandonedSnapshots() {
            return abandonedSnapshots.get();
        }

        @Override
        public long writtenSnapshotBytes() {
            return snapshots.writtenBytes();
        }
    }

    private AuditLog newAudit() {
        return new AuditLog(
                withoutReserve(),
                settings.nodeFolder(),
                settings.limits().diskReserveBytes(),
                dependencies.clock(),
                InstantSource.system(),
                wakeups.audit);
    }

    private DumpWriter newDump() {
        return new DumpWriter(
                withoutReserve(),
                settings.nodeFolder(),
                new DumpStatements(settings.nodeId(), settings.dumpsValues()),
                settings.dump(),
                settings.limits().diskReserveBytes(),
                dependencies.clock(),
                wakeups.dump);
    }

    private LogAgent newLogStage(Inbox<Input> events) {
        return new LogAgent(
                journal,
                dependencies.clock(),
                new LogAgent.Core(
                        queues.persists,
                        queues.diskTasks,
                        queues.commitIndex::get,
                        seq -> dependencies.afterDisk().accept(() -> onPersisted(seq)),
                        afterDisk(events::add)),
                new LogAgent.SnapshotQueues(
                        settings.snapshots().keepLogBytes(), writtenSnapshots, afterDisk(queues.received::set)),
                new LogAgent.Peers(
                        seenPeers::get,
                        afterDisk(storedPeers::set),
                        queues.repairs,
                        afterDisk(queues.repairs::answer),
                        published::members,
                        files.configuration(),
                        founding::claims,
                        files.founding()),
                new LogAgent.Keys(queues.time, files.time()),
                new DiskWatch(
                                dependencies.disk(),
                                settings.nodeFolder(),
                                dependencies.clock(),
                                settings.limits().diskReserveBytes(),
                                this::compactionReserveBytes,
                                afterDisk(this::onDiskSpace))
                        .reclaiming(past.retention)
                        .observedBy(published::setDisk));
    }

    private SnapshotStage newSnapshotStage(Inbox<SnapshotTask> tasks) {
        return new SnapshotStage(
                new SnapshotStage.Destination(
                        dependencies.disk(),
                        settings.nodeFolder(),
                        settings.snapshots().bytesPerSecondMax(),
                        settings.limits().diskReserveBytes() / 2),
                dependencies.clock(),
                tasks,
                new SnapshotStage.Store(store, dependencies.background(), wakeups.applier),
                (now, writtenBytes) -> mustGiveWay(now) && !schedule.isBehind(writtenBytes),
                afterDisk(this::onSnapshotWritten));
    }

    /** Work on an image does not slow down while its old values crowd the memory, because only its end frees them. */
    private boolean mustGiveWay(long now) {
        return queues.delays.mustGiveWay(now) && !store.isCrowdedByOldValues();
    }

    private void onSnapshotWritten(WrittenSnapshot written) {
        if (written.bytes() == 0) {
            abandonedSnapshots.incrementAndGet();
        }
        writtenSnapshots.add(written);
    }

    private void wantSnapshot(long index) {
        queues.wantedSnapshot.accumulateAndGet(index, Math::max);
        wakeups.raft.wake();
    }

    private void wantImage(CompletableFuture<SnapshotTask> receiver) {
        queues.wantedImage.set(receiver);
        wakeups.raft.wake();
    }

    private BackupStage newBackupStage(Inbox<Response> responses) {
        String path = new LogDirectory(dependencies.disk(), settings.nodeFolder()).snapshot();
        return new BackupStage(
                new BackupStage.Source(
                        dependencies.disk(),
                        path,
                        this::wantSnapshot,
                        abandonedSnapshots::get,
                        snapshots::writtenBytes),
                new BackupStage.Images(store, this::wantImage, wakeups.applier),
                dependencies.clock(),
                new BackupStage.Speed(settings.snapshots().bytesPerSecondMax(), this::mustGiveWay),
                backupReads,
                responses);
    }

    private <T> Consumer<T> afterDisk(Consumer<T> consumer) {
        return result -> dependencies.afterDisk().accept(() -> consumer.accept(result));
    }

    private void onPersisted(long seq) {
        queues.persistedSeq.set(seq);
        wakeups.raft.wake();
    }

    private void verifyStateFiles() {
        List<String> problems = files.verify();
        if (!problems.isEmpty()) {
            LOGGER.warn(
                    "Corrupt data: {}. The node repairs it from memory. Check the disk, which may be failing",
                    String.join("; ", problems));
            logAgent.repairStateFiles(files);
            wakeups.log.wake();
        }
    }

    private void repairMetadata(String problems) {
        LOGGER.warn(
                "Corrupt data: {}. The node rewrites it from memory. Check the disk, which may be failing", problems);
        logAgent.repairMetadata();
        wakeups.log.wake();
    }

    private void onDiskSpace(DiskSpace space) {
        DiskSpace before = queues.disk.getAndSet(space);
        boolean wasFull = before.isFull();
        wakeups.raft.wake();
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
}
