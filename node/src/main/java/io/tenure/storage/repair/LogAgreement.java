package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import java.io.IOException;

/**
 * Whether a corrupt log matches a peer's log at an entry that the peer has committed. By Log Matching (Raft paper,
 * 5.3), logs with the same term at an index are identical up to there, so the neighbours of the corrupt entry can
 * decide.
 */
enum LogAgreement {
    /** The peer's entry is safe to use: either it is the original, or the next scan will still find the log corrupt. */
    AGREES,
    /** The neighbouring entries do not show whether the logs match. */
    UNKNOWN,
    /** The logs differ, so no local entry from this index on was ever committed. */
    CONTRADICTS;

    /**
     * Compares the local log with the peer's around the corrupt entry at {@code index}.
     *
     * @param replaced the replacements already accepted for other corrupt entries
     * @param peer the peer's entries, which must include {@code index}
     */
    static LogAgreement at(long index, CorruptDirectory scan, Replacements replaced, RepairMessage.Entries peer)
            throws IOException {
        if (index <= scan.committed()) {
            return AGREES;
        }
        boolean canTruncate = scan.corruptSegment(index - 1) == null;
        long nextTerm = termAt(index + 1, scan, replaced);
        if (nextTerm == EntryId.NONE.term()) {
            return before(index, canTruncate, scan, replaced, peer);
        }
        long term = peer.at(index).term();
        Entry peerNext = peer.at(index + 1);
        if (nextTerm < term) {
            // The next local entry has a lower term than the peer's entry. A log with both fails the next scan.
            return canTruncate ? CONTRADICTS : before(index, false, scan, replaced, peer);
        }
        // The logs match if one leader wrote both this entry and the next, or if they agree on the next entry's term.
        boolean sameNext = nextTerm == term || (peerNext != null && peerNext.term() == nextTerm);
        return sameNext ? AGREES : UNKNOWN;
    }

    /**
     * Whether the peer has committed a different entry at an intact local index. No local entry from there on is
     * committed then.
     */
    static boolean isNeverCommitted(long index, CorruptDirectory scan, RepairMessage.Entries peer, long peerCommitIndex)
            throws IOException {
        Entry committed = index <= peerCommitIndex ? peer.at(index) : null;
        if (committed == null || index <= scan.committed() || scan.corruptSegment(index) != null) {
            return false;
        }
        long own = scan.termAt(index);
        return own != EntryId.NONE.term() && own != committed.term();
    }

    private static LogAgreement before(
            long index, boolean canTruncate, CorruptDirectory scan, Replacements replaced, RepairMessage.Entries peer)
            throws IOException {
        if (index - 1 <= scan.committed()) {
            return AGREES;
        }
        long own = termAt(index - 1, scan, replaced);
        long peers = peer.termBefore(index);
        if (own == EntryId.NONE.term() || peers == EntryId.NONE.term()) {
            return UNKNOWN;
        }
        return own == peers ? AGREES : canTruncate ? CONTRADICTS : UNKNOWN;
    }

    private static long termAt(long index, CorruptDirectory scan, Replacements replaced) throws IOException {
        Replacement replacement = replaced.get(index);
        if (replacement != null) {
            return replacement.entry().term();
        }
        EntryId base = scan.metadata.logStart().base();
        boolean isCorrupt = scan.corruptSegment(index) != null;
        return index == base.index() ? base.term() : isCorrupt ? EntryId.NONE.term() : scan.termAt(index);
    }
}
