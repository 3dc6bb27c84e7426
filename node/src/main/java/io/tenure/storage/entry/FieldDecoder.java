package io.tenure.storage.entry;

import io.tenure.stage.HeapBytes;
import java.util.Arrays;

/**
 * Validates and unescapes keys and values of {@link LineFormat} in one pass, into a buffer that it reuses. It accepts
 * exactly one escaped form of each string. Confined to one thread.
 */
final class FieldDecoder {
    /** The input size for one call of the inner loop. The JIT compiles many short calls sooner than one long loop. */
    private static final int CHUNK_BYTES = 1024;

    private static final int BYTE_ESCAPE_BYTES = 4;

    /** Maps the letter after a backslash to the byte that it encodes, or to 0 if it is not an escape. */
    private static final byte[] MEANINGS = new byte[256];

    static {
        for (int unit = 0; unit < 0x80; unit++) {
            if (LineFormat.escapeLetter(unit) != 0) {
                MEANINGS[LineFormat.escapeLetter(unit)] = (byte) unit;
            }
        }
    }

    private final byte[] sequence = new byte[4];
    private byte[] bytes = new byte[256];

    /** Null until a value needs it. */
    private Base64Blocks blocks;

    private int size;
    private boolean isBinary;

    /** The buffer. It is valid up to {@link #size}, and may be replaced by the next {@link #decode}. */
    byte[] bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    /** Whether bytes that are not well-formed UTF-8 were decoded since the last {@link #clear}. */
    boolean isBinary() {
        return isBinary;
    }

    void clear() {
        size = 0;
        isBinary = false;
    }

    /** Appends bytes that need no unescaping. */
    void append(byte[] line, int from, int to) {
        reserve(to - from);
        System.arraycopy(line, from, bytes, size, to - from);
        size += to - from;
    }

    /** Whether the field that begins at {@code from} is {@code \e}, the empty string. */
    static boolean isEmptyField(byte[] line, int from, int end) {
        return end - from >= 2
                && line[from] == '\\'
                && line[from + 1] == 'e'
                && (from + 2 == end || line[from + 2] == ' ');
    }

    /**
     * Unescapes a field, or its next part, into the buffer. The caller must handle {@link #isEmptyField}.
     *
     * @param pauseAt decoding pauses at the first character boundary at or after this position
     * @param end the end of the line
     * @return where it stopped; before {@code pauseAt} only at the space after the field, or where the field is
     *     malformed
     */
    int decode(byte[] line, int from, int pauseAt, int end) {
        int at = LineFormat.endOfPlain(line, from, pauseAt);
        append(line, from, at);
        int chunkEnd = at;
        while (at >= chunkEnd && at < pauseAt) {
            chunkEnd = at + Math.min(pauseAt - at, CHUNK_BYTES);
            reserve(chunkEnd - at + LetterEscapes.SPARE_BYTES);
            at = decodeChunk(line, at, chunkEnd, end);
        }
        return at;
    }

    /**
     * Like {@link #decode}, for the characters after the mark of a {@link Base64Field}. It pauses only between blocks.
     */
    int decodeBase64(byte[] line, int from, int pauseAt, int end) {
        blocks = blocks == null ? new Base64Blocks() : blocks;
        int at = from;
        int stepChars = Base64Blocks.CHARS;
        while (at < pauseAt && line[at] != ' ') {
            int to = LineFormat.endOfField(line, at, at + Math.min(end - at, stepChars));
            reserve(to - at);
            int length = blocks.decode(line, at, to, to == end || line[to] == ' ', bytes, size);
            if (length != LineFormat.INVALID) {
                size += length;
                at = to;
            } else if (stepChars > Base64Blocks.GROUP_CHARS) {
                stepChars = Base64Blocks.GROUP_CHARS; // This finds the column for the error.
            } else {
                break;
            }
        }
        return at;
    }

    private int decodeChunk(byte[] line, int from, int chunkEnd, int end) {
        long ends = LetterEscapes.removeFromAscii(line, from, chunkEnd, bytes, size);
        size = LetterEscapes.outputEnd(ends);
        int at = LetterEscapes.inputEnd(ends);
        int stop = at;
        while (at >= stop && at < chunkEnd) {
            int runEnd = TextRuns.endOfEscaped(line, at, chunkEnd);
            size = LetterEscapes.remove(line, at, runEnd, bytes, size);
            stop = TextRuns.nextStart(at, runEnd, chunkEnd);
            at = decodeEach(line, runEnd, stop, end);
        }
        return at;
    }

    /** The general path, for any escapes: decodes the characters that begin before {@code stop}. */
    private int decodeEach(byte[] line, int from, int stop, int end) {
        byte[] target = bytes;
        int written = size;
        int at = from;
        while (at < stop) {
            byte unit = line[at];
            if (Escapes.length(Escapes.form(unit)) == 1) {
                target[written++] = unit;
                at++;
                continue;
            }
            int letter = unit == '\\' && at + 1 < end ? line[at + 1] & 0xff : 0;
            if (letter == 'x') {
                int escaped = LineFormat.hex(line, at + 2, 2, end);
                if (escaped < 0x80 || beginsCharacter(escaped, line, at, end)) {
                    break;
                }
                isBinary = true;
                target[written++] = (byte) escaped;
                at += BYTE_ESCAPE_BYTES;
            } else if (MEANINGS[letter] != 0) {
                target[written++] = MEANINGS[letter];
                at += 2;
            } else {
                int codePoint = characterAt(line, at, end, letter == 'u');
                if (codePoint == LineFormat.INVALID) {
                    break;
                }
                written = putUtf8(codePoint, target, written);
                at += letter == 'u' ? Escapes.TEXT_BYTES_MAX : LineFormat.utf8Length(codePoint);
            }
        }
        size = written;
        return at;
    }

    /**
     * Decodes a hex escape or a non-ASCII character. Returns {@link LineFormat#INVALID} unless it is in canonical form.
     */
    private static int characterAt(byte[] line, int at, int end, boolean isHex) {
        int codePoint = isHex ? LineFormat.hex(line, at + 2, 4, end) : LineFormat.codePointAt(line, at, end);
        boolean isRight = codePoint >= (isHex ? 0 : 0x80) && LineFormat.needsHex(codePoint) == isHex;
        return isRight ? codePoint : LineFormat.INVALID;
    }

    /**
     * Whether the byte escapes that start here form valid UTF-8. That is an error, because only invalid bytes are
     * escaped.
     */
    private boolean beginsCharacter(int first, byte[] line, int from, int end) {
        if (from + 2 * BYTE_ESCAPE_BYTES > end) {
            return false;
        }
        // One branch for three conditions, each of which is unpredictable in binary data.
        int isLead = Escapes.flags(Escapes.form(first)) & Escapes.LEAD;
        if (((isLead ^ Escapes.LEAD) | (line[from + 4] ^ '\\') | (line[from + 5] ^ 'x')) != 0) {
            return false;
        }
        int count = 0;
        for (int at = from;
                count < sequence.length && at + 1 < end && line[at] == '\\' && line[at + 1] == 'x';
                at += BYTE_ESCAPE_BYTES) {
            sequence[count++] = (byte) LineFormat.hex(line, at + 2, 2, end);
        }
        return LineFormat.codePointAt(sequence, 0, count) != LineFormat.INVALID;
    }

    private static int putUtf8(int codePoint, byte[] target, int at) {
        if (codePoint < 0x80) {
            target[at] = (byte) codePoint;
            return at + 1;
        }
        int length = LineFormat.utf8Length(codePoint);
        target[at] = (byte) (0xff00 >> length | codePoint >> (6 * (length - 1)));
        target[at + 1] = continuation(codePoint >> (6 * (length - 2)));
        if (length > 2) {
            target[at + length - 2] = continuation(codePoint >> 6);
            target[at + length - 1] = continuation(codePoint);
        }
        return at + length;
    }

    private static byte continuation(int bits) {
        return (byte) (0x80 | (bits & 0x3f));
    }

    private void reserve(int extraBytes) {
        if (extraBytes > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, HeapBytes.grownLength(bytes.length, size + extraBytes));
        }
    }
}
