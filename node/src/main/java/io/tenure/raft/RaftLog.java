package io.tenure.raft;

import java.util.Arrays;

/**
 * The log in memory: the term of every index, run-length encoded, and a window of the most recent entries. Entries
 * before the window must be fetched from disk. Entries up to the <em>base</em> have been compacted into a snapshot, and
 * only the base's term is known (paper, 7). Confined to the core's thread.
 */
public final class RaftLog {
    /**
     * Bytes of entries kept although no peer needs them, so that a new leader can catch followers up without reading
     * the disk.
     */
    public static final long SPARE_BYTES = 1 << 20;

    private long[] runFirstIndex = new long[8];
    private long[] runTerm = new long[8];
    private int runs;
    private EntryId base;

    private final EntryList window = new EntryList();
    private long firstInWindow;
    private long windowBytes;

    public RaftLog() {
        this(EntryId.NONE);
    }

    /** Creates an empty log that starts after {@code base}. */
    public RaftLog(EntryId base) {
        this.base = base;
        this.firstInWindow = base.index() + 1;
    }

    /** Position of the last entry that only a snapshot holds; {@link EntryId#NONE} if there is none. */
    public EntryId base() {
        return base;
    }

    /** Index of the last entry, or of the base if the log is empty. */
    public long lastIndex() {
        return firstInWindow + window.size() - 1;
    }

    public EntryId last() {
        return new EntryId(lastIndex(), term(lastIndex()));
    }

    /** First index whose entry is in memory; {@code lastIndex() + 1} if none is. */
    public long firstInWindow() {
        return firstInWindow;
    }

    public long windowBytes() {
        return windowBytes;
    }

    /**
     * Term of the entry at {@code index}, -1 for index 0.
     *
     * @throws IndexOutOfBoundsException beyond the last entry, and below the base
     */
    public long term(long index) {
        if (index == base.index()) {
            return base.term();
        }
        if (index < base.index() || index > lastIndex()) {
            throw new IndexOutOfBoundsException("index " + index + " of " + (base.index() + 1) + ".." + lastIndex());
        }
        return runTerm[runOf(index)];
    }

    /** Whether this log holds the entry {@code id}, or has it as its base. */
    public boolean holds(EntryId id) {
        return id.index() >= base.index() && id.index() <= lastIndex() && term(id.index()) == id.term();
    }

    /**
     * Largest position at or below {@code index} whose term is at most {@code term} (fast backtracking, paper 5.3); the
     * base if there is none above it.
     */
    public EntryId lastAtOrBelow(long index, long term) {
        long at = Math.min(index, lastIndex());
        while (at > base.index()) {
            int run = runOf(at);
            if (runTerm[run] <= term) {
                return new EntryId(at, runTerm[run]);
            }
            at = runFirstIndex[run] - 1;
        }
        return base;
    }

    /** The entry at {@code index}, which must be in the window. */
    public Entry entry(long index) {
        if (index < firstInWindow || index > lastIndex()) {
            throw new IndexOutOfBoundsException("index " + index + " of window " + firstInWindow + ".." + lastIndex());
        }
        return window.get(positionOf(index));
    }

    /** The entries from {@code firstIndex} up to and including {@code lastIndex}, which must be in the window. */
    public EntryList entries(long firstIndex, long lastIndex) {
        return window.slice(positionOf(firstIndex), positionOf(lastIndex + 1));
    }

    /**
     * Entries from {@code firstIndex} on, at least one, then as many as stay within {@code bytesMax} and
     * {@code countMax}; empty if {@code firstIndex} is beyond the last.
     */
    public EntryList entries(long firstIndex, int bytesMax, int countMax) {
        int from = Math.min(positionOf(firstIndex), window.size());
        return window.slice(from, from + Math.min(countMax, window.size() - from), bytesMax);
    }

    public void append(Entry entry) {
        append(EntryRange.of(entry));
    }

    /** Appends entries whose term is at least the last one's. */
    void append(EntryRange entries) {
        if (runs == 0 || runTerm[runs - 1] != entries.term()) {
            startRun(lastIndex() + 1, entries.term());
        }
        window.append(entries);
        windowBytes += entries.memoryBytes();
    }

    /** Removes the entries from {@code index} on; they must be in the window. */
    public void truncateFrom(long index) {
        windowBytes -= entries(index, lastIndex()).memoryBytes();
        window.keepFirst(positionOf(index));
        while (runs > 0 && runFirstIndex[runs - 1] > lastIndex()) {
            runs--;
        }
    }

    /**
     * Drops entries up to {@code index} from memory, oldest first, while more than {@code bytesMax} are held. A batch
     * is freed with its last entry, so the dropped part of the oldest batch stays in memory until then.
     */
    public void evict(long index, long bytesMax) {
        while (!window.isEmpty() && firstInWindow <= index && windowBytes > bytesMax) {
            EntryRange oldest = window.range(0);
            int count = 0;
            while (count < oldest.size() && firstInWindow + count <= index && windowBytes > bytesMax) {
                windowBytes -= oldest.memoryBytes(count++);
            }
            window.dropFirst(count);
            firstInWindow += count;
        }
    }

    /** Drops the entries up to {@code newBase}, which must be in this log. */
    public void compactTo(EntryId newBase) {
        if (!holds(newBase)) {
            throw new IllegalArgumentException(newBase + " is not in a log of " + base + ".." + last());
        }
        evict(newBase.index(), -1);
        int kept = newBase.index() < lastIndex() ? runOf(newBase.index() + 1) : runs;
        for (int run = kept; run < runs; run++) {
            runFirstIndex[run - kept] = Math.max(runFirstIndex[run], newBase.index() + 1);
            runTerm[run - kept] = runTerm[run];
        }
        runs -= kept;
        base = newBase;
    }

    /** Empties the log, which then starts after {@code newBase}. */
    public void reset(EntryId newBase) {
        window.clear();
        windowBytes = 0;
        runs = 0;
        base = newBase;
        firstInWindow = newBase.index() + 1;
    }

    private int positionOf(long index) {
        return Math.toIntExact(index - firstInWindow);
    }

    private int runOf(long index) {
        int found = Arrays.binarySearch(runFirstIndex, 0, runs, index);
        return found >= 0 ? found : -found - 2;
    }

    private void startRun(long index, long term) {
        long before = runs > 0 ? runTerm[runs - 1] : base.term();
        if (term < before) {
            throw new IllegalArgumentException("term " + term + " after term " + before);
        }
        if (runs == runTerm.length) {
            runFirstIndex = Arrays.copyOf(runFirstIndex, runs * 2);
            runTerm = Arrays.copyOf(runTerm, runs * 2);
        }
        runFirstIndex[runs] = index;
        runTerm[runs++] = term;
    }
}
