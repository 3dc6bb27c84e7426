package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests {@code node.jar rejoin} while no other member is running. */
final class RejoinCommandTest {
    @TempDir
    Path folder;

    private Path conf;
    private Path data;
    private String out;
    private String err;

    @BeforeEach
    void writeSettings() throws IOException {
        conf = folder.resolve("node0.yaml");
        data = folder.resolve("data/logs_node_0");
        List<Integer> ports = FreePorts.find(2);
        Files.writeString(conf, """
            nodeId: 0
            clusterId: test
            members:
              - {id: 0, peer: 'localhost:7100', client: 'localhost:7200'}
              - {id: 1, peer: 'localhost:7101', client: 'localhost:%d'}
              - {id: 2, peer: 'localhost:7102', client: 'localhost:%d'}
            dataDir: 'DATA'
            """.formatted(ports.get(0), ports.get(1))
                .replace("DATA", folder.resolve("data").toString()));
    }

    @Test
    void rejoinKeepsTheOldDirectoryAndMarksTheNewOneAsRejoining() throws IOException {
        open().close();
        assertThat(rejoin()).isZero();
        assertThat(err).isEmpty();
        assertThat(out)
                .contains(
                        "Node 0 of cluster test will rejoin with an empty data directory: " + data + "\n",
                        "The previous data directory is kept as " + data + ".old-1\n",
                        "Warning: node 1 does not respond at localhost:",
                        "no member could confirm",
                        "10 s have passed",
                        "\"has rejoined\"");
        assertThat(folder.resolve("data/logs_node_0.old-1/metadata.txt")).exists();
        assertThat(data.resolve("metadata.txt")).content().contains("\nrejoining true\n");
        assertThat(data.resolve("logs.txt")).isEmptyFile();
    }

    @Test
    void rejoinCreatesAMissingDirectory() {
        assertThat(rejoin()).isZero();
        assertThat(out).contains("There was no previous data directory.\n");
        assertThat(data.resolve("metadata.txt")).content().contains("\nrejoining true\n");
    }

    @Test
    void rejoinIsRefusedWhileTheNodeRuns() {
        try (Journal running = open()) {
            assertThat(rejoin()).isEqualTo(1);
            assertThat(err).contains("is in use by process").endsWith("\n");
            assertThat(out).isEmpty();
            assertThat(running.lastIndex()).isZero();
        }
        assertThat(folder.resolve("data/logs_node_0.old-1")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"12", "2"})
    void rejoinIsRefusedUnlessTheOtherMembersAreAMajority(String missing) throws IOException {
        Files.writeString(conf, Files.readString(conf).replaceAll(".*id: [" + missing + "],.*\n", ""));
        assertThat(rejoin()).isEqualTo(1);
        assertThat(err)
                .contains("a rejoin needs the other members to be a majority")
                .hasLineCount(1);
        assertThat(data).doesNotExist();
    }

    @Test
    void rejoinRequiresASettingsFile() {
        assertThat(run("rejoin")).isEqualTo(1);
        assertThat(err).isEqualTo("node.jar: Missing required option: '--conf=FILE'; see --help\n");
        assertThat(run("rejoin", "--conf", "")).isEqualTo(1);
        assertThat(err).isEqualTo("node.jar: --conf FILE is missing; see --help\n");
    }

    private Journal open() {
        return Journal.open(
                new FileDisk(),
                data.toString(),
                new DirectoryIdentity("test", 0),
                JournalLimits.DEFAULT,
                new Random(1),
                (index, entry, committed, tagLost) -> {});
    }

    private int rejoin() {
        return run("rejoin", "--conf", conf.toString());
    }

    private int run(String... args) {
        StringWriter outs = new StringWriter();
        StringWriter errs = new StringWriter();
        CommandLine line = Main.commandLine(settings -> {
            throw new AssertionError("no node may be started");
        });
        line.setOut(new PrintWriter(outs));
        line.setErr(new PrintWriter(errs));
        int code = line.execute(args);
        out = outs.toString();
        err = errs.toString();
        return code;
    }
}
