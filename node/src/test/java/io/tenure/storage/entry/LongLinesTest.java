package io.tenure.storage.entry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.LeaseKeys;
import io.tenure.raft.Entry;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encoding and parsing in steps give the same result as doing it at once, wherever a step ends. */
final class LongLinesTest {
    private static final List<String> PIECES = List.of(
            "a", "plain", " ", "\\", "\\\\", "x", "u", "e", "\0", "\n", "\u007f", "\u0085", "\u00a0", "é", "\u2028",
            "\ufeff", "日", "😀");

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void incrementalEncodingProducesTheSameLine(int seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            List<Change> changes = changes(random, 200);
            LineEncoder encoder = new LineEncoder();
            LineEncoder.OpenLine line = encoder.beginLine(changes, 5, 6, 7);
            boolean isFinished = false;
            while (!isFinished) {
                isFinished = line.appendSome(1 + random.nextInt(9));
            }
            assertThat(encoder.finish().get(0).bytes())
                    .isEqualTo(encode(changes).bytes());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void incrementalParsingReturnsTheEncodedChanges(int seed) {
        Random random = new Random(seed);
        LineParser parser = new LineParser();
        for (int i = 0; i < 20; i++) {
            List<Change> changes = changes(random, 100_000);
            Entry entry = encode(changes);
            decodeInSteps(parser, entry);
            parser.parse(entry);
            for (Change change : changes) {
                assertThat(parser.change()).isEqualTo(change.operation());
                assertThat(Arrays.equals(parser.keyValue(), change.keyValue())).isTrue();
                assertThat(parser.changedKeyHash()).isEqualTo(KeyValue.keyHash(change.keyValue()));
                parser.nextChange();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 1000, 10_000})
    void theMemoryEstimateOfATransactionCountsItsChangesEvenIfKeysLookLikeKeywords(int count) {
        String[] kinds = {" SET SET DEL", " DEL EXPIRE", " EXPIRE DEL 5", " SET key " + "v".repeat(100) + " UNTIL 5"};
        String changes =
                IntStream.range(0, count).mapToObj(i -> kinds[i % kinds.length]).collect(Collectors.joining());
        byte[] line = ("TXN" + changes + " 1\n").getBytes(StandardCharsets.UTF_8);
        Entry entry = TaggedLines.one(1, Entry.MANY_KEYS, 1, 1, line, 0, line.length);

        assertThat(entry.memoryBytes()).isEqualTo(128 + line.length + 40L * count);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void incrementalParsingRejectsTheSameCorruptLines(int seed) {
        Random random = new Random(seed);
        byte[] wrong = " \\xue0c8\n\0".getBytes(UTF_8);
        int refused = 0;
        for (int i = 0; i < 100; i++) {
            Entry entry = encode(changes(random, 40_000));
            int near = new int[] {0, LineParser.STEP_BYTES - 8, entry.length() - 16}[random.nextInt(3)];
            entry.bytes()[Math.floorMod(near + random.nextInt(16), entry.length())] =
                    wrong[random.nextInt(wrong.length)];
            LineParser inSteps = new LineParser();
            decodeInSteps(inSteps, entry);
            String expected = outcome(new LineParser(), entry);
            assertThat(outcome(inSteps, entry)).isEqualTo(expected);
            refused += expected.startsWith("parsed") ? 0 : 1;
        }
        assertThat(refused).isBetween(30, 99);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theLengthOfAValueIsFoundWithoutUnescapingIt(int seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 3000; i++) {
            Change set = change(random, Operation.SET, 60);
            assertThat(UnescapedLength.ofValue(encode(List.of(set))))
                    .as(() -> HexFormat.of().formatHex(set.keyValue()))
                    .isEqualTo(KeyValue.valueLength(set.keyValue()));
        }
    }

    @Test
    void theLongestLeaseAndTermDoNotCountAsAPartOfTheValue() {
        byte[] attached = KeyValue.attach(KeyValue.of("key", "a b".repeat(40)), -1);
        Change set = new Change(Operation.SET, KeyValue.stamp(attached, 0, KeptTtl.stored(LeaseKeys.TTL_MILLIS_MAX)));
        LineEncoder encoder = new LineEncoder();
        encoder.append(List.of(set), 5, 6, Long.MAX_VALUE);

        assertThat(UnescapedLength.ofValue(encoder.finish().get(0))).isEqualTo(120);
    }

    private static void decodeInSteps(LineParser parser, Entry entry) {
        int steps = 1;
        while (!parser.decodeSome(entry)) {
            assertThat(++steps).isLessThanOrEqualTo(entry.length() / LineParser.STEP_BYTES + 1);
        }
    }

    private static String outcome(LineParser parser, Entry entry) {
        try {
            parser.parse(entry);
        } catch (MalformedLineException e) {
            return e.getMessage();
        }
        StringBuilder parsed = new StringBuilder("parsed " + parser.operation() + " " + parser.term());
        do {
            parsed.append(' ').append(parser.change()).append(Arrays.hashCode(parser.keyValue()));
        } while (parser.nextChange());
        return parsed.toString();
    }

    private static Entry encode(List<Change> changes) {
        LineEncoder encoder = new LineEncoder();
        encoder.append(changes, 5, 6, 7);
        return encoder.finish().get(0);
    }

    private static List<Change> changes(Random random, int valueBytesMax) {
        List<Change> changes = new ArrayList<>(List.of(change(random, Operation.SET, valueBytesMax)));
        for (int more = random.nextInt(4); more > 0; more--) {
            Operation operation =
                    List.of(Operation.SET, Operation.DEL, Operation.EXPIRE).get(random.nextInt(3));
            changes.add(
                    random.nextInt(changes.size() + 1),
                    change(random, operation, random.nextBoolean() ? 1 : valueBytesMax));
        }
        return changes;
    }

    private static Change change(Random random, Operation operation, int valueBytesMax) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        fill(bytes, random.nextInt(5), random);
        int keyLength = bytes.size();
        fill(bytes, keyLength + (operation.hasValue() ? random.nextInt(valueBytesMax) : 0), random);
        byte[] keyValue = KeyValue.copyOf(bytes.toByteArray(), 0, keyLength, bytes.size() - keyLength);
        return new Change(operation, KeyValue.stamp(keyValue, 0, operation == Operation.DEL ? 0 : random.nextInt(3)));
    }

    private static void fill(ByteArrayOutputStream bytes, int size, Random random) {
        boolean isText = random.nextBoolean();
        while (bytes.size() < size) {
            if (isText || random.nextBoolean()) {
                bytes.writeBytes(PIECES.get(random.nextInt(PIECES.size())).getBytes(UTF_8));
            } else {
                bytes.write(random.nextInt(256));
            }
        }
    }
}
