package io.tenure.storage.entry;

import io.tenure.raft.Entry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds the length of a value without unescaping it, eight bytes at a time. Every node needs that length at the moment
 * it appends a conditional write, and cannot pause then as it does for unescaping. The line is not validated.
 */
public final class UnescapedLength {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f * EACH;

    /** The bytes that one step reads: an 8-byte word and the four bytes after it. */
    private static final int LOOKAHEAD_BYTES = Long.BYTES + 4;

    /** The input size for one call of the inner loop. The JIT compiles many short calls sooner than one long loop. */
    private static final int CHUNK_BYTES = 1024;

    /** An upper bound on the text after a value: at most {@code LEASE}, its ID, its TTL and the term. */
    private static final int TAIL_BYTES_MAX = 64;

    private final byte[] line;
    private final int end;
    private int at;
    private int savedBytes;

    private UnescapedLength(byte[] line, int start, int end) {
        this.line = line;
        this.at = start;
        this.end = end;
    }

    /** The length in bytes of the value of an entry that is one {@code SET}. */
    public static int ofValue(Entry set) {
        byte[] line = set.bytes();
        int lineEnd = set.offset() + set.length();
        int start =
                LineFormat.endOfField(line, set.offset() + Operation.SET.start().length(), lineEnd) + 1;
        int end = LineFormat.endOfField(line, Math.max(start, lineEnd - TAIL_BYTES_MAX), lineEnd);
        if (FieldDecoder.isEmptyField(line, start, end)) {
            return 0;
        }
        if (Base64Field.begins(line, start, end)) {
            return Base64Field.valueLength(line, start, end);
        }
        UnescapedLength count = new UnescapedLength(line, LineFormat.endOfPlain(line, start, end), end);
        while (count.at < end) {
            count.skipWords();
            count.skipWordSlowly();
        }
        return end - start - count.savedBytes;
    }

    /**
     * Counts the escapes of one chunk in 8-byte words, but stops before a word with an escaped backslash or non-ASCII
     * character. The few letters that can follow a backslash differ in single bits, which are shifted to the high bit
     * of their byte.
     */
    private void skipWords() {
        int last = Math.min(end - LOOKAHEAD_BYTES, at + CHUNK_BYTES);
        int saved = 0;
        int next = at;
        for (; next <= last; next += Long.BYTES) {
            long others = (long) LONGS.get(line, next) ^ '\\' * EACH;
            long escapes = ~(((others & LOW_BITS) + LOW_BITS) | others | LOW_BITS);
            long letters = (long) LONGS.get(line, next + 1);
            long ofBackslash = escapes & ~(letters << 2);
            long ofByte = escapes & letters << 3 & letters << 4;
            long ofCharacter = escapes & letters << 5 & letters << 7;
            long firstDigits = (long) LONGS.get(line, next + 2);
            long thirdDigits = (long) LONGS.get(line, next + 4);
            long beyondAscii = firstDigits << 6 | firstDigits << 7 | thirdDigits << 1 | thirdDigits << 4;
            if ((ofBackslash | (ofCharacter & beyondAscii)) != 0) {
                break;
            }
            saved += Long.bitCount(escapes) + 2 * Long.bitCount(ofByte) + 4 * Long.bitCount(ofCharacter);
        }
        at = next;
        savedBytes += saved;
    }

    /** The slow path: counts the escapes in the next eight bytes one at a time. */
    private void skipWordSlowly() {
        for (int stop = Math.min(end, at + Long.BYTES); at < stop; at++) {
            if (line[at] == '\\' && ++at < end) {
                savedBytes += switch (line[at]) {
                    case 'x' -> 3;
                    case 'u' -> Escapes.TEXT_BYTES_MAX - LineFormat.utf8Length(LineFormat.hex(line, at + 1, 4, end));
                    default -> 1;
                };
            }
        }
    }
}
