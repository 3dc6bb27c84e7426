package io.tenure.explore;

import io.tenure.raft.Entry;
import io.tenure.raft.RaftLog;
import io.tenure.storage.entry.TaggedLines;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Creates log entries, and packs a log into a long with one byte per entry, starting at the lowest byte. */
final class Entries {
    static final int LOG_MAX = 8;
    /** The numbers of the two entries of a {@link MemberChange}. Writes have lower ones. */
    static final int JOINT = 14;

    static final int FINAL = 15;

    private static final long SESSION = 1;

    private Entries() {}

    static Entry noOp(long term) {
        byte[] line = ("NO-OP " + term + "\n").getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(term, 0, Entry.NO_SESSION, 0, line, 0, line.length);
    }

    static Entry write(int number, long term) {
        byte[] line =
                ("SET " + NodeRun.KEY + " " + valueOf(number) + " " + term + "\n").getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(term, NodeRun.KEY_HASH, SESSION, number, line, 0, line.length);
    }

    static String valueOf(int number) {
        return "v" + number;
    }

    /** Returns the number of the write that stored this value, or 0 if the key is absent. */
    static int numberOf(String value) {
        return value == null ? 0 : Integer.parseInt(value.substring(1));
    }

    /** Encodes an entry's term and number as a nonzero byte. */
    static int code(Entry entry) {
        int number = isWrite(entry) ? (int) entry.number() : 0;
        if (entry.keyHash() == Entry.MANY_KEYS) {
            String line = new String(entry.bytes(), entry.offset(), entry.length(), StandardCharsets.US_ASCII);
            number = line.contains("role=incoming") || line.contains("role=outgoing") ? JOINT : FINAL;
        }
        return 1 + (int) entry.term() * 16 + number;
    }

    static boolean isWrite(Entry entry) {
        return entry.keyHash() == NodeRun.KEY_HASH;
    }

    /** Whether the log has an entry with that number. */
    static boolean has(long log, int number) {
        for (int index = 1; index <= length(log); index++) {
            if (numberAt(log, index) == number) {
                return true;
            }
        }
        return false;
    }

    static long pack(List<Entry> entries) {
        long packed = 0;
        for (int i = 0; i < entries.size(); i++) {
            packed = with(packed, i, code(entries.get(i)));
        }
        return packed;
    }

    static long pack(RaftLog log) {
        long packed = 0;
        for (int i = 0; i < log.lastIndex(); i++) {
            packed = with(packed, i, code(log.entry(i + 1)));
        }
        return packed;
    }

    /** Appends an encoded entry to a packed log of {@code length} entries. */
    static long with(long log, int length, int code) {
        if (length >= LOG_MAX || code > 255) {
            throw new IllegalArgumentException("the scope makes logs longer than " + LOG_MAX + ", or too many terms");
        }
        return log | (long) code << (8 * length);
    }

    static int length(long log) {
        return (64 - Long.numberOfLeadingZeros(log) + 7) / 8;
    }

    /** Code of the entry at an index, 0 if there is none. */
    static int at(long log, int index) {
        return (int) (log >>> (8 * (index - 1))) & 255;
    }

    static int termAt(long log, int index) {
        int code = at(log, index);
        return code == 0 ? -1 : (code - 1) / 16;
    }

    static int numberAt(long log, int index) {
        int code = at(log, index);
        return code == 0 ? 0 : (code - 1) % 16;
    }

    /** The first {@code count} entries. */
    static long prefix(long log, int count) {
        return count >= LOG_MAX ? log : log & ((1L << (8 * count)) - 1);
    }

    static String toText(long log) {
        StringBuilder text = new StringBuilder("[");
        for (int index = 1; index <= length(log); index++) {
            int number = numberAt(log, index);
            text.append(index > 1 ? " " : "")
                    .append(
                            number == 0
                                    ? "no-op"
                                    : number == JOINT ? "joint" : number == FINAL ? "final" : valueOf(number))
                    .append('/')
                    .append(termAt(log, index));
        }
        return text.append(']').toString();
    }
}
