package io.tenure.config;

import java.util.OptionalLong;

/**
 * When snapshots are taken, how much log is kept, and how fast snapshots are transferred ({@code snapshots}).
 *
 * @param everyLogBytes the committed log that triggers the next snapshot, or the last snapshot's size if that is
 *     larger, so that snapshots cost no more than the log; the first waits up to twice as long, to stagger the nodes
 * @param keepLogBytes the log that is kept before a snapshot, for lagging nodes
 * @param bytesPerSecondMax the rate limit for writing a snapshot, and for sending one to a node or as a backup
 * @param isAutomatic whether a log that replays quickly may grow beyond {@code everyLogBytes}
 */
public record SettingsSnapshots(long everyLogBytes, long keepLogBytes, long bytesPerSecondMax, boolean isAutomatic) {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** A slow machine reads and replays this much log of large values in less than 3 s. */
    private static final long EXTRA_LOG_BYTES_MAX = 256 * MIB;

    private static final long EVERY_LOG_BYTES = 128 * MIB;

    static SettingsSnapshots read(SettingsSection section) {
        OptionalLong everyLogBytes = section.bytesOrAuto("everyLogBytes", KIB, 1024 * GIB);
        return new SettingsSnapshots(
                everyLogBytes.orElse(EVERY_LOG_BYTES),
                section.bytes("keepLogBytes", 64 * MIB, 0, 1024 * GIB),
                section.bytes("bytesPerSecondMax", 64 * GIB, KIB, 64 * GIB),
                everyLogBytes.isEmpty());
    }

    /**
     * Returns by how much the log may exceed the usual interval after a snapshot of this size. Past states are rebuilt
     * from snapshots, so the history must have space for two whole intervals with their snapshots.
     */
    public long extraLogBytesMax(long snapshotBytes, long historyBytesMax) {
        long spareBytes = historyBytesMax / 2 - snapshotBytes - Math.max(everyLogBytes, snapshotBytes);
        return isAutomatic ? Math.max(0, Math.min(EXTRA_LOG_BYTES_MAX, spareBytes)) : 0;
    }

    String summary() {
        return "a snapshot every " + SettingsSection.inBytes(everyLogBytes) + " of log"
                + (isAutomatic ? " (more with large values), " : ", ")
                + SettingsSection.inBytes(keepLogBytes) + " of log kept below it, written and sent at up to "
                + SettingsSection.inBytes(bytesPerSecondMax) + " per second";
    }
}
