package io.tenure.model.status;

import io.tenure.raft.DiskRoom;

/**
 * The free space on a node's disk, as measured at {@code lookedNanos} on the node's clock. After a refused write, that
 * is the time of the refusal.
 *
 * @param folder the data directory
 * @param usableBytes the free space; 0 if a write has failed because the disk is full
 * @param reserveBytes the space reserved for term, vote and leases; with less free, writes are refused
 * @param wayOutBytes the further space reserved for deletions, and for the snapshot that frees the log
 * @param refusedBytes the space that the file system reports as free, although it has just refused a write; otherwise 0
 */
public record DiskSpace(
        String folder, long lookedNanos, long usableBytes, long reserveBytes, long wayOutBytes, long refusedBytes) {
    /** The value before the first measurement. */
    public static final DiskSpace UNKNOWN = new DiskSpace("", 0, Long.MAX_VALUE, 0, 0);

    private static final long KIB = 1 << 10;

    /**
     * A disk is tight below this multiple of {@code wayOutBytes} beyond the reserve. The margin covers the usual
     * differences between equal disks: the log since the last snapshot, and {@code dump.txt}.
     */
    private static final int TIGHT_TIMES = 3;

    /** A measurement of a disk that has refused no write. */
    public DiskSpace(String folder, long lookedNanos, long usableBytes, long reserveBytes, long wayOutBytes) {
        this(folder, lookedNanos, usableBytes, reserveBytes, wayOutBytes, 0);
    }

    public boolean isFull() {
        return usableBytes < reserveBytes;
    }

    /**
     * Returns how much of a full disk's reserve may go to writes that block a membership change. A quarter stays free
     * for votes.
     */
    public long spareBytes() {
        return Math.max(0, usableBytes - reserveBytes / 4);
    }

    /** Whether the disk is not full, but its free space is reserved for deletions and a snapshot. */
    public boolean isScarce() {
        return !isFull() && usableBytes - reserveBytes < wayOutBytes;
    }

    /** Returns how many more free bytes the disk needs to count as {@code PLENTY}; 0 or less if it has enough. */
    public long lackingBytes() {
        return reserveBytes + TIGHT_TIMES * wayOutBytes - usableBytes;
    }

    /** The same measurement with more free space. */
    public DiskSpace plus(long bytes) {
        return bytes == 0
                ? this
                : new DiskSpace(
                        folder,
                        lookedNanos,
                        usableBytes + Math.min(bytes, Long.MAX_VALUE - usableBytes),
                        reserveBytes,
                        wayOutBytes,
                        refusedBytes);
    }

    /** Classifies the free space. The result is meaningless if the disk is full. */
    public DiskRoom room() {
        boolean isTight = !isFull() && usableBytes - reserveBytes < TIGHT_TIMES * wayOutBytes;
        return isScarce() ? DiskRoom.SCARCE : isTight ? DiskRoom.TIGHT : DiskRoom.PLENTY;
    }

    @Override
    public String toString() {
        if (refusedBytes >= reserveBytes + wayOutBytes && refusedBytes > 0) {
            return "the disk of " + folder + " is full: it refuses writes, although " + refusedBytes / KIB
                    + " KiB are free. Check its free inodes (df -i) and its quota";
        }
        if (isScarce()) {
            return "the disk of " + folder + " is almost full: " + usableBytes / KIB + " KiB are free, and "
                    + (reserveBytes + wayOutBytes) / KIB
                    + " KiB are reserved for deletions and a snapshot. Delete keys or free disk space";
        }
        return "the disk of " + folder + " is full: " + usableBytes / KIB + " KiB are free, and " + reserveBytes / KIB
                + " KiB are reserved";
    }
}
