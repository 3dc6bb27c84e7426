package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.raft.HardState;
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

    /** An election waits for two votes and two entries in a row. */
    private static final int FSYNCS_OF_ELECTION = 2 * FSYNCS_OF_HARD_STATE + 2;

    private static final long TEST_EVERY_NANOS = 1_000_000_000;

    private final long[] samples = new long[SAMPLES];
    private long count;
    private long queuedSeq;
    private long hardStateSeq;
    private HardState hardState;
    private long persistedSeq;
    /** When the journal began its present write, or became idle. */
    private long sinceNanos;

    private long medianNanos = HealthReport.UNKNOWN;
    private long medianAtCount;

    private long fastNanosMax;

    FsyncTimes(long electionTimeoutNanos) {
        onElectionTimeout(electionTimeoutNanos);
    }

    void onElectionTimeout(long electionTimeoutNanos) {
        fastNanosMax = Math.min(SLOW_NANOS, electionTimeoutNanos / FSYNCS_OF_ELECTION);
    }

    /** The longest fsync with which an election is quick. */
    long fastNanosMax() {
        return fastNanosMax;
    }

    /** Call it when a write is queued for the journal. */
    public void onQueued(long now, Persist write) {
        if (isIdle()) {
            sinceNanos = now;
        }
        queuedSeq = write.seq();
        // An unchanged hard state only tests the disk, with one fsync.
        if (write.hardState() != null && !write.hardState().equals(hardState)) {
            hardState = write.hardState();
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
    long reportedNanos(long now) {
        if (count == 0 || isInDoubt() || (isWriteSlow(now) && medianNanos() <= fastNanosMax)) {
            return HealthReport.UNKNOWN;
        }
        return count < SAMPLES_MIN ? lastNanos() : medianNanos();
    }

    /** Whether the journal's present write has already taken longer than a fast fsync. */
    public boolean isWriteSlow(long now) {
        return !isIdle() && now - sinceNanos > fastNanosMax;
    }

    private long lastNanos() {
        return samples[(int) ((count - 1) % SAMPLES)];
    }

    /** Whether the last fsync was slow, but most of those before it were not. */
    boolean isInDoubt() {
        return count > 0 && lastNanos() > fastNanosMax && medianNanos() <= fastNanosMax;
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
