package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.raft.Persist;
import java.util.Arrays;

/**
 * Estimates how long an fsync takes, from the time that the journal needs for the core's writes. It does not count the
 * time that a write waits for earlier ones, but it includes any fsyncs of the index and the metadata that come first.
 * Confined to the Raft agent's thread.
 */
public final class FsyncTimes {
    static final long SLOW_NANOS = 250_000_000;

    private static final int SAMPLES = 5;
    private static final int SAMPLES_MIN = 3;
    /** Writing the term and vote takes this many fsyncs: two files and their directory. */
    private static final int FSYNCS_OF_HARD_STATE = 3;

    private static final long TEST_EVERY_NANOS = 1_000_000_000;

    private final long[] samples = new long[SAMPLES];
    private long count;
    private long queuedSeq;
    private long hardStateSeq;
    private long persistedSeq;
    /** When the journal began its present write, or became idle. */
    private long sinceNanos;

    private long medianNanos = HealthReport.UNKNOWN;
    private long medianAtCount;

    /** Call it when a write is queued for the journal. */
    public void onQueued(long now, Persist write) {
        if (isIdle()) {
            sinceNanos = now;
        }
        queuedSeq = write.seq();
        if (write.hardState() != null) {
            hardStateSeq = write.seq();
        }
    }

    /** Call it when all writes up to {@code seq} are synced. */
    public void onPersisted(long now, long seq) {
        boolean hadHardState = persistedSeq < hardStateSeq && hardStateSeq <= seq;
        samples[(int) (count++ % SAMPLES)] = (now - sinceNanos) / (hadHardState ? FSYNCS_OF_HARD_STATE : 1);
        persistedSeq = seq;
        sinceNanos = now;
    }

    /** The median of the last five fsyncs. It is unknown at first, and while the disk may just have become slow. */
    long reportedNanos() {
        return isInDoubt() ? HealthReport.UNKNOWN : medianNanos();
    }

    /** Whether the last fsync was slow, but most of those before it were not. */
    boolean isInDoubt() {
        return count > 0 && samples[(int) ((count - 1) % SAMPLES)] > SLOW_NANOS && medianNanos() <= SLOW_NANOS;
    }

    /** Whether nothing has been written for so long that a test write is needed to measure the disk. */
    boolean isOutdated(long now) {
        return isIdle() && (count == 0 || now - sinceNanos >= TEST_EVERY_NANOS);
    }

    boolean isIdle() {
        return queuedSeq <= persistedSeq;
    }

    long medianNanos() {
        if (medianAtCount != count && count >= SAMPLES_MIN) {
            long[] sorted = Arrays.copyOf(samples, (int) Math.min(count, SAMPLES));
            Arrays.sort(sorted);
            medianNanos = sorted[(sorted.length - 1) / 2];
            medianAtCount = count;
        }
        return medianNanos;
    }
}
