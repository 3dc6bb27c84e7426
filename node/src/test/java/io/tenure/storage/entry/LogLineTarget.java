package io.tenure.storage.entry;

import static io.tenure.fuzz.FuzzAssertions.require;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fuzzes log lines: a line that parses must encode to the same bytes, and any key and value must encode to a valid
 * line.
 */
public final class LogLineTarget {
    private static final Pattern BASE64 = Pattern.compile("(?<= )\\\\b([^ ]+)");

    private LogLineTarget() {}

    public static void run(byte[] input) {
        parse(input);
        write(input);
        writeBytes(input);
    }

    private static void parse(byte[] input) {
        // Embed the line in a larger array, as the log reader does.
        byte[] around = new byte[input.length + 7];
        Arrays.fill(around, (byte) '9');
        System.arraycopy(input, 0, around, 3, input.length);
        LineParser parser = new LineParser();
        try {
            parser.parse(around, 3, input.length);
        } catch (MalformedLineException e) {
            require(e.column() >= 1 && e.column() <= input.length + 1, "column " + e.column());
            return;
        }
        Entry entry = parser.entry(5, 6);
        Entry again = encodeAgain(parser);
        require(Arrays.equals(withoutBase64(input), withoutBase64(again.bytes())), "re-encoded differently");
        require(entry.offset() == 3 && entry.length() == input.length, "not all of the line");
        require(entry.keyHash() == again.keyHash(), "another hash");
    }

    /** Rewrites the Base64 values of accepted lines with escapes, after checking that they are canonical. */
    public static byte[] withoutBase64(byte[] lines) {
        return BASE64.matcher(new String(lines, StandardCharsets.ISO_8859_1))
                .replaceAll(match -> {
                    byte[] value = Base64.getDecoder().decode(match.group(1));
                    require(Base64.getEncoder().encodeToString(value).equals(match.group(1)), "not canonical Base64");
                    EncodedField field = new EncodedField();
                    byte[] escaped = new byte[field.escape(value, 0, value.length)];
                    field.copyTo(escaped, 0);
                    return Matcher.quoteReplacement(new String(escaped, StandardCharsets.ISO_8859_1));
                })
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static Entry encodeAgain(LineParser parser) {
        if (parser.operation() == Operation.FORMAT) {
            return LineEncoder.formatUpgrade(parser.formatNumber(), parser.term());
        }
        if (parser.operation() == Operation.MEMBERS) {
            return LineEncoder.members(ConfigurationText.parse(parser.text()), parser.term());
        }
        if (parser.operation() == Operation.USER) {
            return LineEncoder.user(parser.text(), parser.term());
        }
        if (!parser.hasChange()) {
            return LineEncoder.noOp(parser.term());
        }
        if (isPlainSet(parser)) {
            return LineEncoder.set(parser.key(), parser.value(), 5, 6, parser.term());
        }
        List<Change> changes = new ArrayList<>();
        do {
            changes.add(new Change(parser.change(), parser.keyValue()));
        } while (parser.nextChange());
        return encode(changes, parser.term());
    }

    /** Whether the line sets text without a TTL or a lease, for which the encoder has a path of its own. */
    private static boolean isPlainSet(LineParser parser) {
        byte[] keyValue = parser.keyValue();
        int keyEnd = KeyValue.valueStart(keyValue);
        return parser.operation() == Operation.SET
                && parser.deadlineMillis() == 0
                && LineFormat.isText(keyValue, KeyValue.keyStart(), keyEnd)
                && LineFormat.isText(keyValue, keyEnd, keyValue.length);
    }

    private static Entry encode(List<Change> changes, long term) {
        LineEncoder encoder = new LineEncoder();
        encoder.append(changes, 5, 6, term);
        return encoder.finish().get(0);
    }

    private static void writeBytes(byte[] input) {
        byte[] keyValue = KeyValue.stamp(
                KeyValue.copyOf(input, 0, input.length / 2, input.length - input.length / 2), 0, input.length % 3);
        byte[] line = encode(List.of(new Change(Operation.SET, keyValue)), 7).bytes();
        LineParser parser = new LineParser();
        parser.parse(line, 0, line.length);
        require(Arrays.equals(parser.keyValue(), keyValue), "the bytes were parsed differently");
        byte[] escaped = withoutBase64(line);
        parser.parse(escaped, 0, escaped.length);
        require(Arrays.equals(parser.keyValue(), keyValue), "the escaped bytes were parsed differently");
        require(
                Arrays.equals(new String(line, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8), line),
                "the line is not valid UTF-8");
        require(
                input.length == 0
                        || LineFormat.escapedBytes(input, 0, input.length)
                                == new EncodedField().escape(input, 0, input.length),
                "the escaped length is wrong");
    }

    private static void write(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        String key = text.substring(0, text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2));
        String value = text.substring(key.length());
        byte[] line = LineEncoder.set(key, value, 1, 1, 7).bytes();
        LineParser parser = new LineParser();
        parser.parse(line, 0, line.length);
        require(parser.key().equals(key) && parser.value().equals(value), "parsed differently");
        require(Arrays.equals(parser.keyValue(), KeyValue.of(key, value)), "the copied key and value differ");
        require(LineFormat.unescape(LineFormat.escape(text)).equals(text), "escaping does not round-trip");
        require(
                new String(line, 0, line.length - 1, StandardCharsets.UTF_8)
                                .lines()
                                .count()
                        == 1,
                "more than a line");
    }
}
