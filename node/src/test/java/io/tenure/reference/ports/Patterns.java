package io.tenure.reference.ports;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expected responses as text. In them, {@code <1..9>} stands for an integer in that range, and {@code <text>} for the
 * rest of an error message or string.
 */
public final class Patterns {
    private static final Pattern PLACEHOLDER = Pattern.compile("<text>|<(\\d+)\\.\\.(\\d+)>");

    private Patterns() {}

    public static String letters(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    public static ByteString bytes(String letters) {
        return ByteString.copyFrom(letters, StandardCharsets.ISO_8859_1);
    }

    /** A key that is overdue and not deleted yet has a TTL of 0, and never a negative one. */
    public static String between(long least, long most) {
        return "<" + Math.max(0, least) + ".." + Math.max(0, most) + ">";
    }

    public static void require(String actual, String expected, String what) {
        if (!matches(actual, expected)) {
            throw new AssertionError("%.80s: %.2000s, not %s".formatted(what, actual, expected));
        }
    }

    public static boolean matches(String reply, String expected) {
        StringBuilder pattern = new StringBuilder();
        List<MatchResult> ranges = new ArrayList<>();
        int end = 0;
        for (MatchResult placeholder : PLACEHOLDER.matcher(expected).results().toList()) {
            pattern.append(Pattern.quote(expected.substring(end, placeholder.start())));
            if (placeholder.group(1) == null) {
                // Inside a reply, the text must not swallow the strings and arrays that follow it. Only a quoted
                // key at its end may have their delimiters, and then no space.
                String inner = "[^\"\\[\\]]+(?: key '[^' ]*')?";
                pattern.append(placeholder.end() == expected.length() ? ".+" : inner);
            } else {
                pattern.append("(\\d{1,18})");
                ranges.add(placeholder);
            }
            end = placeholder.end();
        }
        pattern.append(Pattern.quote(expected.substring(end)));
        Matcher actual = Pattern.compile(pattern.toString(), Pattern.DOTALL).matcher(reply);
        boolean matches = actual.matches();
        for (int i = 0; matches && i < ranges.size(); i++) {
            long number = Long.parseLong(actual.group(i + 1));
            matches = number >= Long.parseLong(ranges.get(i).group(1))
                    && number <= Long.parseLong(ranges.get(i).group(2));
        }
        return matches;
    }
}
