package io.tenure.storage.wal;

import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.WrittenSnapshot;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.raft.SnapshotChunk;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import java.util.function.Consumer;

/**
 * The log stage's work on snapshots. It adopts those that this node has written and compacts the log, reads chunks for
 * followers, and stores and verifies chunks from the leader. Confined to the log stage's thread.
 */
final class SnapshotWork {
    /** Log kept for a peer that is being sent a snapshot, besides what is kept anyway. */
    private static final long HELD_LOG_BYTES = 64 << 20;
    /** Of log that is deleted between two groups of writes, rounded up to whole files: there is as much to delete as a snapshot is large. */
    static final long DROPPED_BYTES_A_TURN = 4 << 20;

    /** A file system that gives back much room at once keeps all forces waiting, most of all one that discards. */
    static final long DROP_PAUSE_NANOS = 100_000_000;

    private final Journal journal;
    private final Clock clock;
    private final long keepLogBytes;
    private final Inbox<WrittenSnapshot> written;
    private final Consumer<ReceivedSnapshot> received;
    private final Consumer<Input> completions;
    /** The one that waits to be adopted, null if none does. */
    private WrittenSnapshot finished;

    /** Whether that one is adopted, and only the log is yet to be compacted. */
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
     * Adopts what was written, once the log has forced all that it includes, and compacts the log.
     *
     * @param isDiskShort whether there is no room to keep log for followers that lag
     * @return how much was done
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
            long stepTo = journal.firstIndexDropping(DROPPED_BYTES_A_TURN);
            if (journal.compact(Math.min(keepFrom, stepTo)) == null) {
                return taken; // The next one is not ordered before, so the room that this frees is not put off for it.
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

    boolean isFreeing() {
        return finished != null || !written.isEmpty();
    }

    /** When compaction goes on. */
    long wakeAtNanos() {
        return dropAtNanos;
    }

    /** The core may have declined a leader's snapshot because its log came to hold as much: then it takes room for nothing. */
    void dropNeedless() {
        journal.dropNeedlessSnapshot();
    }

    /** A piece of the snapshot, for a follower. */
    void fetch(Output.SnapshotFetch fetch) {
        SnapshotChunk chunk = journal.readSnapshot(fetch.peer(), fetch.wanted(), fetch.offset(), fetch.bytesMax());
        completions.accept(new Input.SnapshotFetched(fetch.peer(), chunk));
    }

    /** A piece of a leader's snapshot. */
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
