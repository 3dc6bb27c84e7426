package io.tenure.storage.entry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.raft.Entry;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;

/** Random values that range from plain text to noise, so that many are near the point where Base64 becomes shorter. */
public final class SampleValues {
    private static final List<String> ORDINARY =
            List.of(" ", "  ", "\\", "\\b", "s", "n", "\n", "\t", "\r", "=", "é", "°", "क", "日", "한", "😀");
    private static final List<String> UNUSUAL = List.of("\0", "\u007f", "\u00a0", "—", "。", "\u2028", "\ufeff");

    private SampleValues() {}

    public static byte[] next(Random random, int bytesMax) {
        int size = random.nextInt(random.nextBoolean() ? 20 : bytesMax);
        double noise = new double[] {0, 0, 0.02, 0.15, 1}[random.nextInt(5)];
        double letters = random.nextDouble();
        int unusualOneIn = 1 << random.nextInt(12);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (bytes.size() < size) {
            if (random.nextDouble() < noise) {
                bytes.write(random.nextInt(256));
            } else if (random.nextDouble() < letters) {
                bytes.write(random.nextInt('!', '~' + 1));
            } else {
                List<String> pieces = random.nextInt(unusualOneIn) == 0 ? UNUSUAL : ORDINARY;
                bytes.writeBytes(pieces.get(random.nextInt(pieces.size())).getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    public static byte[] keyValue(String key, byte[] value) {
        byte[] made = KeyValue.of(key, "v".repeat(value.length));
        System.arraycopy(value, 0, made, KeyValue.valueStart(made), value.length);
        return made;
    }

    /** The entry of term 1 that a transaction writes. */
    public static Entry set(String key, byte[] value) {
        LineEncoder encoder = new LineEncoder();
        encoder.append(
                List.of(new Change(Operation.SET, keyValue(key, value))), SessionTag.ofTransaction(5, true), 6, 1);
        return encoder.finish().get(0);
    }

    /** The same entry without Base64, as old logs have it. */
    public static Entry escapedSet(String key, byte[] value) {
        Entry entry = set(key, value);
        byte[] line = LogLineTarget.withoutBase64(entry.bytes());
        return TaggedLines.one(1, entry.keyHash(), entry.session(), entry.number(), line, 0, line.length);
    }
}
