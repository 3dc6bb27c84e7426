package io.tenure.storage.entry;

import io.tenure.raft.Entry;
import java.util.Arrays;

/**
 * All fields of one long log line, unescaped in short steps so that the thread can do other work in between. The fields
 * lie one after the other in the decoder's buffer. The grammar is ignored: words and numbers are fields too. Confined
 * to one thread.
 */
final class DecodedLine {
    private final Entry entry;
    private final FieldDecoder decoder;
    private final int end;

    /** For each field: where it starts in the line, and in the buffer. */
    private int[] lineStarts = new int[8];

    private int[] decodedStarts = new int[8];
    private int fields;
    private int at;
    private boolean isInBase64;
    private boolean isMalformed;

    /** Begins to decode the entry. Nothing else may use the decoder while this object is in use. */
    DecodedLine(Entry entry, FieldDecoder decoder) {
        this.entry = entry;
        this.decoder = decoder;
        at = entry.offset();
        end = entry.offset() + entry.length() - 1;
        decoder.clear();
        beginField();
    }

    boolean isOf(Entry other) {
        return entry.equals(other);
    }

    /** Whether the whole line has been decoded, and every field is well-formed. */
    boolean isComplete() {
        return at == end && !isMalformed;
    }

    /** Decodes about {@code bytes} more bytes of the line, and returns whether decoding has finished. */
    boolean decodeSome(int bytes) {
        int pauseAt = at + Math.min(end - at, bytes);
        while (at < pauseAt && !isMalformed) {
            at = isInBase64
                    ? decoder.decodeBase64(entry.bytes(), at, pauseAt, end)
                    : decoder.decode(entry.bytes(), at, pauseAt, end);
            if (at < pauseAt) {
                isMalformed = entry.bytes()[at] != ' ' || at == lineStarts[fields - 1];
                at++;
                beginField();
            }
        }
        return at >= end || isMalformed;
    }

    private void beginField() {
        if (fields == lineStarts.length) {
            lineStarts = Arrays.copyOf(lineStarts, 2 * fields);
            decodedStarts = Arrays.copyOf(decodedStarts, 2 * fields);
        }
        lineStarts[fields] = at;
        decodedStarts[fields++] = decoder.size();
        isInBase64 = Base64Field.begins(entry.bytes(), at, end);
        at += isInBase64 ? Base64Field.MARK_BYTES : FieldDecoder.isEmptyField(entry.bytes(), at, end) ? 2 : 0;
    }

    /**
     * Returns the number of the field that starts at this position. It is negative if none starts there, or for the
     * last field.
     */
    int fieldAt(int position) {
        return Arrays.binarySearch(lineStarts, 0, fields - 1, position);
    }

    /** The position of the space after a field. */
    int lineEnd(int field) {
        return lineStarts[field + 1] - 1;
    }

    /** Where a field starts in the decoder's buffer, which is where the previous field ends. */
    int decodedStart(int field) {
        return decodedStarts[field];
    }
}
