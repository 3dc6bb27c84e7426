package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.common.Connection;
import io.tenure.cli.common.ExitCode;
import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the hints that {@code kv} prints for commands of etcdctl, redis-cli and the server, and for unusable files. */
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
    void theErrorForAWrongCommandSuggestsTheRightCommandInsideAndOutsideTheShell(String line, String advice) {
        assertThat(errorOf("", line.split(" ", -1))).contains(advice);
        assertThat(errorOf(line, "shell")).contains(advice);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            get --prefix app/,         kv scan PREFIX
            get -recurse app/,         kv scan PREFIX
            delete app/ --prefix,      kv delete-prefix PREFIX
            watch --prefix app/,       kv watch PREFIX
            --endpoints h:1 get a,     use --cluster
            get a --endpoints=h:1,     use --cluster
            --cacert ca.pem status,    use --ca FILE
            get a --password=secret,   use --token-file
            user list --password=x,    use --token-file
            user add b --user a:secret, use --token-file
            get a -w json,             use -o json
            lock k curl --cacert file, kv lock KEY -- COMMAND
            """)
    void theErrorForAnOptionOfAnotherToolNamesOurs(String line, String advice) {
        assertThat(errorOf("", line.split(" ", -1))).contains(advice).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            user add bob --password secret,           --token-out FILE
            user add bob --new-user-password=secret,  --token-out FILE
            user add bob --interactive=false,         --token-out FILE
            user add bob:secret,                      --token-out FILE
            user add bob --no-password,               use --no-token
            user token add bob --token=secret,        --token-out FILE
            user set bob --password secret,           kv user token add NAME
            user passwd bob,                          kv user token add NAME
            user grant-role bob role,                 kv user set NAME
            user delete bob,                          kv user remove NAME
            user get bob,                             kv user list
            """)
    void theErrorForAnotherUsersPasswordDoesNotNameTheCallersOwnLogin(String line, String advice) {
        assertThat(errorOf("", line.split(" ", -1))).contains(advice).doesNotContain("secret", "--token-file");
    }

    @Test
    void theErrorForAnUnusableFileGivesTheCauseAndAdvice(@TempDir Path directory) throws IOException {
        assertThat(errorOf("", "import", "")).contains("the file name is empty");
        assertThat(errorOf("\377", "set", "a", "--file", "-")).contains("--raw");
        assertThat(errorOf("\377\376a\0\n\0b\0\n\0", "shell")).hasLineCount(1).contains("UTF-16");
        Path file = Files.createFile(directory.resolve("file"));
        assertThat(errorOf("", "backup", file + "/backup")).contains("cannot create a file in " + file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get\ra\r", "# a comment\rget a\r"})
    void linesThatEndWithACarriageReturnAreNotJoined(String script) {
        assertThat(errorOf(script, "shell")).contains("carriage return");
    }

    private static String errorOf(String input, String... words) {
        StringWriter err = new StringWriter();
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1));
        try (FakeCluster cluster = new FakeCluster(1)) {
            int code = Kv.run(
                    Map.of(Connection.VARIABLE, cluster.addresses()),
                    in,
                    new CommandOutput(OutputStream.nullOutputStream()),
                    new PrintWriter(err, true),
                    words);
            assertThat(code).isEqualTo(ExitCode.REFUSED);
        }
        return err.toString();
    }
}
