package io.tenure.api.redis;

import java.io.IOException;
import java.util.List;

/** Plays scripts with a line for each command: the command, {@code " | "}, and the beginning of its answer. */
final class Dialogue {
    private Dialogue() {}

    static List<String> column(String script, int place) {
        return script.lines().map(line -> line.split(" \\| ", -1)[place]).toList();
    }

    /** Each command when the one before is answered. */
    static void play(RespClient client, String script) throws IOException {
        for (String line : script.lines().toList()) {
            playAtOnce(client, line);
        }
    }

    /** As one pipeline. */
    static void playAtOnce(RespClient client, String script) throws IOException {
        List<String> commands = column(script, 0);
        List<String> answers = column(script, 1);
        client.send(String.join("\r\n", commands) + "\r\n");
        for (int i = 0; i < commands.size(); i++) {
            expect(client.read(), answers.get(i), commands.get(i));
        }
    }

    static void expect(String told, String beginning, String what) {
        if (!told.startsWith(beginning)) {
            throw new AssertionError("%.80s: %.200s, not %s".formatted(what, told, beginning));
        }
    }
}
