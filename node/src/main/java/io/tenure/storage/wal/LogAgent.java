package io.tenure.storage.wal;

import io.tenure.cluster.FoundingClaims;
import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.PeerRepairs;
import io.tenure.model.PendingClusterTime;
import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.WrittenSnapshot;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.MemberView;
import io.tenure.raft.Output;
import io.tenure.raft.Persist;
import io.tenure.raft.TimeReading;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.TimeFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The log stage, which owns the journal. It writes queued entries as a group commit and publishes their sequence
 * number. It then reads for slow followers. It syncs {@code logs.idx} about {@value #INDEX_SYNC_MILLIS} ms after a
 * write, records the commit index at most every {@value #COMMIT_RECORD_MILLIS} ms, and does both at shutdown. A slow
 * disk stretches these intervals ({@link BackgroundWrites}).
 *
 * <p>The core publishes the commit index only <em>after</em> it has queued the {@link Persist} of the same turn, and
 * this stage reads the index <em>before</em> it takes the writes. So a recorded commit index never covers an entry that
 * is about to be replaced.
 *
 * <p>{@link #doWork} throws {@link JournalFailure} on any disk failure, and the node must then stop.
 */
public final class LogAgent implements Stage {
    /** The delay after which new records in {@code logs.idx} are due for an fsync. */
    public static final long INDEX_SYNC_MILLIS = 100;

    /** The shortest interval between two periodic writes of the commit index to the metadata. */
    public static final long COMMIT_RECORD_MILLIS = 1_000;

    /** The pause before a group commit is retried on a full disk. */
    private static final long RETRY_MILLIS = DiskWatch.FULL_CHECK_MILLIS;

    /** The maximum number of writes, and of reads, in one call of {@link #doWork}. */
    private static final int TURN_COUNT_MAX = 1024;

    /**
     * What the stage needs for snapshots.
     *
     * @param keepLogBytes bytes of log kept below a snapshot, for followers that lag
     * @param written the snapshots that this node has finished writing
     * @param received is given each verified snapshot from the leader, before the core learns of it
     */
    public record SnapshotQueues(
            long keepLogBytes, Inbox<WrittenSnapshot> written, Consumer<ReceivedSnapshot> received) {}

    private final Journal journal;
    private final Clock clock;
    private final Core core;
    private final SnapshotWork snapshots;
    private final Peers peers;
    private final Keys keys;
    private final RepairReads repairs;
    private final DiskWatch space;
    private final BackgroundWrites background;

    private final List<Persist> group = new ArrayList<>();
    private volatile boolean metadataIsBad;
    private final AtomicReference<StateFiles> corruptStateFiles = new AtomicReference<>();
    private final AtomicReference<Runnable> purgeStep = new AtomicReference<>();

    /** Up to this index, the entries on disk are committed, and no pending write will replace them. */
    private long settledIndex;

    /**
     * Limits early rolls on a nearly full disk to one per snapshot: the snapshot that was current at the last attempt,
     * or null.
     */
    private EntryId rolledAfter;

    /** When to retry the group commit that failed on a full disk. */
    private long retryAtNanos = NEVER;

    /**
     * What connects the stage to the Raft core.
     *
     * @param persisted receives the sequence number up to which all writes are durable
     * @param completions receives the results of {@code diskTasks}, and must not block
     */
    public record Core(
            Inbox<Persist> persists,
            Inbox<Output.DiskTask> diskTasks,
            LongSupplier commitIndex,
            LongConsumer persisted,
            Consumer<Input> completions) {}

    /** The stage takes ownership of the journal, and closes it at shutdown. */
    public LogAgent(
            Journal journal,
            Clock clock,
            Core core,
            SnapshotQueues snapshots,
            Peers peers,
            Keys keys,
            DiskWatch space) {
        this.keys = keys;
        this.peers = peers;
        this.repairs = new RepairReads(journal);
        this.journal = journal;
        this.clock = clock;
        this.core = core;
        this.space = space;
        journal.keepFreeOfPadding(space::reservedBytes);
        this.background = new BackgroundWrites(journal, clock, keys.timeFile());
        this.snapshots = new SnapshotWork(
                journal,
                clock,
                snapshots.keepLogBytes(),
                snapshots.written(),
                snapshots.received(),
                core.completions());
    }

    /**
     * The state that the stage persists about peers, and the repair requests that it serves.
     *
     * @param known each peer's last known data directory and boot
     * @param stored receives that list as it is stored on disk
     * @param repairs the requests of peers that are repairing their files
     * @param answered receives the responses to those requests
     */
    public record Peers(
            Supplier<List<KnownPeer>> known,
            Consumer<List<KnownPeer>> stored,
            PeerRepairs repairs,
            Consumer<PeerRepairs.Answer> answered,
            Supplier<MemberView> members,
            ConfigurationFile configurationFile,
            Supplier<FoundingClaims> founding,
            FoundingFile foundingFile) {}

    /** What the stage needs to persist the cluster time for TTLs. */
    public record Keys(PendingClusterTime time, TimeFile timeFile) {}

    /** Schedules a rewrite of both copies of the metadata. Any thread may call it. */
    public void repairMetadata() {
        metadataIsBad = true;
    }

    /** Schedules a repair of the state files that the scrub found corrupt. Any thread may call it. */
    public void repairStateFiles(StateFiles stateFiles) {
        corruptStateFiles.set(stateFiles);
    }

    /** Schedules a step of {@link SnapshotWork#purge}. Any thread may call it, for one step at a time. */
    public CompletableFuture<Boolean> purge(long revision, LongConsumer wantSnapshot) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        purgeStep.set(() -> {
            try {
                if (!group.isEmpty()) {
                    throw new DiskFullException("its disk is full");
                }
                result.complete(snapshots.purge(revision, settledIndex, wantSnapshot));
            } catch (DiskFullException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    @Override
    public String roleName() {
        return "journal";
    }

    @Override
    public int doWork() {
        background.beginTurn();
        long commit = core.commitIndex().getAsLong();
        boolean waited = !group.isEmpty();
        int taken = writeGroup();
        space.check(taken > 0, !group.isEmpty(), snapshots.isFreeing());
        if (space.isShort()) {
            journal.removePadding();
        }
        if (!space.isScarce()) {
            rolledAfter = null;
        } else if (!journal.snapshot().equals(rolledAfter)) {
            rolledAfter = journal.snapshot();
            journal.rollEarly();
        }
        int read = core.diskTasks().drain(this::doTask, TURN_COUNT_MAX);
        read += peers.repairs().drainQuestions(question -> peers.answered().accept(repairs.read(question)));
        // This runs even while writes wait on a full disk, because compaction frees space.
        read += snapshots.adopt(space.isShort());
        snapshots.dropNeedless();
        repairSmallFiles();
        recordPeers();
        journal.storeCopyMark();
        // If a group commit was blocked on a full disk, more writes may be queued behind it.
        boolean allTaken = !waited && taken < TURN_COUNT_MAX && group.isEmpty();
        settledIndex =
                Math.max(settledIndex, allTaken ? Math.min(commit, journal.lastIndex()) : journal.storedCommit());
        if (purgeStep.get() != null) {
            purgeStep.getAndSet(null).run();
        }
        journal.shareUpTo(settledIndex);
        return taken
                + read
                + background.endTurn(allTaken ? commit : 0, keys.time().wanted());
    }

    private void repairSmallFiles() {
        if (metadataIsBad) {
            metadataIsBad = false;
            journal.repairMetadata();
        }
        if (corruptStateFiles.get() != null) {
            journal.repairStateFiles(corruptStateFiles.getAndSet(null));
        }
    }

    private void recordPeers() {
        List<KnownPeer> known = peers.known().get();
        if (!known.equals(journal.storedPeers())) {
            journal.recordPeers(known);
            peers.stored().accept(journal.storedPeers());
        }
    }

    @Override
    public long wakeAtNanos() {
        long dueNanos = Math.min(background.wakeAtNanos(), snapshots.wakeAtNanos());
        return Math.min(dueNanos, Math.min(retryAtNanos, space.wakeAtNanos()));
    }

    /**
     * Completes the queued writes, syncs, records the commit index and closes the journal. After a failure, it only
     * closes.
     */
    @Override
    public void onClose() {
        try (journal) {
            if (!journal.hasFailed()) {
                long commit = core.commitIndex().getAsLong();
                int taken = 1;
                while (taken > 0) {
                    taken = writeGroup();
                }
                journal.removePadding();
                journal.recordTime(keys.timeFile(), keys.time().wanted());
                journal.storeCopyMark();
                journal.syncIndex();
                // The recorded commit index must not cover entries that a blocked write will replace.
                journal.recordCommit(group.isEmpty() ? commit : 0);
            }
        }
    }

    private int writeGroup() {
        boolean waited = !group.isEmpty();
        if (waited && clock.nanoTime() - retryAtNanos < 0) {
            return 0;
        }
        int taken = waited ? group.size() : core.persists().drain(group::add, TURN_COUNT_MAX);
        // Record the members and the founding first, so that their files are not older than the log unless the disk is
        // full.
        journal.recordMembers(peers.configurationFile(), peers.members().get());
        journal.recordFounding(peers.foundingFile(), peers.founding().get());
        TimeReading time = keys.time().wanted();
        // Only a cluster time that has moved back must be stored before the entries. A later time can wait.
        if (time.millis() < keys.timeFile().stored().millis()) {
            journal.recordTime(keys.timeFile(), time);
        }
        if (taken == 0) {
            return 0;
        }
        boolean done = waited ? journal.finishWrite() : journal.write(group);
        if (!done) {
            space.onRefusal();
            retryAtNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
            return 0;
        }
        retryAtNanos = NEVER;
        long seq = group.get(taken - 1).seq();
        group.clear();
        core.persisted().accept(seq);
        return taken;
    }

    private void doTask(Output.DiskTask task) {
        if (task instanceof Output.Fetch fetch) {
            fetch(fetch);
        } else if (task instanceof Output.SnapshotFetch fetch) {
            snapshots.fetch(fetch);
        } else if (task instanceof Output.StoreChunk store) {
            snapshots.store(store.chunk());
        }
    }

    private void fetch(Output.Fetch fetch) {
        List<Entry> entries = journal.read(fetch.firstIndex(), fetch.bytesMax());
        core.completions().accept(new Input.Fetched(fetch.peer(), fetch.firstIndex(), entries));
    }
}
