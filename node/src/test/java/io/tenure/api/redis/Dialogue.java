package io.tenure.api.redis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs scripts with a line for each command: the command, {@code " | "}, and its whole reply. In a reply,
 * {@code <1..9>} stands for an integer in that range, and {@code <text>} for the rest of an error message or string.
 */
final class Dialogue {
    private static final Pattern PLACEHOLDER = Pattern.compile("<text>|<(\\d+)\\.\\.(\\d+)>");

    private Dialogue() {}

    static List<String> column(String script, int place) {
        return script.lines().map(line -> line.split(" \\| ", -1)[place]).toList();
    }

    /** Sends each command after the reply to the previous one. */
    static void assertReplies(RespClient client, String script) throws IOException {
        for (String line : script.lines().toList()) {
            assertPipelinedReplies(client, line);
        }
    }

    /** Sends all commands as one pipeline. */
    static void assertPipelinedReplies(RespClient client, String script) throws IOException {
        List<String> commands = column(script, 0);
        List<String> replies = column(script, 1);
        client.send(String.join("\r\n", commands) + "\r\n");
        for (int i = 0; i < commands.size(); i++) {
            expect(client.read(), replies.get(i), commands.get(i));
        }
    }

    static void expect(String reply, String expected, String what) {
        if (!matches(reply, expected)) {
            throw new AssertionError("%.80s: %.2000s, not %s".formatted(what, reply, expected));
        }
    }

    private static boolean matches(String reply, String expected) {
        StringBuilder pattern = new StringBuilder();
        List<MatchResult> ranges = new ArrayList<>();
        int end = 0;
        for (MatchResult placeholder : PLACEHOLDER.matcher(expected).results().toList()) {
            pattern.append(Pattern.quote(expected.substring(end, placeholder.start())));
            if (placeholder.group(1) == null) {
                // Inside a reply, the text must not swallow the strings and arrays that follow it.
                pattern.append(placeholder.end() == expected.length() ? ".+" : "[^\"\\[\\]]+");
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
