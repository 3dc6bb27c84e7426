package io.tenure.replica;

import io.tenure.kv.store.StateMachine;
import io.tenure.model.SessionRecord;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotTask;
import io.tenure.model.SnapshotVisitor;
import io.tenure.model.WrittenSnapshot;
import io.tenure.stage.Clock;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.snapshot.SnapshotWriter;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.storage.wal.Snapshots;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes snapshots in the background, and loads installed ones while the applier waits. Writing is rate-limited so that
 * log fsyncs are not delayed, and pauses for as long as it works, so that it uses at most half a CPU.
 */
final class SnapshotStage implements Stage {
    private static final int TURN_BYTES = 64 << 10;
    /** Limits the pause after a turn. A longer turn was waiting for the disk, not using the CPU. */
    private static final long REST_NANOS_MAX = 10_000_000;

    /** A snapshot for a backup pauses this many times as long as it works, to spare the latency of writes. */
    private static final int BACKUP_REST_FACTOR = 9;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final Disk disk;
    private final String folder;
    private final Clock clock;
    private final long bytesPerSecondMax;
    private final long leftBytesMin;
    private final Inbox<SnapshotTask> tasks;
    private final StateMachine store;
    private final Executor background;
    private final Wakeup applierWakeup;
    private final Consumer<WrittenSnapshot> written;

    private SnapshotTask.Write writing;
    private Iterator<SessionRecord> sessions;
    private SnapshotWriter writer;
    private SnapshotTask.Load loading;
    private long pacedNanos;
    private volatile long writtenBytes;

    /** The index that the latest backup needs. */
    private volatile long backupIndex;

    private long finishedIndex;

    /**
     * Makes the stage.
     *
     * @param leftBytesMin with less room on the disk, a snapshot is given up; it may be less than the log leaves, as snapshots
     *     let the log shrink
     */
    SnapshotStage(
            Disk disk,
            String folder,
            Clock clock,
            long bytesPerSecondMax,
            long leftBytesMin,
            Inbox<SnapshotTask> tasks,
            StateMachine store,
            Executor background,
            Wakeup applierWakeup,
            Consumer<WrittenSnapshot> written) {
        this.disk = disk;
        this.folder = folder;
        this.clock = clock;
        this.bytesPerSecondMax = bytesPerSecondMax;
        this.leftBytesMin = leftBytesMin;
        this.tasks = tasks;
        this.store = store;
        this.background = background;
        this.applierWakeup = applierWakeup;
        this.written = written;
    }

    /** The size so far of the snapshot in progress, or 0 if there is none. Any thread may call it. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** A backup waits for a snapshot that includes this index. Any thread. */
    void onWantedForBackup(long index) {
        backupIndex = index;
    }

    @Override
    public String roleName() {
        return "snapshot";
    }

    @Override
    public long wakeAtNanos() {
        return writing == null ? NEVER : pacedNanos;
    }

    @Override
    public int doWork() {
        if (loading == null && tasks.drain(this::take, 1) > 0) {
            return 1; // One wake-up may have covered several tasks.
        }
        try {
            if (loading != null) {
                load();
                return 1;
            }
            return writing == null || clock.nanoTime() - pacedNanos < 0 ? 0 : writeSome();
        } catch (DiskFullException e) {
            return giveUpForLackOfRoom();
        } catch (IOException e) {
            throw Snapshots.failure(folder, e);
        }
    }

    private int giveUpForLackOfRoom() {
        try {
            giveUp();
            return 1;
        } catch (IOException e) {
            throw Snapshots.failure(folder, e);
        }
    }

    /** Abandons a snapshot in progress. */
    @Override
    public void onClose() {
        try {
            giveUp();
        } catch (IOException e) {
            throw Snapshots.failure(folder, e);
        }
    }

    private void take(SnapshotTask task) {
        if (task instanceof SnapshotTask.Decline declined) {
            written.accept(new WrittenSnapshot(declined.last(), 0));
            return;
        }
        try {
            giveUp();
            if (task instanceof SnapshotTask.Load load) {
                loading = load;
            } else if (task instanceof SnapshotTask.Write write) {
                writing = write;
                checkRoom();
                writer = new SnapshotWriter(disk, folder, write.header());
                sessions = write.sessions().iterator();
                pacedNanos = clock.nanoTime();
            }
        } catch (DiskFullException e) {
            giveUpForLackOfRoom();
        } catch (IOException e) {
            throw Snapshots.failure(folder, e);
        }
    }

    private void checkRoom() throws IOException {
        if (disk.usableBytes(folder) < leftBytesMin) {
            throw new DiskFullException("the disk has no free space beyond its reserve");
        }
    }

    private int writeSome() throws IOException {
        checkRoom();
        long beginNanos = clock.nanoTime();
        long bytesBefore = writer.bytes();
        if (!writing.values().prepare()) {
            while (writer.bytes() - bytesBefore < TURN_BYTES) {
                if (!writeNext()) {
                    finish();
                    return 1;
                }
            }
        }
        writtenBytes = writer.bytes();
        long endNanos = clock.nanoTime();
        long tookNanos = endNanos - beginNanos;
        long dueNanos = (long) ((writer.bytes() - bytesBefore) * (double) NANOS_PER_SECOND / bytesPerSecondMax);
        // The writer never catches up on lost time, because a burst would delay the log's fsyncs.
        boolean isForBackup = finishedIndex < backupIndex
                && backupIndex <= writing.header().last().index();
        long restNanos = Math.max(
                Math.min(tookNanos, REST_NANOS_MAX) * (isForBackup ? BACKUP_REST_FACTOR : 1), dueNanos - tookNanos);
        pacedNanos = endNanos + restNanos;
        return restNanos > 0 ? 0 : 1;
    }

    /** Writes the next session or, after all sessions, the next key. Returns false if nothing was left. */
    private boolean writeNext() throws IOException {
        if (sessions.hasNext()) {
            writer.session(sessions.next());
            return true;
        }
        boolean more = writing.values().next();
        if (more) {
            writer.value(writing.values().keyValue());
        }
        return more;
    }

    private void finish() throws IOException {
        writer.finish();
        finishedIndex = writing.header().last().index();
        writing.values().close();
        applierWakeup.wake(); // The applier can now free the memory that the snapshot has pinned.
        written.accept(new WrittenSnapshot(writing.header().last(), writer.bytes()));
        writing = null;
        writer = null;
        writtenBytes = 0;
    }

    /** Abandons the snapshot in progress, because the leader has sent one, the disk is full, or the node stops. */
    private void giveUp() throws IOException {
        if (writing == null) {
            return;
        }
        writing.values().close();
        applierWakeup.wake(); // The applier can now free the memory that the snapshot has pinned.
        if (writer != null) {
            writer.abandon();
        }
        written.accept(new WrittenSnapshot(writing.header().last(), 0));
        writing = null;
        writer = null;
        writtenBytes = 0;
    }

    private void load() throws IOException {
        StoreLoader filling = new StoreLoader(
                store,
                background,
                () -> new JournalFailure("The leader's snapshot can't be loaded: " + StoreLoader.heapTooSmall(), null));
        SnapshotHeader header = Snapshots.readInstalled(disk, folder, new Loading(filling));
        if (header.last().index() < loading.last().index()) {
            throw new JournalFailure(
                    folder + ": the snapshot ends at " + header.last() + ", but the installed one ended at "
                            + loading.last(),
                    null);
        }
        loading = null;
        store.loadHeader(header);
        filling.finishLoad(header.last().index());
        filling.finish();
        applierWakeup.wake();
    }

    private record Loading(StoreLoader filling) implements SnapshotVisitor {
        @Override
        public void begin(SnapshotHeader header) {
            // The applier has cleared the state already.
        }

        @Override
        public void expect(long values) {
            filling.expect(values);
        }

        @Override
        public void session(SessionRecord session) {
            // The Raft agent restores the sessions itself.
        }

        @Override
        public void value(byte[] keyValue) {
            filling.load(keyValue);
        }
    }
}
