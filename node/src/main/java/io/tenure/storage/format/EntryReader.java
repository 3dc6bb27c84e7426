package io.tenure.storage.format;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import java.util.List;

/** Reads log entries by index. */
@FunctionalInterface
public interface EntryReader<E extends Exception> {
    /** Reads entries from {@code firstIndex} on, one at least if it is there. */
    List<Entry> read(long firstIndex, int bytesMax) throws E;

    /**
     * Reads the same, and the term before, as a peer that repairs itself wants it.
     *
     * @param base last entry that the log lacks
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
