package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code kv} says to the commands of etcdctl, redis-cli and the node. */
final class CommandHintsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            put a 1,           kv set
            put a get,         kv set
            help put,          kv set
            SET a 1,           kv set
            snapshot save f,   kv backup
            snapshot status f, tenure verify
            endpoint health,   kv health
            incr a,            kv add
            rejoin,            tenure rejoin
            """)
    void theRightCommandIsNamedInsideAndOutsideTheShell(String line, String advice) {
        assertThat(errorOf("", line.split(" ", -1))).contains(advice);
        assertThat(errorOf(line, "shell")).contains(advice);
    }

    private static String errorOf(String input, String... words) {
        StringWriter err = new StringWriter();
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        try (FakeCluster cluster = new FakeCluster(1)) {
            int code = Kv.run(
                    Map.of(Connection.VARIABLE, cluster.addresses()),
                    in,
                    new CommandOutput(OutputStream.nullOutputStream()),
                    new PrintWriter(err, true),
                    words);
            assertThat(code).isEqualTo(Kv.REFUSED);
        }
        return err.toString();
    }
}
