package io.tenure.storage.wal;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.EntryList;
import io.tenure.raft.EntryRange;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Tracks the journal's progress through its pending writes, so that it can resume at any range of entries after the
 * disk was full. Every step either changes nothing until it completes, or can be repeated.
 */
final class Backlog {
    /**
     * With less free disk space than this, a full segment keeps growing instead of being rolled. {@link #rollEarly}
     * ignores this limit.
     */
    private static final long ROLL_BYTES_MIN = 64 << 10;

    /** A smaller segment is not worth rolling to free disk space. */
    static final long EARLY_ROLL_BYTES_MIN = 16 << 10;

    /** A callback to the journal, which installs a snapshot or truncates the log. */
    @FunctionalInterface
    interface Step<T> {
        void take(T argument) throws IOException;
    }

    /** A callback to the journal, which records the storage format before the entry that sets it is written. */
    @FunctionalInterface
    interface FormatStep {
        void take(long index, Entry entry) throws IOException;
    }

    private final LogDirectory directory;
    private final LogFiles log;
    private final long segmentBytes;
    private final WriteBatch batch = new WriteBatch();
    private final Deque<Persist> waiting = new ArrayDeque<>();
    /** How many entries of the first waiting write are already in the batch or in the files. */
    private int entriesTaken;

    /** The number of ranges that those entries form. */
    private int rangesTaken;

    private HardState hardState;

    Backlog(LogDirectory directory, LogFiles log, long segmentBytes) {
        this.directory = directory;
        this.log = log;
        this.segmentBytes = segmentBytes;
    }

    /** Queues writes. All earlier writes must have completed. */
    void add(List<Persist> persists) {
        if (!waiting.isEmpty() || hardState != null) {
            throw new IllegalStateException("the writes before have not come to their end");
        }
        waiting.addAll(persists);
    }

    /**
     * Durably performs the queued writes, except for their hard state.
     *
     * @throws DiskFullException if the disk is full; calling it again resumes where it stopped
     */
    void writeEntries(Step<EntryId> install, Step<Long> truncate, FormatStep recordFormat) throws IOException {
        while (!waiting.isEmpty()) {
            Persist persist = waiting.peek();
            if (entriesTaken == 0 && persist.install() != null) {
                flush();
                install.take(persist.install());
            }
            if (entriesTaken == 0 && persist.truncateFrom() > 0) {
                flush();
                truncate.take(persist.truncateFrom());
            }
            append(persist, recordFormat);
            hardState = persist.hardState() != null ? persist.hardState() : hardState;
            entriesTaken = 0;
            rangesTaken = 0;
            waiting.remove();
        }
        flush();
    }

    /** The last hard state of these writes, to be written after everything else; null if there is none. */
    HardState hardState() {
        return hardState;
    }

    /** Rolls the active segment before it is full, unless it has less than {@code bytesMin} or writes are pending. */
    void rollEarly(long bytesMin) throws IOException {
        if (waiting.isEmpty()
                && batch.count() == 0
                && log.lastIndex() == log.syncedIndex()
                && log.active().textBytes() >= bytesMin) {
            log.roll();
        }
    }

    /** Marks the queued writes as complete, including their hard state. */
    void end() {
        hardState = null;
    }

    private void append(Persist persist, FormatStep recordFormat) throws IOException {
        EntryList entries = EntryList.from(persist.entries());
        if (entries.isEmpty()) {
            return;
        }
        long next = log.lastIndex() + batch.count() + 1;
        if (persist.firstIndex() + entriesTaken != next) {
            throw new IllegalStateException(
                    "entries from " + persist.firstIndex() + " on; the journal goes on at " + next);
        }
        boolean allSynced = batch.count() == 0 && log.lastIndex() == log.syncedIndex();
        // A new segment needs disk space for its files. Without it, the active segment grows past its limit.
        if (allSynced && log.active().textBytes() >= segmentBytes && directory.usableBytes() >= ROLL_BYTES_MIN) {
            log.roll();
        }
        for (; rangesTaken < entries.rangeCount(); rangesTaken++) {
            EntryRange range = entries.range(rangesTaken);
            for (int i = 0; i < range.size(); i++) {
                long index = persist.firstIndex() + entriesTaken + i;
                if (index == 1 || (range.keyHash(i) == Entry.MANY_KEYS && Format.isUpgrade(range.entry(i)))) {
                    recordFormat.take(index, range.entry(i));
                }
            }
            while (!batch.add(range, log.active(), log.syncedIndex())) {
                log.write(batch);
            }
            entriesTaken += range.size();
        }
    }

    /** Writes the batch and fsyncs the text file. */
    private void flush() throws IOException {
        if (batch.count() > 0) {
            log.write(batch);
        }
        log.syncText();
    }
}
