package io.tenure.storage.entry;

/**
 * Writes one value at a time, in steps, and chooses its form: Base64 if the value is not UTF-8, and Base64 is shorter
 * than escapes, or if escapes would more than double a value that is not tiny. It begins with escapes, and starts over
 * as soon as they are certain to be longer, so text pays nothing for the choice. Confined to one thread.
 */
final class ValueEncoder {
    /** Most binary values are recognized within this many bytes. */
    private static final int FIRST_PART_BYTES = 16;

    private static final int PART_BYTES = 512;

    private final GrowingBytes target;
    private final FieldEncoder fields;

    /** Null until a value needs it. */
    private Base64Blocks blocks;

    private int start;
    private int end;
    private int at;
    private int targetStart;
    private boolean hasLookedAhead;
    private boolean isBase64;

    ValueEncoder(GrowingBytes target, FieldEncoder fields) {
        this.target = target;
        this.fields = fields;
    }

    /** Begins a value. Nothing else may write to the target until {@link #isFinished}. */
    void begin(byte[] source, int from, int to) {
        start = from;
        at = from;
        end = to;
        targetStart = target.size();
        hasLookedAhead = false;
        isBase64 = false;
        fields.beginField();
        if (from == to) {
            fields.append(source, from, to);
        }
    }

    boolean isFinished() {
        return at == end;
    }

    /**
     * Encodes about {@code bytes} more bytes of the array that {@link #begin} got, and returns how many it has read.
     */
    int appendSome(byte[] source, int bytes) {
        int done = 0;
        while (at < end && done < bytes) {
            int from = at;
            int part = Math.min(Math.min(end - at, bytes - done), at == start ? FIRST_PART_BYTES : PART_BYTES);
            at = isBase64 ? encodeBlock(source) : fields.appendPart(source, at, at + part, end);
            done += at - from;
            if (!isBase64 && (fields.isBinary() ? areEscapesLonger(source) : hasGrownTooMuch())) {
                isBase64 = true;
                at = start;
                target.resize(targetStart);
                target.write((byte) '\\').write((byte) 'b');
            }
        }
        return done;
    }

    private int encodeBlock(byte[] source) {
        blocks = blocks == null ? new Base64Blocks() : blocks;
        return blocks.encode(source, at, end, target);
    }

    private boolean hasGrownTooMuch() {
        return Base64Field.suitsUtf8(end - start, target.size() - targetStart + (end - at));
    }

    /**
     * Compares Base64 with a lower bound of the escaped length. The bound is exact once the whole value has been
     * escaped.
     */
    private boolean areEscapesLonger(byte[] source) {
        int spareBytes = Base64Field.length(end - start) - (target.size() - targetStart) - (end - at);
        // Count the bytes that escapes would add first, which is several times as fast as escaping.
        for (int next = at; !hasLookedAhead && next < end && spareBytes >= 0; next += PART_BYTES) {
            spareBytes -= Escapes.addedBytesMin(source, next, Math.min(end, next + PART_BYTES));
        }
        hasLookedAhead = true;
        return spareBytes < 0;
    }
}
