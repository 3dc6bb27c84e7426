package io.tenure.api.redis;

import io.tenure.reference.ports.Patterns;
import java.io.IOException;
import java.util.List;

/** Runs scripts with a line for each command: the command, {@code " | "}, and its reply as in {@link Patterns}. */
final class Dialogue {
    private Dialogue() {}

    private static List<String> column(String script, int place) {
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
        Patterns.require(reply, expected, what);
    }
}
