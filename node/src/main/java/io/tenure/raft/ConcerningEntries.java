package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Finds the uncommitted entries that affect the key prefixes of a read lease. It examines each entry once. Confined to
 * the core's thread.
 */
final class ConcerningEntries {
    /**
     * The most bytes of transactions that one update scans. Further transactions are assumed to affect the read lease's
     * prefixes.
     */
    private static final int SCANNED_BYTES_MAX = 256 << 10;

    private final RaftLog log;
    private final KeyPrefixes prefixes;
    private final NavigableSet<Long> indexes = new TreeSet<>();
    private EntryId examined = EntryId.NONE;

    ConcerningEntries(RaftLog log, KeyPrefixes prefixes) {
        this.log = log;
        this.prefixes = prefixes;
    }

    KeyPrefixes prefixes() {
        return prefixes;
    }

    /**
     * Returns the indexes of the entries that affect the prefixes after the commit index. The set is valid until the
     * next call, and must not be changed.
     */
    NavigableSet<Long> after(long commitIndex) {
        if (!log.holds(examined)) {
            indexes.clear();
            examined = EntryId.NONE;
        }
        while (!indexes.isEmpty() && indexes.first() <= commitIndex) {
            indexes.pollFirst();
        }
        int bytesLeft = SCANNED_BYTES_MAX;
        for (long index = Math.max(commitIndex, examined.index()) + 1; index <= log.lastIndex(); index++) {
            Entry entry = log.entry(index);
            int bytes = entry.keyHash() == Entry.MANY_KEYS ? entry.length() : 0;
            if (bytes > bytesLeft || entry.concerns(prefixes)) {
                indexes.add(index);
            }
            bytesLeft -= bytes > bytesLeft ? 0 : bytes;
        }
        examined = log.last();
        return indexes;
    }
}
