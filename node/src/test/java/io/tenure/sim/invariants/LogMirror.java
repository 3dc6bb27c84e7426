package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.RaftLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The simulator's copy of a node's log, used to find what each turn has changed. Logs change only by truncating and
 * appending, so the comparison runs backwards to the last unchanged entry. Entries that the node has only in a snapshot
 * come from the committed log.
 */
public final class LogMirror {
    /** Index 0 is a placeholder. An entry is null if the core had already evicted it when the mirror was updated. */
    private final List<Entry> entries = new ArrayList<>();

    private final List<Long> terms = new ArrayList<>();
    /** The end offset of each entry across all segments, or -1 after a null entry. */
    private final List<Long> ends = new ArrayList<>();

    public LogMirror() {
        entries.add(null);
        terms.add(-1L);
        ends.add(0L);
    }

    public long lastIndex() {
        return entries.size() - 1L;
    }

    public long term(long index) {
        return terms.get((int) index);
    }

    /** The entry, or null if it is not in memory. */
    public Entry entry(long index) {
        return entries.get((int) index);
    }

    /** Where the line of the entry begins in the text of the whole log; -1 if that is unknown. */
    long begin(long index) {
        return ends.get((int) index - 1);
    }

    /**
     * Updates the mirror from the node's log.
     *
     * @param committed the source of the entries that a snapshot covers
     * @param startOffset the offset at which the log files start after a snapshot was installed
     * @return the first changed index, or {@code lastIndex() + 1} if nothing changed
     */
    long update(RaftLog log, CommittedLog committed, LongSupplier startOffset) {
        long same = firstChanged(log) - 1;
        EntryId base = log.base();
        if (base.index() > 0 && (base.index() > lastIndex() || term(base.index()) != base.term())) {
            same = Math.min(same, sameAs(committed, base.index()));
            truncateAfter(same);
            takeOver(committed, base, startOffset.getAsLong());
        } else {
            truncateAfter(same);
        }
        for (long index = lastIndex() + 1; index <= log.lastIndex(); index++) {
            Entry entry = index >= log.firstInWindow() ? log.entry(index) : null;
            entries.add(entry);
            terms.add(log.term(index));
            long begin = begin(index);
            ends.add(entry == null || begin < 0 ? -1 : begin + entry.length());
        }
        return same + 1;
    }

    /** Returns the first index at which the log differs from the mirror. */
    long firstChanged(RaftLog log) {
        long same = Math.min(lastIndex(), log.lastIndex());
        while (same > 0 && same >= log.firstInWindow() && !log.entry(same).equals(entry(same))) {
            same--;
        }
        return same + 1;
    }

    /** The last index up to which another log equals this one. */
    long sameUpTo(LogMirror other) {
        long index = 0;
        long last = Math.min(lastIndex(), other.lastIndex());
        while (index < last
                && term(index + 1) == other.term(index + 1)
                && RaftInvariants.LogMatching.isSame(entry(index + 1), other.entry(index + 1))) {
            index++;
        }
        return index;
    }

    private long sameAs(CommittedLog committed, long indexMax) {
        long same = 0;
        while (same < Math.min(indexMax, Math.min(lastIndex(), committed.lastIndex()))
                && term(same + 1) == committed.get(same + 1).term()) {
            same++;
        }
        return same;
    }

    private void takeOver(CommittedLog committed, EntryId base, long startOffset) {
        if (base.index() > committed.lastIndex() || committed.get(base.index()).term() != base.term()) {
            throw new Violation("SnapshotIsCommitted", "a snapshot ends at " + base + ", which nobody has committed");
        }
        for (long index = lastIndex() + 1; index <= base.index(); index++) {
            CommittedLog.Item item = committed.get(index);
            entries.add(item.entry());
            terms.add(item.term());
            ends.add(-1L);
        }
        // The files that contained these entries have been deleted.
        Collections.fill(ends, -1L);
        ends.set((int) base.index(), startOffset);
    }

    private void truncateAfter(long index) {
        for (int last = entries.size() - 1; last > index; last--) {
            entries.remove(last);
            terms.remove(last);
            ends.remove(last);
        }
    }
}
