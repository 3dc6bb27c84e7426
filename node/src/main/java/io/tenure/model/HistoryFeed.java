package io.tenure.model;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryList;
import io.tenure.stage.Wakeable;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Delivers committed entries to watches: from the applier while there are watchers, and from the history stage on
 * request. Producers never wait; entries that are not taken in time are dropped and later read from the files.
 * Thread-safe.
 */
public final class HistoryFeed {
    /** What {@link #takeQuestion} returns if no read of the log files is requested. */
    public static final long NO_QUESTION = 0;

    /** The size of one read of the log files. */
    public static final int READ_BYTES = 128 << 10;

    /** Consecutive committed entries, possibly none. */
    public record Entries(long firstIndex, List<Entry> entries) {
        private long bytes() {
            return EntryList.from(entries).memoryBytes();
        }
    }

    private final long keptBytesMax;
    private final Wakeable watches;
    private final Wakeable historyStage;
    private final ArrayDeque<Entries> applied = new ArrayDeque<>();
    private final AtomicLong question = new AtomicLong(NO_QUESTION);
    private final AtomicReference<Entries> answer = new AtomicReference<>();
    private long waitingBytes;
    private long nextIndex;
    private volatile boolean isWanted;
    private final AtomicLong purgedIndex = new AtomicLong();

    /** Creates a feed that queues at most about {@code keptBytesMax} bytes of entries. */
    public HistoryFeed(long keptBytesMax, Wakeable watches, Wakeable historyStage) {
        this.keptBytesMax = keptBytesMax;
        this.watches = watches;
        this.historyStage = historyStage;
    }

    /** How much of recent changes the watches may keep in memory. */
    public long keptBytesMax() {
        return keptBytesMax;
    }

    /** Turns the feed on or off. Once on, it delivers all entries beyond any applied index that is read afterwards. */
    public synchronized void setWanted(boolean wanted) {
        isWanted = wanted;
        applied.clear();
        waitingBytes = 0;
    }

    /** Queues entries after the applied index has passed them. A snapshot shows as a gap before {@code firstIndex}. */
    public void onApplied(long firstIndex, List<Entry> entries) {
        if (isWanted && add(new Entries(firstIndex, entries))) {
            watches.wake();
        }
    }

    private synchronized boolean add(Entries next) {
        if (next.entries.isEmpty() && next.firstIndex == nextIndex) {
            return false;
        }
        if (waitingBytes > keptBytesMax) {
            applied.clear();
            waitingBytes = 0;
        }
        applied.add(next);
        waitingBytes += next.bytes();
        nextIndex = next.firstIndex + next.entries.size();
        return true;
    }

    /** Removes and returns the oldest queued entries, or null. */
    public synchronized Entries takeApplied() {
        Entries oldest = applied.poll();
        waitingBytes -= oldest == null ? 0 : oldest.bytes();
        return oldest;
    }

    public void wakeWatches() {
        watches.wake();
    }

    /** Requests entries from the log files, starting at this index. Only one request may be pending. */
    public void ask(long firstIndex) {
        question.set(firstIndex);
        historyStage.wake();
    }

    /** From now on, watches treat the changes up to this index as compacted, even those that they have in memory. */
    public void purgeUpTo(long index) {
        purgedIndex.accumulateAndGet(index, Math::max);
        watches.wake();
    }

    public long purgedIndex() {
        return purgedIndex.get();
    }

    public long takeQuestion() {
        return question.get() == NO_QUESTION ? NO_QUESTION : question.getAndSet(NO_QUESTION);
    }

    /**
     * Delivers the entries read from the log files. The list is empty if they are not durable yet, or if they were
     * compacted, in which case its first index is where the files continue.
     */
    public void answer(Entries read) {
        answer.set(read);
        watches.wake();
    }

    /** Returns the entries read for {@link #ask}, or null if they are not ready. */
    public Entries takeAnswer() {
        return answer.getAndSet(null);
    }
}
