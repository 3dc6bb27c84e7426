package io.tenure.storage.wal;

import io.tenure.model.DiskSpace;
import io.tenure.raft.DiskRoom;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Checks whether the disk is full, which means that its free space is below the reserve for votes, leases and accepted writes. It
 * checks after every batch of writes. Other programs use the disk too, so it also checks every {@value #LOOK_MILLIS} ms, or every
 * {@value #FULL_LOOK_MILLIS} ms while the disk is full. Confined to the log stage's thread.
 */
public final class DiskWatch {
    /** Longest time between two looks at a disk that has room: seldom, as each wakes an idle node. */
    public static final long LOOK_MILLIS = 1_000;

    /** Longest time between two looks at a full disk: often, as writes wait for room. */
    public static final long FULL_LOOK_MILLIS = 100;

    private final Disk disk;
    private final String folder;
    private final Clock clock;
    private final long reserveBytes;
    private final LongSupplier wayOutBytes;
    private final Consumer<DiskSpace> listener;
    private boolean looked;
    private boolean full;
    private DiskRoom room = DiskRoom.PLENTY;
    private long lookAtNanos = Stage.NEVER;
    private long refusedNanos;
    private Consumer<DiskSpace> observer = space -> {};

    /**
     * Makes it for the disk that {@code folder} is on, which exists by the first look.
     *
     * @param wayOutBytes see {@link DiskSpace}
     * @param listener told when the disk becomes full or scarce, at each look while it is, and when its room changes
     */
    public DiskWatch(
            Disk disk,
            String folder,
            Clock clock,
            long reserveBytes,
            LongSupplier wayOutBytes,
            Consumer<DiskSpace> listener) {
        this.disk = disk;
        this.folder = folder;
        this.clock = clock;
        this.reserveBytes = reserveBytes;
        this.listener = listener;
        this.wayOutBytes = wayOutBytes;
    }

    /** Also reports every measurement to {@code observer}, which must not block. Call it before the first look. */
    public DiskWatch observedBy(Consumer<DiskSpace> observer) {
        this.observer = observer;
        return this;
    }

    /**
     * The disk has just refused a write. Until the next attempt, reports carry this time, so that they cannot hide a disk that has stalled since.
     */
    void onRefusal() {
        refusedNanos = clock.nanoTime();
    }

    /**
     * Looks, if there is cause to.
     *
     * @param wrote whether something has been written since the last time
     * @param refused whether the disk has no room for what is to be written, whatever it says
     * @param isFreeing whether a snapshot is finished, and what it replaces is about to go: no moment to become scarce
     */
    void look(boolean wrote, boolean refused, boolean isFreeing) {
        long now = clock.nanoTime();
        boolean due = !looked || wrote || (refused && !full) || now - lookAtNanos >= 0;
        if (!due) {
            return;
        }
        looked = true;
        DiskSpace space = new DiskSpace(
                folder,
                refused ? refusedNanos : now,
                refused ? 0 : usableBytes(),
                reserveBytes,
                wayOutBytes.getAsLong());
        observer.accept(space);
        if (isShort() || space.isFull() || (space.room() != room && !isFreeing)) {
            room = space.room();
            listener.accept(space);
        }
        full = space.isFull();
        lookAtNanos = now + TimeUnit.MILLISECONDS.toNanos(isShort() ? FULL_LOOK_MILLIS : LOOK_MILLIS);
    }

    /** Whether it was full or scarce at the last look. */
    boolean isShort() {
        return full || isScarce();
    }

    boolean isScarce() {
        return room == DiskRoom.SCARCE;
    }

    /** When the next look is due though nothing happens. */
    long wakeAtNanos() {
        return lookAtNanos;
    }

    private long usableBytes() {
        try {
            return disk.usableBytes(folder);
        } catch (IOException e) {
            throw new JournalFailure(
                    "Can't read the free space of the disk: " + StorageException.describe(e) + ". This node stops", e);
        }
    }
}
