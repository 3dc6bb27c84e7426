package io.tenure.config;

/**
 * When snapshots are taken, how much log is kept, and how fast snapshots are transferred ({@code snapshots}).
 *
 * @param everyLogBytes the committed log that triggers the next snapshot, or the last snapshot's size if that is
 *     larger, so that snapshots cost no more than the log; the first waits up to twice as long, to stagger the nodes
 * @param keepLogBytes the log that is kept before a snapshot, for lagging nodes
 * @param bytesPerSecondMax the rate limit for writing a snapshot, and for sending one to another node
 */
public record SettingsSnapshots(long everyLogBytes, long keepLogBytes, long bytesPerSecondMax) {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    static SettingsSnapshots read(SettingsSection section) {
        return new SettingsSnapshots(
                section.bytes("everyLogBytes", 128 * MIB, KIB, 1024 * GIB),
                section.bytes("keepLogBytes", 64 * MIB, 0, 1024 * GIB),
                section.bytes("bytesPerSecondMax", 64 * MIB, KIB, 64 * GIB));
    }

    String summary() {
        return "a snapshot every " + SettingsSection.inBytes(everyLogBytes) + " of log, "
                + SettingsSection.inBytes(keepLogBytes) + " of log kept below it, written and sent at up to "
                + SettingsSection.inBytes(bytesPerSecondMax) + " per second";
    }
}
