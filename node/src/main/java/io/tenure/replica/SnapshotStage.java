package io.tenure.replica;

import io.tenure.kv.store.StateMachine;
import io.tenure.model.Pace;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.model.snapshot.WrittenSnapshot;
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
 * Writes snapshots in the background, and loads a leader's snapshot while the applier waits. It writes at full speed,
 * except while it must give way to commits.
 */
final class SnapshotStage implements Stage {
    /** While a snapshot gives way, it uses about half a CPU at most. It is then also sent at this rate. */
    static final Pace GIVING_WAY = new Pace(64 << 20, 1);

    private static final int TURN_BYTES = 64 << 10;

    /** Decides on the pace after each step. */
    @FunctionalInterface
    interface Precedence {
        /** Whether a snapshot of which so much is written must give way to commits. */
        boolean mustGiveWay(long nowNanos, long writtenBytes);
    }

    /**
     * Where snapshots are written, and how fast. A snapshot is abandoned if free space falls below
     * {@code freeBytesMin}. That limit may be lower than the log's, because a finished snapshot frees disk space.
     */
    record Destination(Disk disk, String directory, long bytesPerSecondMax, long freeBytesMin) {}

    /**
     * The state machine, the executor that helps to load a snapshot into it, and the wakeup of the stage that applies
     * entries.
     */
    record Store(StateMachine machine, Executor background, Wakeup applierWakeup) {}

    private final Destination destination;
    private final Clock clock;
    private final Inbox<SnapshotTask> tasks;
    private final Store store;
    private final Precedence precedence;
    private final Pace fullSpeed;
    private final Consumer<WrittenSnapshot> written;

    private SnapshotTask.Write writing;
    private Iterator<SessionRecord> sessions;
    private SnapshotWriter writer;
    private SnapshotTask.Load loading;
    private long resumeAtNanos;
    private volatile long writtenBytes;

    SnapshotStage(
            Destination destination,
            Clock clock,
            Inbox<SnapshotTask> tasks,
            Store store,
            Precedence precedence,
            Consumer<WrittenSnapshot> written) {
        this.destination = destination;
        this.clock = clock;
        this.tasks = tasks;
        this.store = store;
        this.precedence = precedence;
        fullSpeed = new Pace(destination.bytesPerSecondMax(), 0);
        this.written = written;
    }

    /** The size so far of the snapshot in progress, or 0 if there is none. Any thread may call it. */
    long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public String roleName() {
        return "snapshot";
    }

    @Override
    public long wakeAtNanos() {
        return writing == null ? NEVER : resumeAtNanos;
    }

    @Override
    public int doWork() {
        if (loading == null && tasks.drain(this::take, 1) > 0) {
            return 1; // Ask for another turn, because more tasks may be queued.
        }
        try {
            if (loading != null) {
                load();
                return 1;
            }
            return writing == null || clock.nanoTime() - resumeAtNanos < 0 ? 0 : writeSome();
        } catch (DiskFullException e) {
            return abandonOnFullDisk();
        } catch (IOException e) {
            throw Snapshots.failure(destination.directory(), e);
        }
    }

    private int abandonOnFullDisk() {
        try {
            abandon();
            return 1;
        } catch (IOException e) {
            throw Snapshots.failure(destination.directory(), e);
        }
    }

    @Override
    public void onClose() {
        try {
            abandon();
        } catch (IOException e) {
            throw Snapshots.failure(destination.directory(), e);
        }
    }

    private void take(SnapshotTask task) {
        if (task instanceof SnapshotTask.Decline declined) {
            written.accept(new WrittenSnapshot(declined.last(), 0));
            return;
        }
        try {
            abandon();
            if (task instanceof SnapshotTask.Load load) {
                loading = load;
            } else if (task instanceof SnapshotTask.Write write) {
                writing = write;
                checkFreeSpace();
                writer = new SnapshotWriter(destination.disk(), destination.directory(), write.header());
                sessions = write.sessions().iterator();
                resumeAtNanos = clock.nanoTime();
            }
        } catch (DiskFullException e) {
            abandonOnFullDisk();
        } catch (IOException e) {
            throw Snapshots.failure(destination.directory(), e);
        }
    }

    private void checkFreeSpace() throws IOException {
        if (destination.disk().usableBytes(destination.directory()) < destination.freeBytesMin()) {
            throw new DiskFullException("the disk has no free space beyond its reserve");
        }
    }

    private int writeSome() throws IOException {
        checkFreeSpace();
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
        Pace pace = precedence.mustGiveWay(endNanos, writer.bytes()) ? fullSpeed.within(GIVING_WAY) : fullSpeed;
        long pauseNanos = pace.pauseNanos(endNanos - beginNanos, writer.bytes() - bytesBefore);
        resumeAtNanos = endNanos + pauseNanos;
        return pauseNanos > 0 ? 0 : 1;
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
        writing.values().close();
        store.applierWakeup().wake(); // The applier can now free the memory that the snapshot has pinned.
        written.accept(new WrittenSnapshot(writing.header().last(), writer.bytes()));
        writing = null;
        writer = null;
        writtenBytes = 0;
    }

    /**
     * Abandons the snapshot in progress, because the leader has sent its own snapshot, the disk is full, or the node
     * stops.
     */
    private void abandon() throws IOException {
        if (writing == null) {
            return;
        }
        writing.values().close();
        store.applierWakeup().wake(); // The applier can now free the memory that the snapshot has pinned.
        if (writer != null) {
            writer.close();
            destination.disk().delete(destination.directory() + '/' + SnapshotWriter.TEMPORARY);
        }
        written.accept(new WrittenSnapshot(writing.header().last(), 0));
        writing = null;
        writer = null;
        writtenBytes = 0;
    }

    private void load() throws IOException {
        StoreLoader loader = new StoreLoader(
                store.machine(),
                store.background(),
                () -> new JournalFailure("The leader's snapshot can't be loaded: " + StoreLoader.heapTooSmall(), null));
        SnapshotHeader header =
                Snapshots.readInstalled(destination.disk(), destination.directory(), new Loading(loader));
        if (header.last().index() < loading.last().index()) {
            throw new JournalFailure(
                    destination.directory() + ": the snapshot ends at " + header.last()
                            + ", but the installed one ended at " + loading.last(),
                    null);
        }
        loading = null;
        store.machine().loadHeader(header);
        loader.finishLoad(header.last().index());
        loader.finish();
        store.applierWakeup().wake();
    }

    private record Loading(StoreLoader loader) implements SnapshotVisitor {
        @Override
        public void begin(SnapshotHeader header) {
            // The applier has already emptied the store.
        }

        @Override
        public void expect(long values) {
            loader.expect(values);
        }

        @Override
        public void session(SessionRecord session) {
            // The Raft agent restores the sessions itself.
        }

        @Override
        public void value(byte[] keyValue) {
            loader.load(keyValue);
        }
    }
}
