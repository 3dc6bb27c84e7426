package io.tenure.storage.format;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import java.util.List;

/** Reads log entries by index. */
@FunctionalInterface
public interface EntryReader<E extends Exception> {
    /**
     * Reads entries from {@code firstIndex} on. If that entry exists, it is returned even if it exceeds
     * {@code bytesMax}.
     */
    List<Entry> read(long firstIndex, int bytesMax) throws E;

    /**
     * Reads entries and the term before them, for a peer under repair. {@code base} is the last entry removed by
     * compaction.
     */
    default RepairMessage.Entries readForRepair(EntryId base, long firstIndex, int bytesMax) throws E {
        long previousTerm = base.term();
        if (firstIndex - 1 != base.index()) {
            List<Entry> previous = read(firstIndex - 1, 1);
            previousTerm =
                    previous.isEmpty() ? EntryId.NONE.term() : previous.get(0).term();
        }
        return new RepairMessage.Entries(firstIndex, previousTerm, read(firstIndex, bytesMax));
    }
}
