package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.BadSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.TenureVersion;
import io.tenure.server.NodeProcess;
import io.tenure.server.TenureNode;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the node's command line, mostly with stub nodes. */
final class MainTest {
    /** A label that is too long for DNS, so it fails to resolve without a query. */
    private static final String LABEL_TOO_LONG = "a123456789b123456789c123456789d123456789e123456789f123456789g1234";

    /** A command line that is refused, and the one line on standard error. */
    private record BadUsage(String args, String message) {}

    @TempDir
    Path folder;

    private Path conf;

    private record CommandResult(int code, String out, String err) {}

    @BeforeEach
    void writeSettings() throws IOException {
        conf = folder.resolve("good.yaml");
        Files.writeString(conf, BadSettings.GOOD);
    }

    @Test
    void certsListsItsFilesAndPrintsAnErrorAsOneLine() {
        String out = folder.resolve("certs").toString();
        StringWriter printed = new StringWriter();
        CommandLine line = Main.commandLine(TenureNode::start)
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed));
        assertThat(line.execute("certs", "--out", out, "--nodes", "db1")).isEqualTo(Main.REFUSED);
        assertThat(printed.toString())
                .startsWith("node.jar: --realm is missing")
                .hasLineCount(1);
        assertThat(line.execute(
                        "certs", "--out", out, "--realm", "prod", "--nodes", "db1", "--extra-names", "lb, 10.0.0.1"))
                .isZero();
        assertThat(printed.toString())
                .contains("created ca.pem and ca.key: CA of realm prod, valid until ")
                .contains("created db1.pem and db1.key: node at db1, lb, 10.0.0.1, valid until ");
    }

    @TestFactory
    Stream<DynamicTest> badCommandLinesAreRefused() {
        String missing = folder.resolve("no.yaml").toString();
        return Stream.of(
                        new BadUsage("", "--conf FILE is missing; see --help"),
                        new BadUsage("--check", "--conf FILE is missing; see --help"),
                        new BadUsage("--conf", "Missing required parameter for option '--conf' (FILE); see --help"),
                        new BadUsage("--conf ", "--conf FILE is missing; see --help"),
                        new BadUsage("--cnof x.yaml", "unknown option --cnof; see --help"),
                        new BadUsage("-x", "unknown option -x; see --help"),
                        new BadUsage("x.yaml", "unexpected argument x.yaml; see --help"),
                        new BadUsage("--conf GOOD extra", "unexpected argument extra; see --help"),
                        new BadUsage(
                                "--conf GOOD --conf GOOD",
                                "option '--conf' (FILE) should be specified only once; see --help"),
                        new BadUsage(
                                "--conf GOOD --check=maybe",
                                "Invalid value for option '--check': 'maybe' is not a boolean; see --help"),
                        new BadUsage("--conf NO", missing + ": no such file; allowed: a settings file"),
                        new BadUsage("--conf NO --check", missing + ": no such file; allowed: a settings file"),
                        new BadUsage("--conf FOLDER", folder + ": is a directory; allowed: a settings file"),
                        new BadUsage("verify", "name either a backup file or --data DIR; see --help"),
                        new BadUsage(
                                "verify --data", "Missing required parameter for option '--data' (DIR); see --help"),
                        new BadUsage("verify --dat x", "unknown option --dat; see --help"),
                        new BadUsage("verify --data NO x", "name either a backup file or --data DIR; see --help"),
                        new BadUsage("verify --data NO", missing + " does not exist"),
                        new BadUsage("--conf GOOD verify", "name either a backup file or --data DIR; see --help"),
                        new BadUsage("start", "unexpected argument start; see --help"))
                .map(bad -> DynamicTest.dynamicTest("node.jar " + bad.args, () -> {
                    CommandResult result = run(this::neverStarted, args(bad.args));
                    assertThat(result.err).isEqualTo("node.jar: " + bad.message + "\n");
                    assertThat(result.out).isEmpty();
                    assertThat(result.code).isEqualTo(1);
                }));
    }

    @Test
    void checkPrintsTheEffectiveSettingsAndStartsNoNode() {
        CommandResult result = run(this::neverStarted, "--check", "--conf", conf.toString());

        assertThat(result.code).isZero();
        assertThat(result.err).isEmpty();
        assertThat(result.out.lines())
                .startsWith(conf + " is valid", "node 0 of cluster test, members:")
                .anyMatch(line -> line.startsWith("profile auto: the timing of lan or geo"));
    }

    @Test
    void checkRefusesInvalidSettings() throws IOException {
        Files.writeString(conf, BadSettings.GOOD + "leaseMillis: 20000\n");
        CommandResult result = run(this::neverStarted, "--check", "--conf", conf.toString());

        assertThat(result)
                .isEqualTo(new CommandResult(
                        1,
                        "",
                        "node.jar: " + conf
                                + ":7: leaseMillis: 20000 is not allowed: too large; allowed: 20..10000\n"));
    }

    @Test
    void helpAndVersionAreGiven() {
        CommandResult help = run(this::neverStarted, "--help");
        CommandResult version = run(this::neverStarted, "--version");
        CommandResult verifyHelp = run(this::neverStarted, "verify", "--help");

        assertThat(help.code).isZero();
        assertThat(help.out).contains("--conf=FILE", "--check", "--version", "verify");
        assertThat(version.code).isZero();
        assertThat(version.out).isEqualTo("tenure " + TenureVersion.current() + "\n");
        assertThat(verifyHelp.code).isZero();
        assertThat(verifyHelp.out).contains("--data=DIR", "running").doesNotContain("stopped");
    }

    @Test
    void nodeRunsUntilItIsStopped() {
        AtomicInteger waits = new AtomicInteger();
        CommandResult result = run(
                settings -> node(() -> {
                    waits.incrementAndGet();
                    return null;
                }),
                "--conf",
                conf.toString());

        assertThat(result).isEqualTo(new CommandResult(0, "", ""));
        assertThat(waits).hasValue(1);
    }

    @Test
    void aStartupFailureIsPrintedAsOneLine() {
        CommandResult port = run(
                settings -> {
                    throw settings.notBound(settings.peerBind(), "the address is in use");
                },
                "--conf",
                conf.toString());
        CommandResult data = run(
                settings -> {
                    throw new StorageException("assignment/logs_node_0 is in use by process 1");
                },
                "--conf",
                conf.toString());

        assertThat(port)
                .isEqualTo(new CommandResult(
                        1,
                        "",
                        "node.jar: " + conf + ":4: members[0].peer: 127.0.0.1:7100 is not allowed: "
                                + "the address is in use; allowed: an address of this machine and a free port\n"));
        assertThat(data)
                .isEqualTo(new CommandResult(1, "", "node.jar: assignment/logs_node_0 is in use by process 1\n"));
    }

    /** At boot, an address may appear after the node has started. The exit code tells the service manager to retry. */
    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", LABEL_TOO_LONG + ".example"})
    void anUnavailableBindAddressExitsWithCode75(String address) throws IOException {
        Files.writeString(
                conf, BadSettings.GOOD + "bindAddress: " + address + "\nsecurity: none\ndataDir: " + folder + "\n");
        CommandResult result = run(TenureNode::start, "--conf", conf.toString());
        assertThat(result.err)
                .contains("bindAddress: " + address)
                .endsWith("; allowed: an address of this machine and a free port\n");
        assertThat(result.code).isEqualTo(75);
    }

    @Test
    void aFailureWhileRunningExitsWithCode2() {
        CommandResult result = run(
                settings -> node(() -> {
                    return new JournalFailure("logs.txt: no space left", new IOException("no space left"));
                }),
                "--conf",
                conf.toString());

        assertThat(result).isEqualTo(new CommandResult(2, "", "node.jar: logs.txt: no space left\n"));
    }

    @Test
    void verifyDistinguishesIntactFromCorruptData() throws IOException {
        String data = folder.resolve("logs_node_0").toString();
        Journal.open(
                        new FileDisk(),
                        data,
                        new DirectoryIdentity("test", 0),
                        JournalLimits.DEFAULT,
                        new Random(1),
                        (index, entry, committed, tagLost) -> {})
                .close();
        List<Path> before = files(data);

        CommandResult good = run(this::neverStarted, "verify", "--data", data);
        assertThat(good.code).isZero();
        assertThat(good.err).isEmpty();
        assertThat(good.out)
                .isEqualTo(
                        data + ": entries 0, terms 0, bytes 0, last synced index 0\nlast entry: none\nnote: node 0 of"
                                + " cluster 'test', boot 1, term -1, committed 0\ngood\n");
        assertThat(files(data)).isEqualTo(before);

        CommandResult parent = run(this::neverStarted, "verify", "--data", folder.toString());
        assertThat(parent.code).isEqualTo(1);
        assertThat(parent.err).contains("is not a node's data directory, but contains one. Use " + data);

        for (String name : List.of("metadata.txt", "metadata.copy.txt")) {
            Files.deleteIfExists(Path.of(data, name));
        }
        CommandResult damaged = run(this::neverStarted, "verify", "--data", data);
        assertThat(damaged.code).isEqualTo(1);
        assertThat(damaged.out).contains("corrupt: ").endsWith("damaged\n");
    }

    private static List<Path> files(String data) throws IOException {
        try (Stream<Path> paths = Files.list(Path.of(data))) {
            return paths.sorted().toList();
        }
    }

    private NodeProcess neverStarted(Settings settings) {
        throw new AssertionError("no node may be started");
    }

    private static NodeProcess node(Supplier<Throwable> run) {
        return new NodeProcess() {
            @Override
            public Throwable awaitStop() {
                return run.get();
            }

            @Override
            public void transferLeadership() {
                throw new AssertionError("nothing was started");
            }

            @Override
            public void close() {
                // nothing was started
            }
        };
    }

    private String[] args(String text) {
        if (text.isEmpty()) {
            return new String[0];
        }
        String[] args = text.split(" ", -1);
        for (int i = 0; i < args.length; i++) {
            args[i] = switch (args[i]) {
                case "GOOD" -> conf.toString();
                case "NO" -> folder.resolve("no.yaml").toString();
                case "FOLDER" -> folder.toString();
                default -> args[i];
            };
        }
        return args;
    }

    private static CommandResult run(NodeProcess.Starter starter, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine(starter);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        int code = line.execute(args);
        return new CommandResult(code, out.toString(), err.toString());
    }
}
