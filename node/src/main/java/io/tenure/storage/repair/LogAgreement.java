package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import java.io.IOException;

/**
 * Whether a corrupt log matches a peer's log at an entry that the peer has committed. By Log Matching (paper, 5.3),
 * logs with the same term at an index are identical up to there, so the neighbours of the corrupt entry can decide.
 */
enum LogAgreement {
    /** The committed entry stood here, or this log keeps being damaged if it is put here and did not. */
    AGREES,
    /** Nothing tells. */
    UNKNOWN,
    /** Nothing from here on was ever committed. */
    CONTRADICTS;

    /**
     * Compares.
     *
     * @param replaced what stands in the place of other damaged entries
     * @param peer holds the entry at {@code index}, which is damaged here
     */
    static LogAgreement at(long index, CorruptDirectory scan, Replacements replaced, RepairMessage.Entries peer)
            throws IOException {
        if (index <= scan.committed()) {
            return AGREES;
        }
        boolean canCut = scan.damagedPair(index - 1) == null;
        long nextTerm = termAt(index + 1, scan, replaced);
        if (nextTerm == EntryId.NONE.term()) {
            return before(index, canCut, scan, replaced, peer);
        }
        long term = peer.at(index).term();
        Entry peerNext = peer.at(index + 1);
        if (nextTerm < term) {
            // The entry after it was written before the committed one was. Put beside it, it is found damaged next.
            return canCut ? CONTRADICTS : before(index, false, scan, replaced, peer);
        }
        // The leader of that term has written both, or both logs have the next one from the same leader.
        boolean sameNext = nextTerm == term || (peerNext != null && peerNext.term() == nextTerm);
        return sameNext ? AGREES : UNKNOWN;
    }

    /**
     * Whether an entry that is good here was never committed, nor anything after it: the peer has another one there, which is.
     *
     * @param peer holds the entry at {@code index}, if the peer has one
     */
    static boolean isNeverCommitted(long index, CorruptDirectory scan, RepairMessage.Entries peer, long peerCommitIndex)
            throws IOException {
        Entry committed = index <= peerCommitIndex ? peer.at(index) : null;
        if (committed == null || index <= scan.committed() || scan.damagedPair(index) != null) {
            return false;
        }
        long own = scan.termAt(index);
        return own != EntryId.NONE.term() && own != committed.term();
    }

    private static LogAgreement before(
            long index, boolean canCut, CorruptDirectory scan, Replacements replaced, RepairMessage.Entries peer)
            throws IOException {
        if (index - 1 <= scan.committed()) {
            return AGREES;
        }
        long own = termAt(index - 1, scan, replaced);
        long peers = peer.termBefore(index);
        if (own == EntryId.NONE.term() || peers == EntryId.NONE.term()) {
            return UNKNOWN;
        }
        return own == peers ? AGREES : canCut ? CONTRADICTS : UNKNOWN;
    }

    private static long termAt(long index, CorruptDirectory scan, Replacements replaced) throws IOException {
        Replacement replacement = replaced.get(index);
        if (replacement != null) {
            return replacement.entry().term();
        }
        EntryId base = scan.metadata.logStart().base();
        boolean isDamaged = scan.damagedPair(index) != null;
        return index == base.index() ? base.term() : isDamaged ? EntryId.NONE.term() : scan.termAt(index);
    }
}
