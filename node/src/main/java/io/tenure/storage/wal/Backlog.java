package io.tenure.storage.wal;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.FormatUpgrades;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Tracks the journal's progress through its pending writes, so that it can resume at any entry after the disk was full.
 * Every step either changes nothing until it completes, or can be repeated.
 */
final class Backlog {
    /** With less room than this, the log does not roll. */
    private static final long ROLL_BYTES_MIN = 64 << 10;

    private static final long EARLY_ROLL_BYTES_MIN = 16 << 10;

    /** A step of a write other than appending. */
    @FunctionalInterface
    interface Step<T> {
        void take(T argument) throws IOException;
    }

    private final LogDirectory folder;
    private final LogFiles log;
    private final long segmentBytes;
    private final WriteBatch batch = new WriteBatch();
    private final Deque<Persist> waiting = new ArrayDeque<>();
    /** Entries of the first that waits which are in the batch or in the files. */
    private int entriesTaken;

    private HardState hardState;

    Backlog(LogDirectory folder, LogFiles log, long segmentBytes) {
        this.folder = folder;
        this.log = log;
        this.segmentBytes = segmentBytes;
    }

    /** Adds writes; all earlier ones are done. */
    void add(List<Persist> persists) {
        if (!waiting.isEmpty() || hardState != null) {
            throw new IllegalStateException("the writes before have not come to their end");
        }
        waiting.addAll(persists);
    }

    /**
     * Does all but the hard state; the entries are durable afterwards.
     *
     * @throws DiskFullException if there is no room; the same call goes on from there
     */
    void writeEntries(Step<EntryId> install, Step<Long> truncate, Step<FormatUpgrades> noteUpgrade) throws IOException {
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
            append(persist, noteUpgrade);
            hardState = persist.hardState() != null ? persist.hardState() : hardState;
            entriesTaken = 0;
            waiting.remove();
        }
        flush();
    }

    /** The last hard state of these writes, to be written after everything else; null if there is none. */
    HardState hardState() {
        return hardState;
    }

    /** Goes on with a new pair before its time, if that is worth it and nothing waits. */
    void rollEarly() throws IOException {
        if (waiting.isEmpty()
                && batch.count() == 0
                && log.lastIndex() == log.forcedIndex()
                && log.active().textBytes() >= EARLY_ROLL_BYTES_MIN) {
            log.roll();
        }
    }

    /** All is done. */
    void end() {
        hardState = null;
    }

    private void append(Persist persist, Step<FormatUpgrades> noteUpgrade) throws IOException {
        List<Entry> entries = persist.entries();
        if (entries.isEmpty()) {
            return;
        }
        long next = log.lastIndex() + batch.count() + 1;
        if (persist.firstIndex() + entriesTaken != next) {
            throw new IllegalStateException(
                    "entries from " + persist.firstIndex() + " on; the journal goes on at " + next);
        }
        boolean allForced = batch.count() == 0 && log.lastIndex() == log.forcedIndex();
        // A new pair needs room for its names; without it the old one grows beyond its size.
        if (allForced && log.active().textBytes() >= segmentBytes && folder.usableBytes() >= ROLL_BYTES_MIN) {
            log.roll();
        }
        for (; entriesTaken < entries.size(); entriesTaken++) {
            if (Format.upgradeOf(entries.get(entriesTaken)) != 0) {
                noteUpgrade.take(FormatUpgrades.of(persist.firstIndex() + entriesTaken, entries.get(entriesTaken)));
            }
            while (!batch.add(entries.get(entriesTaken), log.active(), log.forcedIndex())) {
                log.write(batch);
            }
        }
    }

    /** Afterwards everything gathered is durable. */
    private void flush() throws IOException {
        if (batch.count() > 0) {
            log.write(batch);
        }
        log.forceText();
    }
}
