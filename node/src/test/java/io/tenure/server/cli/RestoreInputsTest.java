package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.SecuredPorts;
import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.replica.backup.EtcdSnapshotTarget;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups and settings that come through pipes, and backups that do not match the settings. */
@Tag("full")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RestoreInputsTest {
    @TempDir
    Path directory;

    private String printed;
    private int pipes;

    @Test
    void aBackupIsTakenVerifiedAndRestoredThroughPipes() throws Exception {
        byte[] backup;
        try (ClusterWithPorts old = new ClusterWithPorts(directory.resolve("old"), 1, "")) {
            old.client().set("large", "x".repeat(600_000));
            old.client().set("small", "1");
            Path pipe = newPipe();
            FutureTask<byte[]> reader = new FutureTask<>(() -> Files.readAllBytes(pipe));
            inBackground(reader);
            KvRun named = KvRun.of(old.client(), "backup", pipe.toString());
            assertThat(named.exitCode()).as(named.err()).isZero();
            assertThat(tenure("verify", pipeOf(reader.get()))).as(printed).isZero();

            KvRun streamed = KvRun.of(old.client(), "backup", "-");
            assertThat(streamed.err()).contains("2 keys", "standard output");
            backup = streamed.out().getBytes(StandardCharsets.UTF_8);
        }
        for (int length : List.of(0, 20, 300_000, backup.length - 1, backup.length + 1)) {
            assertThat(tenure("verify", pipeOf(Arrays.copyOf(backup, length)))).isEqualTo(Main.REFUSED);
            assertThat(printed).endsWith("\ndamaged\n");
        }
        assertThat(tenure(
                        "to-etcd", pipeOf(backup), directory.resolve("etcd.db").toString()))
                .as(printed)
                .isZero();
        assertThat(printed).contains("Saved 2 keys");
        Path settings = settings("");
        assertThat(tenure("restore", "--conf", pipeOf(Files.readAllBytes(settings)), pipeOf(backup)))
                .as(printed)
                .isZero();
        try (TenureNode node = TenureNode.start(Settings.load(settings));
                TenureClient client = TenureClient.connect(
                        ClientOptions.of("127.0.0.1:" + node.clientPort()).withTimeout(Await.TIMEOUT))) {
            assertThat(client.get("large").orElseThrow()).hasSize(600_000);
            assertThat(client.get("small")).contains("1");
        }
    }

    @Test
    void rejoinReadsPipedSettingsOnce() throws Exception {
        assertThat(tenure("rejoin", "--conf", pipeOf(Files.readAllBytes(settings("")))))
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("a rejoin needs the other members");
    }

    @Test
    void usersAreServedWithoutSecurityOnlyIfTheSettingsSaySo() throws Exception {
        String backup = directory.resolve("backup").toString();
        try (SecuredPorts old = new SecuredPorts(Files.createDirectory(directory.resolve("old")), 1, "")) {
            old.addUser("alice", "app/");
            TlsFiles root = old.cluster().root();
            KvRun run = KvRun.of(
                    old.root(),
                    "backup",
                    backup,
                    "--ca=" + root.ca(),
                    "--cert=" + root.certificate(),
                    "--key=" + root.key());
            assertThat(run.exitCode()).as(run.err()).isZero();
        }
        assertThat(TenureRun.succeed(
                        "to-etcd", backup, directory.resolve("etcd.db").toString()))
                .contains("the users alice", "etcdctl auth enable");
        assertThat(tenure("restore", "--conf", settings("").toString(), backup))
                .as(printed)
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("has users", "tenure certs", "security: none");
        assertThat(directory.resolve("new/logs_node_0/snapshot.txt")).doesNotExist();

        Path settings = settings("security: none");
        assertThat(tenure("restore", "--conf", settings.toString(), backup))
                .as(printed)
                .isZero();
        assertThat(printed)
                .contains("Warning: ", "rights are not enforced", "alice")
                .doesNotContain("back as they were");
        for (int start = 0; start < 2; start++) {
            try (LoggedLines log = new LoggedLines()) {
                TenureNode.start(Settings.load(settings)).close();
                assertThat(log.lines())
                        .filteredOn(line -> line.contains("rights are not enforced"))
                        .singleElement()
                        .asString()
                        .startsWith("WARN");
            }
        }
        Settings lacking = Settings.load(settings(""));
        assertThatThrownBy(() -> TenureNode.start(lacking).close())
                .hasMessageContainingAll("has users", "security: none");
    }

    @Test
    void aSnapshotOfEtcdThatIsDamagedOrWouldBeOpenIsRefusedAndLeavesNothing() throws IOException {
        byte[] snapshot = EtcdSnapshotTarget.sample();
        Path whole = Files.write(directory.resolve("whole.db"), snapshot);
        Path cut = Files.write(directory.resolve("cut.db"), Arrays.copyOf(snapshot, 10_000));
        Path settings = settings("");

        assertThat(tenure("restore", "--conf", settings.toString(), cut.toString()))
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("is damaged or incomplete");
        assertThat(tenure("restore", "--conf", settings.toString(), whole.toString()))
                .isNotZero();
        assertThat(printed).contains("security is missing, and the cluster has users");
        assertThat(Path.of(Settings.load(settings).nodeFolder())).doesNotExist();

        String open = settings("security: none").toString();
        assertThat(tenure("restore", "--conf", open, whole.toString())).isEqualTo(Main.REFUSED);
        assertThat(printed).contains("etcd had authentication on", "--without-users");
        assertThat(tenure("restore", "--without-users", "--conf", open, whole.toString()))
                .isZero();
        assertThat(printed).contains("with 4 keys").doesNotContain("etcdUser");
    }

    @Test
    void aFileOfEtcdWithoutAChecksumNeedsAFlag() throws IOException {
        byte[] snapshot = EtcdSnapshotTarget.sample();
        String database = Files.write(directory.resolve("db"), Arrays.copyOf(snapshot, snapshot.length - 32))
                .toString();
        String settings = settings("").toString();

        assertThat(tenure("restore", "--without-users", "--conf", settings, database))
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("has no checksum", "etcdctl snapshot save", "--skip-hash-check");
        assertThat(directory.resolve("new")).doesNotExist();

        snapshot[snapshot.length - 1] ^= 1;
        String corrupt = Files.write(directory.resolve("corrupt.db"), snapshot).toString();
        assertThat(tenure("restore", "--skip-hash-check", "--without-users", "--conf", settings, corrupt))
                .isEqualTo(Main.REFUSED);
        assertThat(tenure("restore", "--skip-hash-check", "--without-users", "--conf", settings, database))
                .as(printed)
                .isZero();
        assertThat(printed).contains("with 4 keys");
    }

    @Test
    void aBackupPassedAsTheSettingsFileGetsAClearError() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "tenure-backup 1 old\n");
        assertThat(tenure("restore", "--conf", file.toString(), settings("").toString()))
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("looks like a backup");
    }

    @Test
    void onlyASnapshotOfEtcdThatComesThroughAPipeGetsAMessageAboutPipes() throws Exception {
        byte[] start = Arrays.copyOf(EtcdSnapshotTarget.sample(), 4096);
        String snapshot = Files.write(directory.resolve("etcd.db"), start).toString();
        String settings = settings("").toString();

        assertThat(tenure("restore", "--conf", snapshot, settings)).isEqualTo(Main.REFUSED);
        assertThat(printed)
                .contains("looks like a snapshot of etcd", "allowed: a settings file")
                .doesNotContain("a pipe");

        assertThat(tenure("restore", "--conf", settings, pipeOf(start))).isEqualTo(Main.REFUSED);
        assertThat(printed).contains("looks like a snapshot of etcd", "not from a pipe");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMoveThatKeepsEtcdsCaRemindsOfItsRevocationListUnlessOneIsSet(boolean hasList) throws Exception {
        Path snapshot = Files.write(directory.resolve("etcd.db"), EtcdSnapshotTarget.sample());
        TestCertificates certificates = new TestCertificates(directory.resolve("certs"), "new");
        var _ = certificates.node();
        Files.writeString(directory.resolve("crl.pem"), certificates.revoke());
        Path settings = settings("security: {ca: certs/ca.pem, certificate: certs/node.pem, key: certs/node.key,"
                + " etcdCa: certs/ca.pem, etcdCertificate: certs/node.pem, etcdKey: certs/node.key"
                + (hasList ? ", crl: crl.pem}" : "}"));

        assertThat(tenure("restore", "--conf", settings.toString(), snapshot.toString()))
                .as(printed)
                .isZero();

        assertThat(printed.contains("name that file in security.crl"))
                .as(printed)
                .isEqualTo(!hasList);
    }

    @Test
    void pathsInPipedSettingsAreRelativeToTheWorkingDirectory() throws IOException {
        String text = Files.readString(settings("security: {ca: ca.pem, certificate: node.pem, key: node.key}"));
        assertThat(Settings.parse("/dev/fd/63", text)
                        .security()
                        .orElseThrow()
                        .files()
                        .ca())
                .isEqualTo(Path.of("ca.pem"));
    }

    @Test
    void anEmptyNameAndAFileInThePlaceOfADirectoryAreExplained() throws IOException {
        assertThat(tenure("verify", "")).isEqualTo(Main.REFUSED);
        assertThat(printed).contains("the name of the backup is empty");
        String file = settings("").toString();
        String unused = "127.0.0.1:" + FreePorts.find(1).get(0);
        assertThat(tenure("recover", "--conf", file, "--from", file, "--cluster", unused))
                .isEqualTo(Main.REFUSED);
        assertThat(printed).contains("Name the survivor's data directory");
    }

    private Path newPipe() throws Exception {
        Path pipe = directory.resolve("pipe" + pipes++);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private String pipeOf(byte[] content) throws Exception {
        Path pipe = newPipe();
        inBackground(new FutureTask<>(() -> Files.write(pipe, content)));
        return pipe.toString();
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }

    private Path settings(String more) throws IOException {
        String text = ClusterWithPorts.yaml(0, "new", directory.resolve("new"), FreePorts.find(2), more);
        return Files.writeString(directory.resolve("new.yaml"), text);
    }

    private int tenure(String... words) {
        TenureRun run = TenureRun.of(words);
        printed = run.output();
        return run.exitCode();
    }
}
