package io.tenure.storage.wal;

import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.MemberFormats;
import io.tenure.cluster.PeerRepairs;
import io.tenure.model.HistoryFeed;
import io.tenure.model.PendingClusterTime;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.WrittenSnapshot;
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
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.FormatsFile;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.TimeFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The stage that owns the journal. It writes all queued entries with one fsync and publishes their sequence number. It then reads for
 * slow followers. It syncs {@code logs.idx} within {@value #INDEX_FORCE_MILLIS} ms of a write, records the commit index at most every
 * {@value #COMMIT_NOTE_MILLIS} ms, and does both at shutdown.
 *
 * <p>The core publishes the commit index only <em>after</em> it has queued the {@link Persist} of the same turn, and this stage reads it
 * <em>before</em> it takes the writes. So a recorded commit index never covers an entry that is about to be replaced.
 *
 * <p>{@link #doWork} throws {@link JournalFailure} on any disk failure, and the node must then stop.
 */
public final class LogAgent implements Stage {
    /** Longest time a record of {@code logs.idx} stays unforced. */
    public static final long INDEX_FORCE_MILLIS = 100;

    /** Shortest time between two notes of the commit length. */
    public static final long COMMIT_NOTE_MILLIS = 1_000;

    /** Pause between two attempts to write a group for which the disk has no room. */
    private static final long RETRY_MILLIS = DiskWatch.FULL_LOOK_MILLIS;

    /** Most writes and most reads taken out in one turn. */
    private static final int TURN_COUNT_MAX = 1024;

    /**
     * What the stage needs for snapshots.
     *
     * @param keepLogBytes bytes of log kept below a snapshot, for followers that lag
     * @param written what the snapshot stage has written
     * @param received takes what was received of a leader and verified, before the core learns of it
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

    private final List<Persist> group = new ArrayList<>();
    private volatile boolean metadataIsBad;
    private final AtomicReference<StateFiles> corruptNotes = new AtomicReference<>();

    /** Up to here the files hold what is committed, and nothing that is yet to be replaced. */
    private long settledIndex;

    /** The snapshot after which the log was rolled, since the disk has been scarce; else null. */
    private EntryId rolledAfter;

    private long indexDueNanos = NEVER;
    private long commitDueNanos = NEVER;
    /** When to go on with the group that the disk had no room for. */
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

    /** Creates the stage for a journal, and closes that journal when it is closed itself. */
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
        this.snapshots = new SnapshotWork(
                journal,
                clock,
                snapshots.keepLogBytes(),
                snapshots.written(),
                snapshots.received(),
                core.completions());
    }

    /**
     * What the stage does for peers, and remembers of them.
     *
     * @param known with which folder each was last seen
     * @param noted takes what of that is on disk
     * @param repairs what they want to repair their files with
     * @param answered takes what was read for that
     */
    public record Peers(
            Supplier<List<KnownPeer>> known,
            Consumer<List<KnownPeer>> noted,
            PeerRepairs repairs,
            Consumer<PeerRepairs.Answer> answered,
            MemberFormats formats,
            FormatsFile formatsFile,
            Supplier<MemberView> members,
            ConfigurationFile configurationFile) {}

    /**
     * What the stage does for keys that expire, or are watched.
     *
     * @param read takes what was read for {@code history}
     */
    public record Keys(
            PendingClusterTime time, TimeFile timeFile, HistoryFeed history, Consumer<HistoryFeed.Entries> read) {}

    /** Has the metadata written anew in the next turn. Any thread. */
    public void repairMetadata() {
        metadataIsBad = true;
    }

    /** Repairs in the next turn what the scrub found in {@code notes}. Any thread may call it. */
    public void repairNotes(StateFiles notes) {
        corruptNotes.set(notes);
    }

    @Override
    public String roleName() {
        return "journal";
    }

    @Override
    public int doWork() {
        long commit = core.commitIndex().getAsLong();
        boolean waited = !group.isEmpty();
        int taken = writeGroup();
        space.look(taken > 0, !group.isEmpty(), snapshots.isFreeing());
        if (!space.isScarce()) {
            rolledAfter = null;
        } else if (!journal.snapshot().equals(rolledAfter)) {
            rolledAfter = journal.snapshot();
            journal.rollEarly();
        }
        int read = core.diskTasks().drain(this::doTask, TURN_COUNT_MAX);
        read += peers.repairs().drainQuestions(question -> peers.answered().accept(repairs.read(question)));
        // Even while a group waits for room: compaction makes some.
        read += snapshots.adopt(space.isShort());
        snapshots.dropNeedless();
        repairSmallFiles();
        notePeers();
        // If a group waited for room, more may wait behind it.
        boolean allTaken = !waited && taken < TURN_COUNT_MAX && group.isEmpty();
        settledIndex = Math.max(settledIndex, allTaken ? Math.min(commit, journal.lastIndex()) : journal.notedCommit());
        readHistory();
        return taken + read + workInBackground(allTaken ? commit : 0);
    }

    private void repairSmallFiles() {
        if (metadataIsBad) {
            metadataIsBad = false;
            journal.repairMetadata();
        }
        if (corruptNotes.get() != null) {
            journal.repairNotes(corruptNotes.getAndSet(null));
        }
    }

    private void readHistory() {
        long first = keys.history().takeQuestion();
        if (first == HistoryFeed.NO_QUESTION) {
            return;
        }
        List<Entry> entries = first > settledIndex ? List.of() : journal.read(first, HistoryFeed.READ_BYTES);
        int settled = (int) Math.min(entries.size(), Math.max(0, settledIndex - first + 1));
        keys.read()
                .accept(new HistoryFeed.Entries(
                        Math.max(first, journal.base().index() + 1), entries.subList(0, settled)));
    }

    private void notePeers() {
        journal.noteFormats(peers.formatsFile(), peers.formats().ofPeers());
        List<KnownPeer> known = peers.known().get();
        if (!known.equals(journal.notedPeers())) {
            journal.notePeers(known);
            peers.noted().accept(journal.notedPeers());
        }
    }

    @Override
    public long wakeAtNanos() {
        long dueNanos = Math.min(Math.min(indexDueNanos, commitDueNanos), snapshots.wakeAtNanos());
        return Math.min(dueNanos, Math.min(retryAtNanos, space.wakeAtNanos()));
    }

    /** Writes what still waits, forces and notes everything, closes the journal. After a failure it only closes. */
    @Override
    public void onClose() {
        try (journal) {
            if (!journal.hasFailed()) {
                long commit = core.commitIndex().getAsLong();
                int taken = 1;
                while (taken > 0) {
                    taken = writeGroup();
                }
                journal.forceIndex();
                // A commit length must not be about entries that still wait to replace others.
                journal.noteCommit(group.isEmpty() ? commit : 0);
            }
        }
    }

    private int writeGroup() {
        boolean waited = !group.isEmpty();
        if (waited && clock.nanoTime() - retryAtNanos < 0) {
            return 0;
        }
        int taken = waited ? group.size() : core.persists().drain(group::add, TURN_COUNT_MAX);
        // Before the entries, so that the file is not older than the log unless the disk is full.
        journal.noteMembers(peers.configurationFile(), peers.members().get());
        TimeReading time = keys.time().wanted();
        // Only a time that has gone back must precede the entries; any other does not hold them up.
        if (taken == 0 || waited || time.millis() < keys.timeFile().noted().millis()) {
            journal.noteTime(keys.timeFile(), time);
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
        journal.noteTime(keys.timeFile(), time);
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

    private int workInBackground(long commit) {
        boolean indexWaits = journal.hasUnforcedIndex();
        // The next commit may come without a write: while entries are not noted, look again in time.
        boolean commitWaits = journal.notedCommit() < journal.lastIndex();
        if (!indexWaits) {
            indexDueNanos = NEVER;
        }
        if (!commitWaits) {
            commitDueNanos = NEVER;
        }
        if (!indexWaits && !commitWaits) {
            return 0;
        }
        long now = clock.nanoTime();
        int done = 0;
        if (indexWaits && indexDueNanos == NEVER) {
            indexDueNanos = now + TimeUnit.MILLISECONDS.toNanos(INDEX_FORCE_MILLIS);
        } else if (indexWaits && now - indexDueNanos >= 0) {
            journal.forceIndex();
            indexDueNanos = NEVER;
            done++;
        }
        if (commitWaits && commitDueNanos == NEVER) {
            commitDueNanos = now + TimeUnit.MILLISECONDS.toNanos(COMMIT_NOTE_MILLIS);
        } else if (commitWaits && now - commitDueNanos >= 0) {
            journal.noteCommit(commit);
            boolean stillWaits = journal.notedCommit() < journal.lastIndex();
            commitDueNanos = stillWaits ? now + TimeUnit.MILLISECONDS.toNanos(COMMIT_NOTE_MILLIS) : NEVER;
            done++;
        }
        return done;
    }
}
