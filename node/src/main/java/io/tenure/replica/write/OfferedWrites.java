package io.tenure.replica.write;

import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Query;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Entry;
import io.tenure.raft.RaftView;
import io.tenure.raft.lease.OfferedKeys;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * Finds the entry offered for early commit that a read at the leader must wait for (docs/internals/early-commit.md).
 * Keys are looked up by their hashes. Scans need the keys themselves, so the first scan that meets an offered entry
 * parses it. Confined to the Raft agent's thread.
 */
final class OfferedWrites {
    /** With more uncommitted keys than this, a scan waits for all entries offered for early commit. */
    private static final int KEYS_MAX = 4096;

    /**
     * A scan that would have to parse more bytes than this waits for all early-commit entries. The next scan continues
     * the parsing.
     */
    private static final int PARSED_BYTES_MAX = 256 << 10;

    /** Comparing a key with a range takes about as long as copying this many bytes. */
    private static final int COMPARISON_BYTES = 16;

    private static final class Written {
        private final long index;

        /**
         * The written key; null if the entry is too long to parse in one step, and is assumed to affect every key
         * range.
         */
        private final byte[] key;

        Written(long index, byte[] key) {
            this.index = index;
            this.key = key;
        }
    }

    private final RaftView raft;
    private final TurnBudget budget;
    private final LineParser parser = new LineParser();

    /** The keys of the uncommitted entries up to {@link #parsedIndex}, in log order. */
    private final ArrayDeque<Written> written = new ArrayDeque<>();

    private long parsedIndex;
    private long term;

    OfferedWrites(RaftView raft, TurnBudget budget) {
        this.raft = raft;
        this.budget = budget;
    }

    /** Forgets the keys of committed entries, and those of an earlier term, whose entries may have been replaced. */
    void beginTurn() {
        if (term != raft.currentTerm()) {
            term = raft.currentTerm();
            parsedIndex = 0;
            written.clear();
        }
        while (!written.isEmpty() && written.peek().index <= raft.commitIndex()) {
            written.remove();
        }
    }

    /**
     * Returns the last early-commit entry that the read must reflect. The read need not wait unless that entry is
     * beyond the commit index.
     */
    long lastIndexFor(Query query, ReadMode mode) {
        OfferedKeys offered = raft.offeredKeys();
        if (offered.lastIndex() <= raft.commitIndex() || mode == ReadMode.SESSION) {
            return 0;
        }
        if (query instanceof Query.Keys asked) {
            long index = 0;
            for (byte[] key : asked.keys()) {
                index = Math.max(index, offered.indexOf(KeyHash.of(key)));
            }
            return index;
        }
        // A QUORUM scan waits for all offered entries, because clients treat its index as the newest revision. Its
        // ReadIndex round takes as long as their commit anyway.
        return query instanceof Query.Scan scan && mode != ReadMode.QUORUM && parseUpTo(offered.lastIndex())
                ? lastIndexIn(scan.span())
                : offered.lastIndex();
    }

    /**
     * Collects the keys of the entries up to this index. Returns false if the limit on keys or bytes is reached first.
     */
    private boolean parseUpTo(long offeredIndex) {
        long bytes = 0;
        parsedIndex = Math.max(parsedIndex, raft.commitIndex());
        while (parsedIndex < offeredIndex && written.size() < KEYS_MAX && bytes < PARSED_BYTES_MAX) {
            Entry entry = raft.log().entry(++parsedIndex);
            if (entry.length() > PARSED_BYTES_MAX) {
                written.add(new Written(parsedIndex, null));
                continue;
            }
            bytes += entry.length();
            parser.parse(entry);
            for (boolean more = parser.hasChange(); more; more = parser.nextChange()) {
                written.add(new Written(parsedIndex, KeyValue.keyBytes(parser.keyValue())));
            }
        }
        budget.spend(bytes);
        return parsedIndex == offeredIndex;
    }

    private long lastIndexIn(KeyInterval span) {
        budget.spend((long) COMPARISON_BYTES * written.size());
        for (Iterator<Written> newestFirst = written.descendingIterator(); newestFirst.hasNext(); ) {
            Written write = newestFirst.next();
            if (write.key == null || span.contains(write.key)) {
                return write.index;
            }
        }
        return 0;
    }
}
