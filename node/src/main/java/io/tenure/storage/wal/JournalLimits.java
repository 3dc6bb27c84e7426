package io.tenure.storage.wal;

/**
 * The limits of a {@link Journal}.
 *
 * @param segmentBytes the size at which {@code logs.txt} is rolled to {@code logs-<first index>.txt}
 * @param windowBytesMax the memory for committed entries that recovery leaves in the core's log; at most 1 MiB is used
 * @param preallocates whether {@code logs.txt} gets {@link LogPadding}
 */
public record JournalLimits(long segmentBytes, long windowBytesMax, boolean preallocates) {
    public static final JournalLimits DEFAULT = new JournalLimits(256L << 20, 64L << 20);

    public JournalLimits(long segmentBytes, long windowBytesMax) {
        this(segmentBytes, windowBytesMax, false);
    }
}
