package io.tenure.bench.harness.process;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed log line. It follows the documented grammar and does not use the node's parser, which is under test. Keys
 * and values keep their escapes.
 *
 * @param effects the changes of values, in order; a new expiry time does not count
 * @param isUpgrade whether the line is the upgrade to format 2
 * @param needsUpgrade whether the line is invalid before that upgrade
 */
public record LogLine(List<Effect> effects, boolean isUpgrade, boolean needsUpgrade) {
    private static final String UPGRADE = "FORMAT 2 ";
    private static final String BASE64 = "\\b";
    private static final Pattern ESCAPE = Pattern.compile("\\\\(x[0-9a-f]{2}|u[0-9a-f]{4}|[estnr\\\\])");

    /** The new value of a key, which is null if the key is deleted. */
    public record Effect(String key, String value) {
        /** The value as a client reads it, without escapes, or null if the key is deleted. */
        public String text() {
            return value == null ? null : new String(bytesOf(value), StandardCharsets.UTF_8);
        }
    }

    /** Returns nothing if the line is malformed. */
    public static Optional<LogLine> parse(String line) {
        String[] words = line.split(" ", -1);
        int termAt = words.length - 1;
        boolean isUpgrade = termAt == 2 && line.startsWith(UPGRADE);
        if (isUpgrade || (termAt == 1 && words[0].equals("NO-OP"))) {
            return Optional.of(new LogLine(List.of(), isUpgrade, false));
        }
        if ((termAt == 2 && line.matches("FORMAT [3-6] .*"))
                || line.startsWith("MEMBERS uid=")
                || words[0].equals("USER")) {
            return Optional.of(new LogLine(List.of(), false, true));
        }
        boolean isTransaction = words[0].equals("TXN");
        List<Effect> effects = new ArrayList<>();
        int at = isTransaction ? 1 : 0;
        do {
            int length = at < termAt ? wordsOfOperation(words, at) : 0;
            if (length == 0 || at + length > termAt) {
                return Optional.empty();
            }
            if (!words[at].equals("EXPIRE") && !words[at].equals("KEEP")) {
                effects.add(new Effect(words[at + 1], words[at].equals("SET") ? words[at + 2] : null));
            }
            at += length;
        } while (isTransaction && at < termAt);
        boolean isPlainSet = termAt == 3 && words[0].equals("SET") && !words[2].startsWith(BASE64);
        return at == termAt ? Optional.of(new LogLine(effects, false, !isPlainSet)) : Optional.empty();
    }

    private static int wordsOfOperation(String[] words, int at) {
        return switch (words[at]) {
            case "SET" -> 3 + wordsOfLifetime(at + 3 < words.length ? words[at + 3] : "");
            case "EXPIRE", "KEEP" -> 3;
            case "DEL" -> 2;
            default -> 0;
        };
    }

    private static int wordsOfLifetime(String afterValue) {
        return afterValue.equals("UNTIL") ? 2 : afterValue.equals("LEASE") ? 3 : 0;
    }

    /** Returns whether a whole log has the upgrade to format 2, so that its cluster began in format 1. */
    public static boolean hasUpgrade(List<String> log) {
        return log.stream().anyMatch(line -> line.startsWith(UPGRADE));
    }

    /** Returns an empty list if the line is malformed. */
    public static List<Effect> effectsOf(String line) {
        return parse(line).map(LogLine::effects).orElse(List.of());
    }

    /** Whether two words are the same value. A snapshot may have Base64 for a value that was logged with escapes. */
    static boolean isSameValue(String first, String second) {
        return first.equals(second)
                || (first.startsWith(BASE64) != second.startsWith(BASE64)
                        && Arrays.equals(bytesOf(first), bytesOf(second)));
    }

    private static byte[] bytesOf(String word) {
        if (word.startsWith(BASE64)) {
            return Base64.getDecoder().decode(word.substring(BASE64.length()));
        }
        return ESCAPE.matcher(oneCharPerByte(word))
                .replaceAll(escape -> Matcher.quoteReplacement(meaningOf(escape.group(1))))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String meaningOf(String escape) {
        return switch (escape.charAt(0)) {
            case 'x' -> Character.toString(Integer.parseInt(escape.substring(1), 16));
            case 'u' -> oneCharPerByte(Character.toString(Integer.parseInt(escape.substring(1), 16)));
            case 'e' -> "";
            default -> ("\\" + escape).translateEscapes();
        };
    }

    private static String oneCharPerByte(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
