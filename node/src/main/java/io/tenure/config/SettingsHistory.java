package io.tenure.config;

/**
 * How much history a node keeps for reads of past revisions ({@code history}).
 *
 * @param bytesMax the disk space for old log segments, snapshots and times; 0 keeps none
 */
public record SettingsHistory(long bytesMax) {
    private static final long GIB = 1 << 30;

    static SettingsHistory read(SettingsSection section) {
        return new SettingsHistory(section.bytes("bytesMax", GIB, 0, 256 * GIB));
    }

    String summary() {
        return bytesMax == 0 ? "no history kept" : "up to " + SettingsSection.inBytes(bytesMax) + " of history kept";
    }
}
