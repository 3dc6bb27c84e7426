package io.tenure.storage.wal;

import io.tenure.raft.TimeReading;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.format.TimeFile;
import java.util.concurrent.TimeUnit;

/**
 * The journal's writes that no acknowledgement waits for: the fsync of the index, the commit index and the cluster
 * time. They run one at a time, each with at most two fsyncs and followed by a rest, so that a slow disk spends most of
 * its time on entries. Confined to the thread of {@link LogAgent}.
 */
final class BackgroundWrites {
    private static final long NEVER = Stage.NEVER;

    /** The rest after a write lasts this many times as long as the write took. */
    private static final int REST_FACTOR = 3;

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Journal journal;
    private final Clock clock;
    private final TimeFile timeFile;

    private long indexDueNanos = NEVER;
    private long commitDueNanos = NEVER;
    private long timeDueNanos = NEVER;
    private long startedNanos = NEVER;
    private long restsUntilNanos;

    /** The entries up to here are committed, and their index records are synced. */
    private long indexedCommit;

    BackgroundWrites(Journal journal, Clock clock, TimeFile timeFile) {
        this.journal = journal;
        this.clock = clock;
        this.timeFile = timeFile;
        restsUntilNanos = clock.nanoTime();
    }

    long wakeAtNanos() {
        long dueNanos = firstDueNanos();
        return dueNanos == NEVER || dueNanos - restsUntilNanos >= 0 ? dueNanos : restsUntilNanos;
    }

    private long firstDueNanos() {
        return earlier(timeDueNanos, earlier(indexDueNanos, commitDueNanos));
    }

    private static long earlier(long nanos, long otherNanos) {
        return nanos == NEVER || (otherNanos != NEVER && otherNanos - nanos < 0) ? otherNanos : nanos;
    }

    /** Starts the rest after the last turn's write. A simulated disk has finished that write only by now. */
    void beginTurn() {
        if (startedNanos != NEVER) {
            long now = clock.nanoTime();
            restsUntilNanos = now + Math.min(REST_FACTOR * (now - startedNanos), REST_NANOS_MAX);
            startedNanos = NEVER;
        }
    }

    /**
     * Performs the write that has been due for longest, if any. Returns 1 if it did, and the next turn must then follow
     * at once.
     *
     * @param commitIndex must not cover an entry that a pending write will replace
     */
    int endTurn(long commitIndex, TimeReading time) {
        long now = clock.nanoTime();
        indexDueNanos = due(indexDueNanos, journal.hasUnsyncedIndex(), now, LogAgent.INDEX_SYNC_MILLIS);
        // The commit index can advance without a write, so keep a timer until it covers the whole log.
        commitDueNanos =
                due(commitDueNanos, journal.storedCommit() < journal.lastIndex(), now, LogAgent.COMMIT_RECORD_MILLIS);
        timeDueNanos = due(timeDueNanos, !time.equals(timeFile.stored()), now, 0);
        if (firstDueNanos() == NEVER || now - wakeAtNanos() < 0) {
            return 0;
        }
        startedNanos = now;
        if (timeDueNanos == firstDueNanos()) {
            timeDueNanos = NEVER;
            journal.recordTime(timeFile, time);
        } else if (indexDueNanos == firstDueNanos()) {
            indexDueNanos = NEVER;
            journal.syncIndex();
            updateIndexedCommit(commitIndex);
        } else {
            commitDueNanos = NEVER;
            updateIndexedCommit(commitIndex);
            journal.recordIndexedCommit(indexedCommit);
        }
        return 1;
    }

    private void updateIndexedCommit(long commitIndex) {
        if (!journal.hasUnsyncedIndex()) {
            indexedCommit = Math.max(indexedCommit, Math.min(commitIndex, journal.lastIndex()));
        }
    }

    private static long due(long dueNanos, boolean isNeeded, long now, long delayMillis) {
        return isNeeded ? earlier(dueNanos, now + TimeUnit.MILLISECONDS.toNanos(delayMillis)) : NEVER;
    }
}
