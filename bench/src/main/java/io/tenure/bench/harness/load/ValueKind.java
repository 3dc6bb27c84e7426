package io.tenure.bench.harness.load;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * What the values of a load contain. The content affects Tenure's speed, because its log is text and must escape some
 * bytes.
 */
public enum ValueKind {
    /** ASCII letters and digits, none of which is escaped. */
    LETTERS,
    /** An array of nested objects, indented by two spaces. About a third of the bytes are spaces and line feeds. */
    JSON,
    /** Sentences in Cyrillic, Greek, Devanagari and Chinese characters, which take two or three bytes each. */
    NON_LATIN,
    /** Random bytes, like compressed or encrypted data. */
    BINARY;

    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

    /** A range of letters, and the longest run of them without a space. */
    private record Script(char first, int letters, int wordLengthMax) {}

    private static final Script LATIN = new Script('a', 26, 10);
    private static final List<Script> OTHER_SCRIPTS = List.of(
            new Script('а', 32, 10), new Script('α', 25, 10), new Script('क', 37, 7), new Script('一', 20_000, 16));

    /** Returns a value of exactly this many bytes. All kinds but {@link #BINARY} are well-formed UTF-8. */
    public byte[] generate(int bytes, RandomGenerator random) {
        return switch (this) {
            case LETTERS -> letters(bytes, random);
            case JSON -> json(bytes, random);
            case NON_LATIN -> sentences(bytes, random);
            case BINARY -> {
                byte[] value = new byte[bytes];
                random.nextBytes(value);
                yield value;
            }
        };
    }

    private static byte[] letters(int bytes, RandomGenerator random) {
        byte[] value = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            value[i] = (byte) ALPHABET.charAt(random.nextInt(ALPHABET.length()));
        }
        return value;
    }

    /**
     * Generates a JSON array, padded to the size with a final string. If the size is too small for valid JSON, the text
     * is truncated.
     */
    private static byte[] json(int bytes, RandomGenerator random) {
        String open = "  \"";
        String close = "\"\n]";
        StringBuilder text = new StringBuilder("[\n");
        int objectsEnd = bytes - open.length() - close.length();
        for (String next = object(random); text.length() + next.length() <= objectsEnd; next = object(random)) {
            text.append(next);
        }
        int left = Math.max(0, objectsEnd - text.length());
        text.append(open).append(words(LATIN, left, random), 0, left).append(close);
        return truncate(text, bytes);
    }

    private static String object(RandomGenerator random) {
        return "  {\n    \"id\": " + random.nextInt(1 << random.nextInt(4, 30))
                + ",\n    \"name\": \"" + words(LATIN, random.nextInt(1, 4), random)
                + "\",\n    \"enabled\": " + random.nextBoolean()
                + ",\n    \"endpoint\": {\n      \"url\": \"https://" + words(LATIN, 1, random) + ".example/?v="
                + random.nextInt(100)
                + "\",\n      \"timeoutMillis\": " + random.nextInt(30_000)
                + "\n    },\n    \"tags\": [\n      \"" + words(LATIN, 1, random)
                + "\",\n      \"" + words(LATIN, 1, random)
                + "\"\n    ]\n  },\n";
    }

    private static byte[] sentences(int bytes, RandomGenerator random) {
        StringBuilder text = new StringBuilder();
        while (text.length() <= bytes) {
            Script script = OTHER_SCRIPTS.get(random.nextInt(OTHER_SCRIPTS.size()));
            text.append(words(script, random.nextInt(4, 16), random)).append(random.nextInt(4) == 0 ? ".\n" : ". ");
        }
        return truncate(text, bytes);
    }

    private static String words(Script script, int count, RandomGenerator random) {
        StringBuilder text = new StringBuilder();
        for (int word = 0; word < count; word++) {
            text.append(word == 0 ? "" : " ");
            for (int left = random.nextInt(2, script.wordLengthMax() + 1); left > 0; left--) {
                text.append((char) (script.first() + random.nextInt(script.letters())));
            }
        }
        return text.toString();
    }

    /** Truncates the text to this many UTF-8 bytes. Periods replace a character that would be split. */
    private static byte[] truncate(StringBuilder text, int bytes) {
        byte[] all = text.toString().getBytes(StandardCharsets.UTF_8);
        int end = bytes;
        while (end < all.length && (all[end] & 0xc0) == 0x80) {
            end--;
        }
        Arrays.fill(all, end, bytes, (byte) '.');
        return Arrays.copyOf(all, bytes);
    }
}
