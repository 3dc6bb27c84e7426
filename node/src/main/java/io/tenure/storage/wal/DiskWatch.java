package io.tenure.storage.wal;

import io.tenure.model.status.DiskSpace;
import io.tenure.raft.DiskRoom;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.history.Retention;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Checks whether the disk is full, which means that its free space is below the reserve for votes, leases and accepted
 * writes. It checks after every batch of writes. Other programs use the disk too, so it also checks every
 * {@value #CHECK_MILLIS} ms, or every {@value #FULL_CHECK_MILLIS} ms while the disk is full or nearly full. Confined to
 * the thread of {@link LogAgent}.
 */
public final class DiskWatch {
    /** The interval between checks while there is enough space. It is long, because each check wakes an idle node. */
    public static final long CHECK_MILLIS = 1_000;

    /**
     * The interval between checks while the disk is full or nearly full. It is short, because writes may be waiting.
     */
    public static final long FULL_CHECK_MILLIS = 100;

    private final Disk disk;
    private final String directory;
    private final Clock clock;
    private final long reserveBytes;
    private final LongSupplier compactionReserveBytes;
    private final Consumer<DiskSpace> listener;
    private boolean hasChecked;
    private boolean full;
    private DiskRoom room = DiskRoom.PLENTY;
    private long checkAtNanos = Stage.NEVER;
    private long refusedNanos;
    /** The retained history files, which can be deleted to free space; null if no history is kept. */
    private Retention history;

    private Consumer<DiskSpace> observer = space -> {};

    /**
     * Watches the disk of {@code directory}, which must exist by the first check.
     *
     * @param compactionReserveBytes the further space reserved for deletions, and for the snapshot that frees the log
     * @param listener called at each check while the disk is full or nearly full, and when its {@link DiskRoom} changes
     */
    public DiskWatch(
            Disk disk,
            String directory,
            Clock clock,
            long reserveBytes,
            LongSupplier compactionReserveBytes,
            Consumer<DiskSpace> listener) {
        this.disk = disk;
        this.directory = directory;
        this.clock = clock;
        this.reserveBytes = reserveBytes;
        this.listener = listener;
        this.compactionReserveBytes = compactionReserveBytes;
    }

    /** Also reports every measurement to {@code observer}, which must not block. Call it before the first check. */
    public DiskWatch observedBy(Consumer<DiskSpace> observer) {
        this.observer = observer;
        return this;
    }

    /**
     * Makes this watch discard old history files before it reports low disk space, and counts that space as free. Call
     * it before the first check.
     */
    public DiskWatch reclaiming(Retention history) {
        this.history = history;
        return this;
    }

    /**
     * Records when a write failed on a full disk. Reports carry this time until the next attempt, so a disk that stalls
     * is noticed.
     */
    void onRefusal() {
        refusedNanos = clock.nanoTime();
    }

    /**
     * Measures the free space if a check is due.
     *
     * @param wrote whether anything was written since the last call
     * @param refused whether a write has failed for lack of space, which overrides the measurement
     * @param isFreeing whether compaction is about to free space, so that the disk should not be reported as nearly
     *     full
     */
    void check(boolean wrote, boolean refused, boolean isFreeing) {
        long now = clock.nanoTime();
        boolean due = !hasChecked || wrote || (refused && !full) || now - checkAtNanos >= 0;
        if (!due) {
            return;
        }
        hasChecked = true;
        long freeingBytes = history == null ? 0 : history.freeingBytes();
        DiskSpace space = new DiskSpace(
                directory,
                refused ? refusedNanos : now,
                refused ? 0 : usableBytes(),
                reserveBytes,
                compactionReserveBytes.getAsLong(),
                refused ? usableBytes() : 0);
        if (history != null) {
            freeingBytes += history.giveUp(space.plus(freeingBytes).lackingBytes(), reserveBytes);
            space = refused ? space : space.plus(freeingBytes);
        }
        observer.accept(space);
        if (isShort() || space.isFull() || (space.room() != room && !isFreeing)) {
            room = space.room();
            listener.accept(space);
        }
        full = space.isFull();
        checkAtNanos = now + TimeUnit.MILLISECONDS.toNanos(isShort() ? FULL_CHECK_MILLIS : CHECK_MILLIS);
    }

    /** Whether the disk was last reported as full or nearly full. */
    boolean isShort() {
        return full || isScarce();
    }

    /** Returns the free space below which the disk is nearly full. */
    long reservedBytes() {
        return reserveBytes + compactionReserveBytes.getAsLong();
    }

    boolean isScarce() {
        return room == DiskRoom.SCARCE;
    }

    /** Returns when the next periodic check is due. */
    long wakeAtNanos() {
        return checkAtNanos;
    }

    private long usableBytes() {
        try {
            return disk.usableBytes(directory);
        } catch (IOException e) {
            throw new JournalFailure(
                    "Can't read the free space of the disk: " + StorageException.describe(e) + ". This node stops", e);
        }
    }
}
