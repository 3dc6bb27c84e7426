package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Escapes keys and values as {@link LineFormat} describes. Confined to one thread. */
final class FieldEncoder {
    /** The input size for one call of the inner loop. The JIT compiles many short calls sooner than one long loop. */
    private static final int CHUNK_BYTES = 512;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final GrowingBytes target;

    /** The array of the target while a chunk is written, and the end of the text in that array. */
    private byte[] text;

    private int textEnd;
    private int escapedFlags;

    FieldEncoder(GrowingBytes target) {
        this.target = target;
    }

    /** Appends the escaped form of these bytes to the target, and returns whether they were well-formed UTF-8. */
    boolean append(byte[] source, int start, int end) {
        if (start == end) {
            target.write((byte) '\\').write((byte) 'e');
            return true;
        }
        beginField();
        appendPart(source, start, end, end);
        return !isBinary();
    }

    /** Begins a field that is written with {@link #appendPart}. */
    void beginField() {
        escapedFlags = 0;
    }

    /** Whether the current field has had a byte that is not part of well-formed UTF-8. */
    boolean isBinary() {
        return (escapedFlags & Escapes.NOT_ASCII) != 0;
    }

    /**
     * Escapes a non-empty field up to the first character boundary at or after {@code pauseAt}, and returns that
     * position.
     */
    int appendPart(byte[] source, int from, int pauseAt, int end) {
        int at = LineFormat.endOfPlain(source, from, pauseAt);
        target.write(source, from, at - from);
        while (at < pauseAt) {
            at = appendChunk(source, at, at + Math.min(pauseAt - at, CHUNK_BYTES), end);
        }
        return at;
    }

    /** Returns the position in {@code source} after the last byte that was escaped. */
    private int appendChunk(byte[] source, int from, int chunkEnd, int end) {
        text = target.reserve((chunkEnd - from) * Escapes.TEXT_BYTES_MAX + LetterEscapes.SPARE_BYTES);
        long ends = LetterEscapes.addToAscii(source, from, chunkEnd, text, target.size());
        textEnd = LetterEscapes.outputEnd(ends);
        int at = LetterEscapes.inputEnd(ends);
        while (at < chunkEnd) {
            int runEnd = TextRuns.endOfRaw(source, at, chunkEnd);
            textEnd = LetterEscapes.add(source, at, runEnd, text, textEnd);
            at = escapeEach(source, runEnd, TextRuns.nextStart(at, runEnd, chunkEnd), end);
        }
        target.resize(textEnd);
        return at;
    }

    /** The general path, for any bytes: escapes the characters that begin before {@code stop}. */
    private int escapeEach(byte[] source, int from, int stop, int end) {
        int size = textEnd;
        int flags = 0;
        int at = from;
        while (at < stop) {
            long form = Escapes.form(source[at]);
            int nextFlags = at + 1 < end ? Escapes.flags(Escapes.form(source[at + 1])) : 0;
            int codePoint = Escapes.mayBeginCharacter(Escapes.flags(form), nextFlags)
                    ? LineFormat.codePointAt(source, at, end)
                    : LineFormat.INVALID;
            if (codePoint == LineFormat.INVALID) {
                // Writes eight bytes; the next write overwrites those beyond the text.
                LONGS.set(text, size, form);
                size += Escapes.length(form);
                flags |= Escapes.flags(form);
                at++;
            } else {
                size = putCharacter(codePoint, source, at, size);
                at += LineFormat.utf8Length(codePoint);
            }
        }
        escapedFlags |= flags;
        textEnd = size;
        return at;
    }

    /** Appends a multi-byte character, and returns the new end of the text. */
    private int putCharacter(int codePoint, byte[] source, int at, int sizeBefore) {
        int size = sizeBefore;
        if (LineFormat.needsHex(codePoint)) {
            text[size++] = '\\';
            text[size++] = 'u';
            for (int shift = 12; shift >= 0; shift -= 4) {
                text[size++] = LineFormat.HEX[codePoint >> shift & 0xf];
            }
            return size;
        }
        int length = LineFormat.utf8Length(codePoint);
        text[size] = source[at];
        text[size + 1] = source[at + 1];
        text[size + length - 2] = source[at + length - 2];
        text[size + length - 1] = source[at + length - 1];
        return size + length;
    }
}
