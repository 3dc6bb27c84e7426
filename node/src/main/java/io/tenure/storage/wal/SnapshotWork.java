package io.tenure.storage.wal;

import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.WrittenSnapshot;
import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.SnapshotChunk;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.DiskFullException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The log stage's work on snapshots. It makes each snapshot that this node writes the current one, compacts the log,
 * reads chunks for followers, and stores and verifies chunks from the leader. Confined to the log stage's thread.
 */
final class SnapshotWork {
    /**
     * The extra log kept for a peer that is being sent a snapshot is limited to this size, or to twice the snapshot's
     * if that is more.
     */
    private static final long HELD_LOG_BYTES = 64 << 20;
    /** The amount of log that compaction deletes between two group commits, rounded up to whole segments. */
    static final long DROPPED_BYTES_PER_TURN = 4 << 20;

    /**
     * The pause between deletions. Freeing much space at once stalls all fsyncs, especially on a file system mounted
     * with discard.
     */
    static final long DROP_PAUSE_NANOS = 100_000_000;

    private final Journal journal;
    private final Clock clock;
    private final long keepLogBytes;
    private final Inbox<WrittenSnapshot> written;
    private final Consumer<ReceivedSnapshot> received;
    private final Consumer<Input> completions;
    /** The written snapshot that waits to become the current one, or null. */
    private WrittenSnapshot finished;

    /** Whether {@link #finished} is already the current snapshot, so that only compaction remains. */
    private boolean adopted;

    private long dropAtNanos = Stage.NEVER;

    SnapshotWork(
            Journal journal,
            Clock clock,
            long keepLogBytes,
            Inbox<WrittenSnapshot> written,
            Consumer<ReceivedSnapshot> received,
            Consumer<Input> completions) {
        this.journal = journal;
        this.clock = clock;
        this.keepLogBytes = keepLogBytes;
        this.written = written;
        this.received = received;
        this.completions = completions;
    }

    /**
     * Makes a written snapshot the current one, once the log has synced all its entries, and then compacts the log.
     *
     * @param isDiskShort whether the disk is too full to keep log for lagging followers
     * @return the amount of work done, or 0 if idle
     */
    int adopt(boolean isDiskShort) {
        int taken = finished != null ? 0 : written.drain(each -> finished = each, 1);
        if (finished == null) {
            return taken;
        }
        if (finished.bytes() > 0 && !adopted) {
            adopted = journal.adoptSnapshot() != null;
            if (!adopted) {
                return taken;
            }
        }
        if (adopted) {
            if (!isDiskShort && dropAtNanos != Stage.NEVER && clock.nanoTime() - dropAtNanos < 0) {
                return taken;
            }
            dropAtNanos = Stage.NEVER;
            long keepFrom = journal.firstIndexKeeping(isDiskShort ? 0 : keepLogBytes, HELD_LOG_BYTES);
            long stepTo = journal.firstIndexDropping(DROPPED_BYTES_PER_TURN);
            if (journal.compact(Math.min(keepFrom, stepTo)) == null) {
                return taken; // Retry later. The core starts no new snapshot until this compaction is done.
            }
            if (stepTo < keepFrom && stepTo <= journal.snapshot().index()) {
                dropAtNanos = clock.nanoTime() + DROP_PAUSE_NANOS;
                return 1;
            }
        }
        completions.accept(new Input.SnapshotWritten(finished.last(), finished.bytes(), journal.base()));
        finished = null;
        adopted = false;
        return 1;
    }

    /**
     * Takes one step of purging the values deleted up to a revision from the log and the snapshot, and returns whether
     * the purge is done. Each step looks at the files again, because a truncation can undo a segment roll.
     */
    boolean purge(long revision, long settledIndex, LongConsumer wantSnapshot) throws DiskFullException {
        if (settledIndex < revision || isFreeing()) {
            return false;
        }
        if (journal.base().index() >= revision) {
            journal.finishPurge(revision);
            return true;
        }
        long segmentEnd = journal.closeSegmentOf(revision);
        if (segmentEnd > journal.snapshot().index()) {
            // Request a snapshot only at a committed index. An index that is truncated later would block other snapshot
            // requests.
            if (segmentEnd <= settledIndex) {
                wantSnapshot.accept(segmentEnd);
            }
            return false;
        }
        long stepTo = Math.min(segmentEnd + 1, journal.firstIndexDropping(DROPPED_BYTES_PER_TURN));
        if (segmentEnd == 0 || journal.compact(stepTo) == null) {
            throw new DiskFullException("its disk is full");
        }
        // The core must learn the log's new base, although no snapshot has ended.
        completions.accept(new Input.SnapshotWritten(EntryId.NONE, 0, journal.base()));
        return false;
    }

    boolean isFreeing() {
        return finished != null || !written.isEmpty();
    }

    /** Returns when the next step of compaction is due. */
    long wakeAtNanos() {
        return dropAtNanos;
    }

    /** Frees the space of a received snapshot that the core declined because the log had caught up. */
    void dropNeedless() {
        journal.dropNeedlessSnapshot();
    }

    /** Reads a chunk of the snapshot for a follower. */
    void fetch(Output.SnapshotFetch fetch) {
        SnapshotChunk chunk = journal.readSnapshot(fetch.peer(), fetch.wanted(), fetch.offset(), fetch.bytesMax());
        completions.accept(new Input.SnapshotFetched(fetch.peer(), chunk));
    }

    /** Stores a chunk of the leader's snapshot, and verifies the snapshot once it is complete. */
    void store(SnapshotChunk chunk) {
        long wanted = journal.receive(chunk.last(), chunk.totalBytes(), chunk.offset(), chunk.bytes());
        boolean complete = wanted == chunk.totalBytes();
        Configuration configuration = null;
        if (complete) {
            ReceivedSnapshot content = journal.verifyReceived();
            complete = content != null;
            wanted = complete ? wanted : 0;
            if (complete) {
                configuration = content.header().cluster().configuration();
                received.accept(content);
            }
        }
        completions.accept(new Input.ChunkStored(chunk.last(), wanted, complete, configuration));
    }
}
