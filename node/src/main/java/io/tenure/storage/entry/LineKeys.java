package io.tenure.storage.entry;

/** Finds the {@link TableHash} of a log line's key without parsing the rest of the line. Confined to one thread. */
public final class LineKeys {
    private final TableHash hash;
    private final FieldDecoder decoder = new FieldDecoder();

    public LineKeys(TableHash hash) {
        this.hash = hash;
    }

    /** Returns the hash for a SET, DEL, EXPIRE or KEEP, and any number for another line or a malformed one. */
    public long hashOf(byte[] line, int offset, int length) {
        int end = offset + length - 1;
        int start = offset + wordBytes(line[offset]);
        if (start == offset || start >= end) {
            return 0;
        }
        int plainEnd = LineFormat.endOfPlain(line, start, end);
        if (line[plainEnd] == ' ') {
            return hash.of(line, start, plainEnd - start);
        }
        decoder.clear();
        if (!FieldDecoder.isEmptyField(line, start, end)) {
            decoder.decode(line, start, end, end);
        }
        return hash.of(decoder.bytes(), 0, decoder.size());
    }

    /** Returns the length of the word with this first letter and of the space after it, or 0 if no key follows. */
    private static int wordBytes(byte letter) {
        return switch (letter) {
            case 'S' -> "SET ".length();
            case 'D' -> "DEL ".length();
            case 'E' -> "EXPIRE ".length();
            case 'K' -> "KEEP ".length();
            default -> 0;
        };
    }
}
