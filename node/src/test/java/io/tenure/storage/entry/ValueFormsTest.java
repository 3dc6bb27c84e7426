package io.tenure.storage.entry;

import static io.tenure.storage.wal.JournalFixture.line;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the fast paths for values, and the choice of Base64, with a simple reference that is built on the JDK. */
final class ValueFormsTest {
    private final Random random = new Random(1);
    private final LineParser parser = new LineParser();

    @Test
    void anyValueIsWrittenAsTheReferenceWritesItAndIsReadBack() {
        int inBase64 = 0;
        for (int i = 0; i < 2000; i++) {
            inBase64 += check(SampleValues.next(random, i % 100 == 0 ? 80_000 : 1700)) ? 1 : 0;
        }
        assertThat(inBase64).isBetween(500, 1200);
    }

    @Test
    void base64IsUsedOnlyIfItIsStrictlyShorter() {
        // In Base64, 12 bytes take 18 characters, the same as with two escaped bytes. An escaped space makes Base64
        // shorter.
        assertThat(check(HexFormat.of().parseHex("ffff" + "61".repeat(10)))).isFalse();
        assertThat(check(HexFormat.of().parseHex("ffff20" + "61".repeat(9)))).isTrue();
        assertThat(check(HexFormat.of().parseHex("00".repeat(40_000) + "80"))).isTrue();
    }

    @Test
    void utf8GetsBase64OnlyIfEscapesWouldMoreThanDoubleIt() {
        assertThat(check(new byte[64])).isFalse();
        assertThat(check(new byte[65])).isTrue();
        assertThat(check(new byte[1_400_000])).isTrue();
        assertThat(check(" ".repeat(100_000).getBytes(UTF_8))).isFalse();
        assertThat(check((" ".repeat(100_000) + "\0").getBytes(UTF_8))).isTrue();
    }

    @Test
    void valuesRoundTripAtEveryBoundaryOfAnEncodingBlockOrStep() {
        for (int blocks : new int[] {1, 32}) {
            for (int extra = -12; extra <= 4; extra++) {
                byte[] value = new byte[blocks * Base64Blocks.BYTES + extra];
                random.nextBytes(value);
                assertThat(check(value)).isTrue();
            }
        }
    }

    @Test
    void theTextFastPathNeverAcceptsMalformedUtf8OrACharacterThatNeedsAHexEscape() {
        byte[] bytes = "0123456789abcdef".getBytes(UTF_8);
        int accepted = 0;
        for (int pair = 0x8000; pair <= 0xffff; pair++) {
            for (int third = 0x7f; third <= 0xc0; third++) {
                ByteBuffer.wrap(bytes).putInt(6, pair << 16 | third << 8 | 0x80);
                if (TextRuns.endOfEscaped(bytes, 0, bytes.length) > 6) {
                    int codePoint = LineFormat.codePointAt(bytes, 6, bytes.length);
                    if (codePoint == LineFormat.INVALID || LineFormat.needsHex(codePoint)) {
                        throw new AssertionError(HexFormat.of().formatHex(bytes));
                    }
                    accepted++;
                }
            }
        }
        assertThat(accepted).isGreaterThan(180_000);
    }

    @Test
    void aChangedLineIsRefusedUnlessItIsTheCanonicalFormOfAnotherValue() {
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            byte[] line =
                    line(SampleValues.set("k", SampleValues.next(random, 100))).getBytes(UTF_8);
            line[random.nextInt(6, line.length - 3)] = (byte) (i % 4 == 0 ? '\\' : random.nextInt(256));
            if (parser.tryParse(entry(line))) {
                byte[] keyValue = parser.keyValue();
                byte[] value = Arrays.copyOfRange(keyValue, KeyValue.valueStart(keyValue), keyValue.length);
                String field = new String(line, UTF_8).startsWith("SET k \\b") ? base64(value) : escaped(value);
                assertThat(line).isEqualTo(("SET k " + field + " 1\n").getBytes(UTF_8));
            } else {
                refused++;
            }
        }
        assertThat(refused).isBetween(1500, 2900);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "k \\b",
                "k \\b/w",
                "k \\b/w=",
                "k \\b/x==",
                "k \\b//9=",
                "k \\b====",
                "k \\b_w==",
                "k \\b/w==/w==",
                "k \\b////\\s",
                "k a\\b/w==",
                "\\b/w== v"
            })
    void base64MustBeCanonicalAndAWholeValue(String fields) {
        assertRefused("SET " + fields);
        assertRefused("TXN SET long " + "v".repeat(LineParser.STEP_BYTES) + " SET " + fields);
    }

    @Test
    void base64PaddingIsRefusedAtTheEndOfAnInnerBlock() {
        assertRefused("SET k " + base64(new byte[Base64Blocks.BYTES - 1]) + "AAAA");
    }

    @ParameterizedTest
    @ValueSource(chars = {'=', '_', '\\', '\0'})
    void aForeignCharacterInAWholeBlockIsRefusedAtItsGroup(char foreign) {
        String line = "SET k " + base64(new byte[3 * Base64Blocks.BYTES]) + " 1\n";
        int first = "SET k \\b".length();
        for (int at = 0; at < 2 * Base64Blocks.CHARS; at += 31) {
            byte[] bytes = line.getBytes(UTF_8);
            bytes[first + at] = (byte) foreign;
            assertThatThrownBy(() -> parser.parse(entry(bytes)))
                    .hasMessageContaining("column " + (first + at / 4 * 4 + 1))
                    .hasMessageContaining("Base64");
        }
    }

    @Test
    void aTransactionMixesBase64AndEscapedValuesButAlwaysEscapesKeys() {
        String line = "TXN SET \\xff\\xff\\xff \\b//// UNTIL 5 SET a b\\sc" + " DEL d".repeat(1000) + " 1\n";
        parser.parse(entry(line.getBytes(UTF_8)));

        List<Change> changes = new ArrayList<>();
        do {
            changes.add(new Change(parser.change(), parser.keyValue()));
        } while (parser.nextChange());
        assertThat(line(encodeInSteps(changes))).isEqualTo(line);
    }

    private void assertRefused(String operation) {
        assertThatThrownBy(() -> parseInSteps(entry((operation + " 1\n").getBytes(UTF_8))))
                .isInstanceOf(MalformedLineException.class)
                .hasMessageContaining("Base64");
    }

    /** Checks the value as it is written, and with escapes as in old logs. Returns whether it is written in Base64. */
    private boolean check(byte[] value) {
        boolean isText = Arrays.equals(new String(value, UTF_8).getBytes(UTF_8), value);
        assertThat(LineFormat.isText(value, 0, value.length)).isEqualTo(isText);
        String escaped = escaped(value);
        int escapedBytes = escaped.getBytes(UTF_8).length;
        boolean gains = isText
                ? value.length > 64 && escapedBytes > 2 * value.length
                : base64(value).length() < escapedBytes;
        byte[] keyValue = SampleValues.keyValue("k", value);
        Entry written = encodeInSteps(List.of(new Change(Operation.SET, keyValue)));
        assertThat(line(written)).isEqualTo("SET k " + (gains ? base64(value) : escaped) + " 1\n");
        Entry old = SampleValues.escapedSet("k", value);
        assertThat(line(old)).isEqualTo("SET k " + escaped + " 1\n");
        for (Entry entry : List.of(written, old)) {
            assertThat(UnescapedLength.ofValue(entry)).isEqualTo(value.length);
            parseInSteps(entry);
            assertThat(parser.keyValue()).isEqualTo(keyValue);
        }
        return gains;
    }

    private Entry encodeInSteps(List<Change> changes) {
        LineEncoder encoder = new LineEncoder();
        LineEncoder.OpenLine line = encoder.beginLine(changes, 5, 6, 1);
        for (boolean isFinished = false; !isFinished; ) {
            isFinished = line.appendSome(1 << random.nextInt(14));
        }
        return encoder.finish().get(0);
    }

    private void parseInSteps(Entry entry) {
        int steps = 1;
        while (!parser.decodeSome(entry)) {
            steps++;
        }
        parser.parse(entry);
        assertThat(entry.length() / steps).isLessThan(LineParser.STEP_BYTES + 2 * Base64Blocks.CHARS);
    }

    private static Entry entry(byte[] line) {
        return TaggedLines.one(1, 1, 5, 6, line, 0, line.length);
    }

    private static String base64(byte[] value) {
        return "\\b" + Base64.getEncoder().encodeToString(value);
    }

    private static String escaped(byte[] value) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        CharBuffer chars = CharBuffer.allocate(value.length + 2);
        StringBuilder text = new StringBuilder(value.length == 0 ? "\\e" : "");
        for (ByteBuffer bytes = ByteBuffer.wrap(value); bytes.hasRemaining(); ) {
            boolean isMalformed =
                    decoder.reset().decode(bytes, chars.clear(), true).isError();
            text.append(
                    chars.position() == 0 ? "" : LineFormat.escape(chars.flip().toString()));
            text.append(isMalformed ? "\\x" + HexFormat.of().toHexDigits(bytes.get()) : "");
        }
        return text.toString();
    }
}
