package io.tenure.entry;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses log lines in place. Accepts exactly what {@link LineEncoder} writes: a needless or differently spelt escape, a
 * leading zero, a second space are errors, so that one entry has one text. Reusable, no garbage but the strings asked
 * for; confined to one thread. Answers are about the line parsed last, whose array must not have changed since.
 */
public final class LineParser {
    private static final int BYTES_INITIAL = 256;

    private static final int BYTE_ESCAPE_BYTES = 4;
    private static final Operation[] OPERATIONS = Operation.values();

    private final GrowingBytes unescaped;
    private byte[] hashed = new byte[BYTES_INITIAL];

    private final byte[] escapedBytes = new byte[4];
    private byte[] line;
    private int start;
    private int operationEnd;
    private int keyStart;
    private int keyEnd;
    private boolean keyEscaped;
    private int valueStart;
    private int valueEnd;
    private boolean valueEscaped;
    private boolean fieldEscaped;
    private int lineFeedAt;
    private int termStart;
    private int format;
    private Operation operation;

    /** The change that key, value and deadline are of; null if the line has none. */
    private Operation change;

    private long deadlineMillis;
    private long term;

    /** Makes a parser that has parsed nothing yet. */
    public LineParser() {
        unescaped = GrowingBytes.allocate(BYTES_INITIAL);
    }

    /**
     * Parses one whole line.
     *
     * @param length length of the line, its line feed included
     * @throws MalformedLineException if it is not one
     */
    public void parse(byte[] bytes, int offset, int length) {
        parse(bytes, offset, length, true);
    }

    /** Parses the line of an entry; false if it is none. For those who may see it before the applier does, which stops the node then. */
    public boolean tryParse(Entry entry) {
        try {
            parse(entry.bytes(), entry.offset(), entry.length());
            return true;
        } catch (MalformedLineException e) {
            return false;
        }
    }

    /**
     * Parses one whole line of a snapshot of the first format, {@code SET <key> <value>}: like {@link #parse}, but there is no term.
     *
     * @throws MalformedLineException if it is not one
     */
    public void parseValue(byte[] bytes, int offset, int length) {
        parse(bytes, offset, length, false);
        if (operation != Operation.SET || format != Format.FIRST) {
            throw malformed(offset, "not \"SET <key> <value>\"");
        }
    }

    private void parse(byte[] bytes, int offset, int length, boolean hasTerm) {
        line = bytes;
        start = offset;
        int end = offset + length - 1;
        if (length < 1 || bytes[end] != '\n') {
            throw malformed(offset + length, "the line does not end in a line feed");
        }
        lineFeedAt = end;
        operation = operationAt(offset);
        operationEnd = offset + operation.start().length() - 1;
        format = operation == Operation.SET || operation == Operation.NO_OP ? Format.FIRST : Format.LATEST;
        change = null;
        switch (operation) {
            case SET, DEL, EXPIRE -> parseChange(operation, offset, !hasTerm);
            case TXN -> parseChanges();
            case FORMAT -> {
                if (parseNextNumber("format") != Format.LATEST) {
                    throw malformed(
                            operationEnd - 1, "this program knows the switch to format " + Format.LATEST + " only");
                }
            }
            case NO_OP -> {}
        }
        termStart = operationEnd + 1;
        term = hasTerm ? parseNumber(termStart, end, "term") : 0;
        if (operation == Operation.TXN) {
            parseChangeAt(offset + operation.start().length());
        }
    }

    /** Checks all changes of a TXN: each begins with its word, the term with a digit. */
    private void parseChanges() {
        int count = 0;
        do {
            if (++count > Entry.KEYS_MAX) {
                throw malformed(operationEnd + 1, "more than " + Entry.KEYS_MAX + " changes");
            }
            parseChangeAt(operationEnd + 1);
        } while (line[operationEnd + 1] > '9');
        if (count == 1) {
            throw malformed(start, "a single change is written without TXN");
        }
    }

    private void parseChangeAt(int from) {
        Operation found = operationAt(from);
        if (!found.hasKey()) {
            throw malformed(from, found.word() + " can't stand in a TXN");
        }
        parseChange(found, from, false);
    }

    private void parseChange(Operation found, int from, boolean endsLine) {
        change = found;
        keyStart = from + found.start().length();
        keyEnd = parseField(keyStart, lineFeedAt, false, "key");
        keyEscaped = fieldEscaped;
        valueStart = found.hasValue() ? keyEnd + 1 : keyEnd;
        valueEnd = found.hasValue() ? parseField(valueStart, lineFeedAt, endsLine, "value") : keyEnd;
        valueEscaped = found.hasValue() && fieldEscaped;
        operationEnd = valueEnd;
        deadlineMillis = found == Operation.EXPIRE ? parseNextNumber("deadline") : 0;
        if (found == Operation.SET && standsAt(valueEnd + 1, Operation.UNTIL)) {
            format = Format.LATEST;
            operationEnd += Operation.UNTIL.length();
            deadlineMillis = parseNextNumber("deadline");
            if (deadlineMillis == 0) {
                throw malformed(valueEnd + 1, "UNTIL 0 is not written");
            }
        }
    }

    private long parseNextNumber(String name) {
        int from = operationEnd + 1;
        operationEnd = endOfField(from, lineFeedAt, name);
        return parseNumber(from, operationEnd, name);
    }

    private Operation operationAt(int from) {
        for (Operation each : OPERATIONS) {
            if (standsAt(from, each.start())) {
                return each;
            }
        }
        throw malformed(
                from, "neither " + Stream.of(OPERATIONS).map(Operation::form).collect(Collectors.joining(" nor ")));
    }

    /** The entry that the line parsed last stands for; it keeps the array. */
    public Entry entry(long session, long number) {
        boolean isTagged = operation != Operation.NO_OP || SessionTag.isJudged(session);
        return TaggedLines.one(
                term, keyHash(), isTagged ? session : 0, isTagged ? number : 0, line, start, lineFeedAt + 1 - start);
    }

    /** Whether the line changes a key. Key, value and deadline are then those of its first change, until {@link #nextChange}. */
    public boolean hasChange() {
        return change != null;
    }

    /** Goes on to the next change of a TXN; false if there is none. */
    public boolean nextChange() {
        boolean hasMore = operationEnd + 1 < termStart;
        if (hasMore) {
            parseChangeAt(operationEnd + 1);
        }
        return hasMore;
    }

    /** What is done to the key: SET, DEL or EXPIRE. */
    public Operation change() {
        return change;
    }

    /** In cluster time; 0 if there is none. */
    public long deadlineMillis() {
        return deadlineMillis;
    }

    /** The first {@link Format} that has such a line. */
    public int format() {
        return format;
    }

    public Operation operation() {
        return operation;
    }

    public Entry.Kind kind() {
        return operation == Operation.NO_OP ? Entry.Kind.NO_OP : Entry.Kind.WRITE;
    }

    public long term() {
        return term;
    }

    /** Key of a write. */
    public String key() {
        return field(keyStart, keyEnd, keyEscaped);
    }

    /** Value of a write; empty if its operation has none. */
    public String value() {
        return field(valueStart, valueEnd, valueEscaped);
    }

    /** Key and value of a write as a {@link KeyValue}. */
    public byte[] keyValue() {
        if (!keyEscaped && !valueEscaped) {
            byte[] plain = KeyValue.withRoom(keyEnd - keyStart, valueEnd - valueStart);
            System.arraycopy(line, keyStart, plain, KeyValue.keyStart(), keyEnd - keyStart);
            System.arraycopy(line, valueStart, plain, KeyValue.valueStart(plain), valueEnd - valueStart);
            return KeyValue.stamp(plain, 0, deadlineMillis);
        }
        unescaped.cutTo(0);
        unescape(keyStart, keyEnd);
        int keyLength = unescaped.size();
        unescape(valueStart, valueEnd);
        int length = unescaped.size();
        byte[] made = KeyValue.withRoom(keyLength, length - keyLength);
        unescaped.copyTo(made, KeyValue.keyStart());
        return KeyValue.stamp(made, 0, deadlineMillis);
    }

    /** Hands over key and value of a write whose key has this hash; without a copy where nothing is escaped. */
    public void giveKeyValue(long keyHash, KeyValueSink sink) {
        if (!keyEscaped && !valueEscaped) {
            sink.set(keyHash, line, keyStart, keyEnd, valueStart, valueEnd, deadlineMillis);
            return;
        }
        byte[] made = keyValue();
        int keyValueStart = KeyValue.valueStart(made);
        sink.set(keyHash, made, KeyValue.keyStart(), keyValueStart, keyValueStart, made.length, deadlineMillis);
    }

    /** The hash that the tag of this line has. */
    public long keyHash() {
        return operation.hasKey() ? changedKeyHash() : operation == Operation.NO_OP ? KeyHash.NONE : Entry.MANY_KEYS;
    }

    /** {@link KeyHash} of the key. */
    public long changedKeyHash() {
        if (!keyEscaped) {
            return KeyHash.of(line, keyStart, keyEnd - keyStart);
        }
        unescaped.cutTo(0);
        unescape(keyStart, keyEnd);
        int length = unescaped.size();
        if (hashed.length < length) {
            hashed = new byte[length];
        }
        unescaped.copyTo(hashed, 0);
        return KeyHash.of(hashed, 0, length);
    }

    /** Unescapes a field that stands alone. */
    String unescapeField(byte[] bytes, int from, int to) {
        line = bytes;
        start = from;
        format = Format.FIRST;
        boolean isEscaped = checkField(from, to, "text");
        if (format != Format.FIRST) {
            throw malformed(from, "bytes that are no text");
        }
        return field(from, to, isEscaped);
    }

    private String field(int from, int to, boolean escaped) {
        if (!escaped) {
            return new String(line, from, to - from, StandardCharsets.UTF_8);
        }
        unescaped.cutTo(0);
        unescape(from, to);
        return new String(unescaped.toByteArray(), StandardCharsets.UTF_8);
    }

    private boolean standsAt(int from, String word) {
        if (lineFeedAt - from < word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if (line[from + i] != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Where the field ends that begins at {@code from}: before a space or, if it is the last one, at {@code end}. Checks it, and tells in
     * {@link #fieldEscaped} whether it holds an escape. A field that is all plain, as most are, is looked through once.
     */
    private int parseField(int from, int end, boolean isLast, String name) {
        int plainEnd = LineFormat.endOfPlain(line, from, end);
        int fieldEnd = isLast ? end : endOfField(plainEnd, end, name);
        fieldEscaped = (plainEnd < fieldEnd || from == fieldEnd) && checkField(from, fieldEnd, name);
        return fieldEnd;
    }

    private int endOfField(int from, int end, String name) {
        for (int at = from; at < end; at++) {
            if (line[at] == ' ') {
                return at;
            }
        }
        throw malformed(end, "the line ends after its " + name);
    }

    /** Checks that a field is in its one escaped form; returns whether it holds an escape. */
    private boolean checkField(int from, int to, String name) {
        if (from == to) {
            throw malformed(from, "empty " + name + ": it is written \\e");
        }
        boolean escaped = false;
        for (int at = LineFormat.endOfPlain(line, from, to); at < to; at = LineFormat.endOfPlain(line, at, to)) {
            if (line[at] == '\\') {
                escaped = true;
                at += escapeLength(from, at, to);
            } else {
                int codePoint = LineFormat.codePointAt(line, at, to);
                if (codePoint == LineFormat.INVALID) {
                    throw malformed(at, "not well-formed UTF-8");
                }
                if (LineFormat.escapeLetter(codePoint) != 0 || LineFormat.needsHex(codePoint)) {
                    throw malformed(at, String.format("U+%04X stands unescaped in the %s", codePoint, name));
                }
                at += LineFormat.utf8Length(codePoint);
            }
        }
        return escaped;
    }

    private int escapeLength(int from, int at, int to) {
        if (at + 1 == to) {
            throw malformed(at, "a backslash with nothing after it");
        }
        return switch (line[at + 1]) {
            case '\\', 's', 't', 'n', 'r' -> 2;
            case 'e' -> {
                if (from != at || to != at + 2) {
                    throw malformed(at, "\\e, the empty string, stands alone");
                }
                yield 2;
            }
            case 'u' -> {
                int codePoint = hex(at + 2, 4, to);
                if (codePoint == LineFormat.INVALID) {
                    throw malformed(at, "\\u needs four lower-case hex digits");
                }
                if (!LineFormat.needsHex(codePoint)) {
                    throw malformed(at, String.format("U+%04X is not written as \\u", codePoint));
                }
                yield 6;
            }
            case 'x' -> {
                checkByteEscape(at, to);
                yield BYTE_ESCAPE_BYTES;
            }
            default -> throw malformed(at, "unknown escape");
        };
    }

    /** What follows unescaped begins a character of its own, so only escaped bytes could make one together with this. */
    private void checkByteEscape(int from, int to) {
        int count = 0;
        for (int at = from;
                count < escapedBytes.length && at + 1 < to && line[at] == '\\' && line[at + 1] == 'x';
                at += BYTE_ESCAPE_BYTES) {
            int unit = hex(at + 2, 2, to);
            if (unit == LineFormat.INVALID) {
                throw malformed(at, "\\x needs two lower-case hex digits");
            }
            escapedBytes[count++] = (byte) unit;
        }
        if (LineFormat.codePointAt(escapedBytes, 0, count) != LineFormat.INVALID) {
            throw malformed(from, "well-formed UTF-8 is not written as \\x");
        }
        format = Format.LATEST;
    }

    private int hex(int from, int digits, int to) {
        if (from + digits > to) {
            return LineFormat.INVALID;
        }
        int codePoint = 0;
        for (int at = from; at < from + digits; at++) {
            byte digit = line[at];
            if (digit >= '0' && digit <= '9') {
                codePoint = codePoint << 4 | (digit - '0');
            } else if (digit >= 'a' && digit <= 'f') {
                codePoint = codePoint << 4 | (digit - 'a' + 10);
            } else {
                return LineFormat.INVALID;
            }
        }
        return codePoint;
    }

    private long parseNumber(int from, int end, String name) {
        if (from >= end) {
            throw malformed(end, "the " + name + " is missing");
        }
        if (line[from] == '0' && end > from + 1) {
            throw malformed(from, "the " + name + " starts with a zero");
        }
        long parsed = 0;
        for (int at = from; at < end; at++) {
            int digit = line[at] - '0';
            if (digit < 0 || digit > 9) {
                throw malformed(at, "the " + name + " is not a number");
            }
            if (parsed > (Long.MAX_VALUE - digit) / 10) {
                throw malformed(from, "the " + name + " is too large");
            }
            parsed = parsed * 10 + digit;
        }
        return parsed;
    }

    /** Adds what a checked field stands for to {@link #unescaped}. */
    private void unescape(int from, int to) {
        int copied = from;
        for (int at = from; at < to; at++) {
            if (line[at] != '\\') {
                continue;
            }
            unescaped.write(line, copied, at - copied);
            byte letter = line[at + 1];
            copied = at + (letter == 'u' ? 6 : letter == 'x' ? BYTE_ESCAPE_BYTES : 2);
            if (letter == 'u') {
                writeUtf8(hex(at + 2, 4, to));
            } else if (letter == 'x') {
                unescaped.write((byte) hex(at + 2, 2, to));
            } else if (letter != 'e') {
                unescaped.write(meaning(letter));
            }
            at = copied - 1;
        }
        unescaped.write(line, copied, to - copied);
    }

    private static byte meaning(byte letter) {
        return switch (letter) {
            case 's' -> ' ';
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            default -> letter;
        };
    }

    /** Code points that are written as hex lie in the basic plane. */
    private void writeUtf8(int codePoint) {
        if (codePoint < 0x80) {
            unescaped.write((byte) codePoint);
        } else if (codePoint < 0x800) {
            unescaped.write((byte) (0xc0 | (codePoint >> 6))).write((byte) (0x80 | (codePoint & 0x3f)));
        } else {
            unescaped
                    .write((byte) (0xe0 | (codePoint >> 12)))
                    .write((byte) (0x80 | ((codePoint >> 6) & 0x3f)))
                    .write((byte) (0x80 | (codePoint & 0x3f)));
        }
    }

    private MalformedLineException malformed(int at, String problem) {
        return new MalformedLineException(at - start + 1, problem);
    }
}
