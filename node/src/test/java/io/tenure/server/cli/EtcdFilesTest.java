package io.tenure.server.cli;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.replica.backup.MadeBackup.key;
import static io.tenure.replica.backup.MadeBackup.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.replica.backup.EtcdSnapshotTarget;
import io.tenure.replica.backup.MadeBackup;
import io.tenure.server.ClusterWithPorts;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.disk.RefusingDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the commands do with etcd's files, and how {@code tenure to-etcd} fails. */
final class EtcdFilesTest {
    @TempDir
    private Path directory;

    private Path backup;
    private Path output;
    private Path snapshot;

    @BeforeEach
    void writeBackup() throws IOException {
        backup = MadeBackup.write(
                directory.resolve("backup"),
                Stream.of(
                        key("", 0),
                        key("expired", 1),
                        record(copyFromUtf8("large"), copyFromUtf8("x".repeat(1536 << 10)), 3, 0),
                        key("session", MadeBackup.TIME_MILLIS + 1)));
        output = Files.createDirectory(directory.resolve("output"));
        snapshot = output.resolve("etcd.db");
    }

    private static String refusal(Object... words) {
        TenureRun run = TenureRun.of(Stream.of(words).map(Object::toString).toArray(String[]::new));
        assertThat(run.exitCode()).as(run.output()).isEqualTo(Main.REFUSED);
        return run.output();
    }

    private void convertOn(Disk disk) {
        ToEtcdCommand command = new ToEtcdCommand(disk);
        new CommandLine(command)
                .setOut(new PrintWriter(Writer.nullWriter()))
                .parseArgs(backup.toString(), snapshot.toString());
        command.call();
    }

    @Test
    void theConversionNamesWhatItLeavesOutAndIsRepeatable() throws IOException {
        assertThat(TenureRun.succeed("to-etcd", backup.toString(), snapshot.toString()))
                .contains(
                        "Saved 2 keys and 1 lease",
                        "the history",
                        "1 key whose expiry",
                        "the key with the empty name",
                        "--max-request-bytes")
                .doesNotContain("users", "--quota-backend-bytes");
        assertThat(output.toFile().list()).containsExactly("etcd.db");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(snapshot)))
                .isEqualTo("rw-------");

        Path again = output.resolve("again.db");
        TenureRun.succeed("to-etcd", backup.toString(), again.toString());
        assertThat(Files.mismatch(snapshot, again)).isNegative();
    }

    @Test
    void anExistingFileIsNotReplaced() throws IOException {
        Files.writeString(snapshot, "earlier");

        assertThat(refusal("to-etcd", backup, snapshot)).contains("it exists already");
        assertThat(snapshot).hasContent("earlier");
    }

    @Test
    void anUnusableBackupLeavesNothing() throws IOException {
        byte[] whole = Files.readAllBytes(backup);
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));
        Path ofEtcd = Files.write(directory.resolve("of-etcd"), EtcdSnapshotTarget.sample());

        assertThat(refusal("to-etcd", cut, snapshot)).contains("corrupt or incomplete");
        assertThat(refusal("to-etcd", compressed(), snapshot)).contains("gunzip");
        assertThat(refusal("to-etcd", ofEtcd, snapshot)).contains("is a snapshot of etcd already");
        assertThat(refusal("to-etcd", directory, snapshot)).contains("is a directory");
        assertThat(output).isEmptyDirectory();
    }

    private Path compressed() throws IOException {
        Path file = directory.resolve("backup.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            Files.copy(backup, out);
        }
        return file;
    }

    @Test
    void aFullDiskLeavesNothing() {
        for (long bytes : List.of(0L, 1L << 20, 2L << 20)) {
            RefusingDisk disk = new RefusingDisk(new FileDisk());
            disk.refuseAfterBytes(bytes);

            assertThatThrownBy(() -> convertOn(disk)).hasMessageContainingAll("cannot write the snapshot", "space");
            assertThat(output).isEmptyDirectory();
        }
    }

    @Test
    void theFileGetsItsNameOnlyAfterItsFsync() {
        Disk failing = new ForwardingDisk(new FileDisk()) {
            @Override
            public DiskFile open(String path) throws IOException {
                return new ForwardingFile(super.open(path)) {
                    @Override
                    public void sync() throws IOException {
                        assertThat(output.toFile().list())
                                .singleElement()
                                .asString()
                                .endsWith(".tmp");
                        throw new IOException("Input/output error");
                    }
                };
            }
        };

        assertThatThrownBy(() -> convertOn(failing)).hasMessageContaining("Input/output error");
        assertThat(output).isEmptyDirectory();
    }

    @Test
    void verifyCallsOnlyADamagedSnapshotOfEtcdCorrupt() throws IOException {
        byte[] bytes = EtcdSnapshotTarget.sample();
        Files.write(snapshot, bytes);
        assertThat(TenureRun.succeed("verify", snapshot.toString()))
                .isEqualTo(snapshot + ": snapshot of etcd, up to revision 10\ngood\n");

        Files.write(snapshot, Arrays.copyOf(bytes, bytes.length - 32));
        assertThat(TenureRun.succeed("verify", "--data", snapshot.toString()))
                .contains("has no checksum")
                .endsWith("\ngood\n");

        bytes[bytes.length / 2]++;
        assertThat(refusal("verify", Files.write(snapshot, bytes)))
                .contains("corrupt: ", "does not match its checksum")
                .endsWith("\ndamaged\n");
    }

    @Test
    void verifyDoesNotCallAFileOfAnotherKindCorrupt() throws IOException {
        assertThat(refusal("verify", compressed())).contains("gunzip").doesNotContain("corrupt", "damaged");
    }

    @Test
    void aDataDirectoryOfEtcdLeadsToItsSnapshot() throws IOException {
        Path snap = Files.createDirectories(directory.resolve("default.etcd/member/snap"));
        Path database = Files.write(snap.resolve("db"), EtcdSnapshotTarget.sample());
        Path settings = Files.writeString(
                directory.resolve("new.yaml"), ClusterWithPorts.yaml(0, "new", output, List.of(7100, 7200), ""));

        for (Path given : List.of(directory.resolve("default.etcd"), snap.getParent(), snap)) {
            assertThat(List.of(
                            refusal("restore", "--conf", settings, given),
                            refusal("verify", given),
                            refusal("recover", "--conf", settings, "--from", given, "--cluster", "127.0.0.1:7200")))
                    .allSatisfy(printed -> assertThat(printed)
                            .contains("data directory of etcd", "etcdctl snapshot save", database.toString())
                            .doesNotContain("tenure recover"));
        }
    }
}
