package io.tenure.entry;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Turns a batch of writes into log lines, once, on the leader: {@link #begin}, {@link #append} as often as needed, {@link #finish}.
 * The entries of a batch share their arrays, as {@link TaggedLines}. Confined to one thread.
 */
public final class LineEncoder {
    private static final int BYTES_INITIAL = 16 << 10;
    private static final int COUNT_INITIAL = 256;

    private final GrowingBytes text;
    private final SmallWrites escapes;
    private byte[] scratch = new byte[BYTES_INITIAL];
    private long[] terms = new long[COUNT_INITIAL];
    private byte[] tags = new byte[COUNT_INITIAL * TaggedLines.TAG_BYTES];
    private int count;

    /** Makes an encoder with an empty batch. */
    public LineEncoder() {
        text = GrowingBytes.allocate(BYTES_INITIAL);
        escapes = new SmallWrites(text);
    }

    /** A NO-OP that opens {@code term}. */
    public static Entry noOp(long term) {
        requireTerm(term);
        byte[] line = (Operation.NO_OP.word() + ' ' + term + '\n').getBytes(StandardCharsets.US_ASCII);
        return TaggedLines.one(term, KeyHash.NONE, Entry.NO_SESSION, 0, line, 0, line.length);
    }

    /** One write on its own, for callers that have no batch. */
    public static Entry set(String key, String value, long session, long number, long term) {
        requireTerm(term);
        byte[] line = (Operation.SET.word()
                        + ' '
                        + LineFormat.escape(key)
                        + ' '
                        + LineFormat.escape(value)
                        + ' '
                        + term
                        + '\n')
                .getBytes(StandardCharsets.UTF_8);
        return TaggedLines.one(term, KeyHash.of(key), session, number, line, 0, line.length);
    }

    /** The switch to the latest {@link Format}. */
    public static Entry formatSwitch(long term) {
        byte[] line =
                (Operation.FORMAT.start() + Format.LATEST + ' ' + term + '\n').getBytes(StandardCharsets.US_ASCII);
        return TaggedLines.one(term, Entry.MANY_KEYS, SessionTag.LEADER, 1, line, 0, line.length);
    }

    /** Starts a new batch; forgets one that was not finished. */
    public void begin() {
        text.cutTo(0);
        count = 0;
    }

    /** Entries in the batch so far. */
    public int count() {
        return count;
    }

    /** Bytes of lines in the batch so far. */
    public int bytes() {
        return text.size();
    }

    /**
     * Adds a write. On an error the batch is as before.
     *
     * @param key in UTF-8
     * @param value of no meaning if the operation has none
     * @throws IllegalArgumentException if key or value is not well-formed UTF-8
     */
    public void append(
            Operation operation, DirectBuffer key, DirectBuffer value, long session, long number, long term) {
        requireTerm(term);
        int start = text.size();
        appendWord(operation.start());
        long keyHash;
        try {
            keyHash = appendText(key, true);
            if (operation.hasValue()) {
                appendText(value, false);
            }
        } catch (IllegalArgumentException e) {
            text.cutTo(start);
            throw e;
        }
        endLine(keyHash, session, number, term);
    }

    /** Adds the line that makes these changes: a NO-OP for none, a TXN for several. Only after the switch of formats. */
    public void append(List<Change> changes, long sessionTag, long number, long term) {
        requireTerm(term);
        long keyHash;
        if (changes.size() == 1) {
            keyHash = KeyValue.keyHash(changes.get(0).keyValue());
        } else {
            keyHash = changes.isEmpty() ? KeyHash.NONE : Entry.MANY_KEYS;
            appendWord((changes.isEmpty() ? Operation.NO_OP : Operation.TXN).start());
        }
        for (Change change : changes) {
            appendChange(change.operation(), change.keyValue());
        }
        endLine(keyHash, sessionTag, number, term);
    }

    private void appendChange(Operation operation, byte[] keyValue) {
        appendWord(operation.start());
        appendField(keyValue, KeyValue.keyStart(), KeyValue.valueStart(keyValue));
        long deadlineMillis = KeyValue.deadlineMillis(keyValue);
        if (operation == Operation.SET) {
            appendField(keyValue, KeyValue.valueStart(keyValue), keyValue.length);
            if (deadlineMillis > 0) {
                appendWord(Operation.UNTIL);
                text.writeDecimal(deadlineMillis).write((byte) ' ');
            }
        } else if (operation == Operation.EXPIRE) {
            text.writeDecimal(deadlineMillis).write((byte) ' ');
        }
    }

    /** Any bytes as they stand in a line; forgets a batch that was not finished. */
    public byte[] escape(byte[] bytes, int from, int to) {
        begin();
        appendEscaped(bytes, from, to, true);
        byte[] escaped = text.toByteArray();
        begin();
        return escaped;
    }

    private void appendWord(String word) {
        for (int i = 0; i < word.length(); i++) {
            text.write((byte) word.charAt(i));
        }
    }

    private void appendField(byte[] bytes, int from, int to) {
        appendEscaped(bytes, from, to, true);
        text.write((byte) ' ');
    }

    /** The entries of the batch in order, over arrays of their own. The encoder can begin anew. */
    public List<Entry> finish() {
        byte[] lines = text.toByteArray();
        byte[] ownTags = Arrays.copyOf(tags, count * TaggedLines.TAG_BYTES);
        List<Entry> entries = new ArrayList<>(count);
        TaggedLines ofTerm = null;
        for (int i = 0; i < count; i++) {
            if (i == 0 || terms[i] != terms[i - 1]) {
                ofTerm = new TaggedLines(terms[i], lines, 0, ownTags, 0);
            }
            entries.add(new Entry(ofTerm, i));
        }
        begin();
        return entries;
    }

    private static void requireTerm(long term) {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is below 0");
        }
    }

    private void endLine(long keyHash, long session, long number, long term) {
        text.writeDecimal(term).write((byte) '\n');
        if (count == terms.length) {
            terms = Arrays.copyOf(terms, terms.length * 2);
            tags = Arrays.copyOf(tags, tags.length * 2);
        }
        terms[count] = term;
        TaggedLines.putTag(tags, count, text.size(), keyHash, session, number);
        count++;
    }

    private long appendText(DirectBuffer source, boolean isKey) {
        int length = source.capacity();
        byte[] array = source.byteArray();
        int at = source.wrapAdjustment();
        if (array == null) {
            if (scratch.length < length) {
                scratch = new byte[Math.max(length, scratch.length * 2)];
            }
            source.getBytes(0, scratch, 0, length);
            array = scratch;
            at = 0;
        }
        appendEscaped(array, at, at + length, false);
        text.write((byte) ' ');
        return isKey ? KeyHash.of(array, at, length) : KeyHash.NONE;
    }

    private void appendEscaped(byte[] source, int start, int end, boolean takesAnyBytes) {
        if (start == end) {
            text.write((byte) '\\').write((byte) 'e');
            return;
        }
        int plainEnd = LineFormat.endOfPlain(source, start, end);
        if (plainEnd == end) {
            text.write(source, start, end - start);
            return;
        }
        int copied = start;
        for (int at = plainEnd; at < end; ) {
            int codePoint = LineFormat.codePointAt(source, at, end);
            if (codePoint == LineFormat.INVALID && takesAnyBytes) {
                escapes.write(source, copied, at - copied);
                escapes.write((byte) '\\')
                        .write((byte) 'x')
                        .write(LineFormat.HEX[(source[at] >> 4) & 0xf])
                        .write(LineFormat.HEX[source[at] & 0xf]);
                copied = at + 1;
                at = LineFormat.endOfPlain(source, copied, end);
                continue;
            }
            if (codePoint == LineFormat.INVALID) {
                escapes.flush();
                throw new IllegalArgumentException("byte " + (at - start) + " starts no well-formed UTF-8");
            }
            int next = at + LineFormat.utf8Length(codePoint);
            char letter = LineFormat.escapeLetter(codePoint);
            if (letter != 0 || LineFormat.needsHex(codePoint)) {
                escapes.write(source, copied, at - copied);
                copied = next;
                appendEscape(codePoint, letter);
            }
            at = LineFormat.endOfPlain(source, next, end);
        }
        escapes.write(source, copied, end - copied);
        escapes.flush();
    }

    private void appendEscape(int codePoint, char letter) {
        escapes.write((byte) '\\');
        if (letter != 0) {
            escapes.write((byte) letter);
            return;
        }
        escapes.write((byte) 'u');
        for (int shift = 12; shift >= 0; shift -= 4) {
            escapes.write(LineFormat.HEX[codePoint >> shift & 0xf]);
        }
    }
}
