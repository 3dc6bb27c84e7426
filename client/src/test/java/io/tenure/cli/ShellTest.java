package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.tenure.cli.shell.History;
import io.tenure.cli.shell.Shell;
import io.tenure.client.FakeCluster;
import io.tenure.client.TenureClient;
import io.tenure.command.CommandOutput;
import io.tenure.testing.AsciiClassPath;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kv shell} with scripts and on a terminal. */
@Timeout(120)
class ShellTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final Printed out = new Printed();
    private final StringWriter err = new StringWriter();

    @AfterEach
    void close() {
        cluster.close();
    }

    private int run(byte[] script, String... options) {
        String[] args = {"--cluster", cluster.addresses(), "--timeout=1h", "shell"};
        String[] all = Stream.of(args, options).flatMap(Arrays::stream).toArray(String[]::new);
        return Kv.run(new ByteArrayInputStream(script), new CommandOutput(out), new PrintWriter(err, true), all);
    }

    private List<String> printed() {
        return out.toString().lines().toList();
    }

    @Test
    void aValueWithLineBreaksStaysOneLine() {
        try (TenureClient client = TenureClient.connect(cluster.options())) {
            client.set("a", "1\n2");
        }
        assertThat(run("get a\nexit 0\nget a\n".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(1);
        assertThat(printed()).containsExactly("1\\n2");
        assertThat(err.toString()).contains("printed with escapes", "exit takes no arguments");
    }

    @Test
    void aLineThatIsTooLongEndsTheScript() {
        byte[] script = Arrays.copyOf("set a 1\n".getBytes(StandardCharsets.UTF_8), Shell.LINE_BYTES_MAX + 100);
        assertThat(run(script)).isEqualTo(1);
        assertThat(printed()).containsExactly("OK");
        assertThat(err).hasToString("kv: cannot read the input: line 2 is longer than 16916480 bytes\n");
    }

    @Test
    void aHistoryFileThatIsHugeOrNotARegularFileIsNotRead(@TempDir Path home) throws IOException {
        Path file = Files.write(home.resolve(".kv_history"), new byte[History.BYTES_MAX + 1]);
        assertThatThrownBy(() -> History.in(home.toString())).hasMessageContaining("is larger than");
        Files.delete(file);
        Files.createDirectory(file);
        assertThatThrownBy(() -> History.in(home.toString())).hasMessageContaining("is not a regular file");
    }

    @Test
    void aScriptContinuesAfterInvalidLines() {
        String script = """
                set name3 "Aujla Singh"
                get name3
                # a remark, "with a quote

                set empty ""
                put a
                get "unclosed
                -h
                get
                set a --file -
                get empty
                """;
        assertThat(run(script.getBytes(StandardCharsets.UTF_8), "-o", "json")).isEqualTo(1);
        assertThat(printed())
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"index\":1"),
                        line -> assertThat(line).contains("\"value\":\"Aujla Singh\""),
                        line -> assertThat(line).contains("\"index\":2"),
                        line -> assertThat(line).contains("\"value\":\"\""));
        assertThat(err.toString().lines().toList())
                .containsExactly(
                        "kv: unknown command 'put'; use 'kv set KEY VALUE'",
                        "kv: a closing \" is missing",
                        "kv: unknown command '-h'; try help",
                        "kv: Missing required parameter: 'KEY'",
                        "Try 'kv get --help'.",
                        "kv: the shell reads commands from standard input, so --file needs a file name");
    }

    @Test
    void aScriptThatIsCutShortByAClosedPipeDoesNotReportSuccess() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (CommandOutput closed = new CommandOutput(Channels.newOutputStream(pipe.sink()))) {
            InputStream script = new ByteArrayInputStream("set a 1\nset b 2\n".getBytes(StandardCharsets.UTF_8));
            assertThat(Kv.run(
                            script,
                            closed,
                            new PrintWriter(err, true),
                            "--cluster",
                            cluster.addresses(),
                            "--timeout=60s",
                            "shell"))
                    .isEqualTo(2);
        }
        assertThat(cluster.log).containsExactly("a=1");
        assertThat(err).hasToString("kv: the output was closed, so the remaining commands were not run\n");
    }

    @Test
    void theFirstLineThatFailedGivesTheExitCode() {
        cluster.leader = 0;
        assertThat(run("get a\nquit\nput a\n".getBytes(StandardCharsets.UTF_8))).isZero();
        assertThat(run("get a\nput a\nget a\n".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(1);
        cluster.leader = -1;
        assertThat(run("get a --timeout 100ms\nput a\n".getBytes(StandardCharsets.UTF_8)))
                .as("the line's timeout overrides the shell's")
                .isEqualTo(2);
    }

    @Test
    void scriptsMayHaveABomAndCrlfButMustBeUtf8() throws IOException {
        ByteArrayOutputStream script = new ByteArrayOutputStream();
        script.write("\ufeffset \u00e9 @sam\r\nget \u00e9\r\nset \u00e9 ".getBytes(StandardCharsets.UTF_8));
        script.write(0xe9);
        script.write("\r\nget \u00e9".getBytes(StandardCharsets.UTF_8));
        assertThat(run(script.toByteArray())).isEqualTo(1);
        assertThat(printed()).containsExactly("OK", "@sam", "@sam");
        assertThat(err).hasToString("kv: line 3 is not UTF-8 from byte 8 on\n");
    }

    /** The {@code script} command provides the terminal. The locale supports only ASCII. */
    @Test
    void inputTypedBeforeThePromptIsNotLost(@TempDir Path home) throws Exception {
        Path terminal = Path.of("/usr/bin/script");
        assumeThat(terminal).exists();
        String shell = "stty rows 50 cols 200; \"$java\" -XX:TieredStopAtLevel=1 -Duser.home=\"$home\" "
                + Kv.class.getName() + " --cluster " + cluster.addresses() + " --timeout 60s shell";
        ProcessBuilder builder = OS.LINUX.isCurrentOs()
                ? new ProcessBuilder(terminal.toString(), "-qec", shell, "/dev/null")
                : new ProcessBuilder(terminal.toString(), "-q", "/dev/null", "/bin/sh", "-c", shell);
        Map<String, String> environment = builder.environment();
        environment.putAll(Map.of("SHELL", "/bin/sh", "TERM", "xterm", "LC_ALL", "C", "home", home.toString()));
        environment.put(
                "java", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put("CLASSPATH", AsciiClassPath.get());
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream()
                .write("set early \u00e9\n hidden\nget early\nexit\n".getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(1);
        assertThat(output).containsPattern("> .*get early\\V*\\v+\\V*\u00e9\\v");
        Path history = home.resolve(".kv_history");
        assertThat(history).content().contains("set early \u00e9", "get early").doesNotContain("hidden");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
    }
}
