package io.tenure.storage.repair;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import io.tenure.storage.entry.TaggedLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An entry that replaces a corrupt entry. It comes from a peer, or is recovered from local files.
 *
 * @param entry the entry, with the request ID of its original index record if that could be recovered
 * @param syncedUpTo the last synced index in its record
 * @param checksum the checksum of its record
 * @param endOffset the log-wide offset at which its line ends
 * @param proven whether a local checksum confirms that it equals the original entry
 */
record Replacement(Entry entry, long syncedUpTo, int checksum, long endOffset, boolean proven) {
    /** The maximum number of values tried for the last synced index when a corrupt index record is reconstructed. */
    private static final int GUESSES_MAX = 4096;

    /** The local evidence about a corrupt entry: its own index record and those of its neighbours. */
    static final class Evidence {
        private final CorruptSegment segment;
        private final long index;
        private final IndexRecord own = new IndexRecord();
        private final IndexRecord next = new IndexRecord();
        private final boolean hasOwn;
        private final byte[] nextLine;
        private final boolean nextIsCorrupt;
        private final long offset;
        private final int previousChecksum;
        private final long syncedBefore;

        /**
         * Reads the records around {@code index}.
         *
         * @param nextSegment the following segment, or null
         * @param before the replacement of the previous entry, or null if it has none
         */
        Evidence(CorruptSegment segment, CorruptSegment nextSegment, long index, Replacement before)
                throws IOException {
            this.segment = segment;
            this.index = index;
            hasOwn = segment.readRecord(index, own);
            CorruptSegment holder = segment.holds(index + 1) || nextSegment == null ? segment : nextSegment;
            nextIsCorrupt = holder.corruptEntries.contains(index + 1);
            nextLine = holder.readRecord(index + 1, next) ? holder.readLine(next) : null;
            IndexRecord previous = new IndexRecord();
            boolean isFirst = index == segment.start.firstIndex();
            boolean hasPrevious = !isFirst && segment.readRecord(index - 1, previous);
            if (before != null) {
                offset = before.endOffset();
                previousChecksum = before.checksum();
                syncedBefore = before.syncedUpTo();
            } else {
                offset = isFirst
                        ? segment.start.baseOffset()
                        : hasPrevious ? previous.offset() + previous.length() : own.offset();
                previousChecksum = isFirst ? segment.start.baseChecksum() : previous.checksum();
                syncedBefore = isFirst ? index - 1 : Math.max(0, previous.syncedUpTo());
            }
        }

        /**
         * Returns a replacement if a local checksum confirms that {@code offered} is the original, and otherwise null.
         */
        Replacement prove(Entry offered) {
            if (hasOwn
                    && own.length() == offered.length()
                    && own.checksumMatches(previousChecksum, offered.bytes(), offered.offset())) {
                Entry entry = tagged(offered, own.session(), own.number());
                return replacement(entry, own.syncedUpTo(), own.checksum(), true);
            }
            if (!hasOwn && nextLine == null) {
                return null; // No checksum is left to compare with.
            }
            long syncedMax = syncedMax();
            for (Entry entry : List.of(
                    offered, tagged(offered, Entry.NO_SESSION, 0), tagged(offered, own.session(), own.number()))) {
                Replacement found = isProven(entry, hasOwn ? own.syncedUpTo() : syncedBefore);
                for (long syncedUpTo = syncedBefore;
                        found == null && syncedUpTo <= syncedMax && syncedUpTo - syncedBefore < GUESSES_MAX;
                        syncedUpTo++) {
                    found = isProven(entry, syncedUpTo);
                }
                if (found != null) {
                    return found;
                }
            }
            return null;
        }

        /** Returns the NO-OP, of a term in this range, that matches the entry's index record; null if none does. */
        Replacement proveNoOp(long firstTerm, long lastTerm) {
            boolean isNoOp = hasOwn && own.keyHash() == Entry.NO_KEY && own.session() == Entry.NO_SESSION;
            for (long term = lastTerm; isNoOp && term >= firstTerm; term--) {
                Entry noOp = tagged(LineEncoder.noOp(term), own.session(), own.number());
                if (own.length() == noOp.length()
                        && own.checksumMatches(previousChecksum, noOp.bytes(), noOp.offset())) {
                    return replacement(noOp, own.syncedUpTo(), own.checksum(), true);
                }
            }
            return null;
        }

        /**
         * Returns the local entry if its checksum is valid now that its predecessor is replaced, and otherwise null.
         */
        Replacement proveOwn() throws IOException {
            byte[] line = hasOwn ? segment.readLine(own) : null;
            if (line == null || !own.checksumMatches(previousChecksum, line, 0)) {
                return null;
            }
            LineParser parser = new LineParser();
            try {
                parser.parse(line, 0, line.length);
            } catch (MalformedLineException e) {
                return null;
            }
            return replacement(parser.entry(own.session(), own.number()), own.syncedUpTo(), own.checksum(), true);
        }

        /** Accepts an entry that no checksum confirms, because the peer reports it as committed. */
        Replacement trust(Entry offered) {
            long syncedUpTo = Math.min(syncedBefore, index);
            return replacement(offered, syncedUpTo, seal(offered, syncedUpTo), false);
        }

        /**
         * Whether a committed entry that no checksum confirms certainly differs from the original. That is so if the
         * local record is consistent with its neighbours, but describes another entry. The previous entry must be
         * intact.
         */
        boolean isOther(Entry committed, Entry committedNext) {
            boolean whole = hasOwn
                    && nextLine != null
                    && !nextIsCorrupt
                    && own.offset() == offset
                    && own.offset() + own.length() == next.offset()
                    && own.syncedUpTo() >= syncedBefore
                    && own.syncedUpTo() <= next.syncedUpTo();
            if (!whole) {
                return false;
            }
            if (committedNext != null && isSameLine(committedNext)) {
                // The next entry matches, so by Log Matching this entry does too.
                return false;
            }
            boolean otherTags = own.session() != committed.session() || own.number() != committed.number();
            boolean otherLine = own.length() != committed.length() || own.keyHash() != committed.keyHash();
            boolean allGuessesTried = syncedMax() - syncedBefore < GUESSES_MAX;
            return otherLine || (!otherTags && allGuessesTried);
        }

        private long syncedMax() {
            return nextLine == null ? index : Math.min(index, Math.max(next.syncedUpTo(), syncedBefore));
        }

        private Replacement replacement(Entry entry, long syncedUpTo, int checksum, boolean proven) {
            return new Replacement(entry, syncedUpTo, checksum, offset + entry.length(), proven);
        }

        private boolean isSameLine(Entry other) {
            return nextLine.length == other.length()
                    && ByteBuffer.wrap(nextLine).equals(ByteBuffer.wrap(other.bytes(), other.offset(), other.length()));
        }

        private Replacement isProven(Entry entry, long syncedUpTo) {
            int checksum = seal(entry, syncedUpTo);
            boolean byOwn = hasOwn && own.checksum() == checksum;
            boolean byNext = nextLine != null && next.checksumMatches(checksum, nextLine, 0);
            return byOwn || byNext ? replacement(entry, syncedUpTo, checksum, true) : null;
        }

        private int seal(Entry entry, long syncedUpTo) {
            IndexRecord made = new IndexRecord();
            made.set(offset, entry.length(), entry.session(), entry.number(), entry.keyHash(), syncedUpTo);
            return made.seal(previousChecksum, entry.bytes(), entry.offset());
        }

        private static Entry tagged(Entry entry, long session, long number) {
            return TaggedLines.one(
                    entry.term(), entry.keyHash(), session, number, entry.bytes(), entry.offset(), entry.length());
        }
    }
}
