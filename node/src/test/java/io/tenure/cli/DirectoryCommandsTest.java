package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.command.FileNames;
import io.tenure.server.ClusterWithPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code kv import --dir} and {@code kv export --dir} against a real node. Each test has its own prefix. */
@Tag("full")
final class DirectoryCommandsTest {
    private static ClusterWithPorts cluster;
    private static TenureClient client;
    private final String prefix = UUID.randomUUID() + "/";

    @TempDir
    private Path source;

    @TempDir
    private Path target;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = new ClusterWithPorts(data, 1, "dataFormat: 4");
        client = cluster.client();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void filesRoundTripUnchangedWithPrivatePermissionsAndHiddenFilesAreSkipped() throws IOException {
        byte[] binary = {(byte) 0xff, (byte) 0xfe, 0, '\r', '\n'};
        Files.write(write("a b/%41#?.bin", ""), binary);
        write("c:empty", "");
        write(".git/config", "token");
        write("größe", "1");
        assertThat(importFiles().out()).contains("3 added, 0 changed");
        assertThat(client.get(prefix + "größe")).contains("1");
        assertThat(export().out()).contains("3 files, 3 changed");
        assertThat(target.resolve("a b/%41#?.bin")).hasBinaryContent(binary);
        assertThat(modeOf("c:empty")).isEqualTo("rw-------");
        assertThat(export().out()).contains("3 files, 0 changed");
        assertThat(export("--mode", "640").err()).contains("change them with chmod");
        assertThat(List.of(modeOf("c:empty"), modeOf("a b"))).containsExactly("rw-r-----", "rwxr-x---");
        assertThat(kv(List.of("import", "--dir", target.toString(), "--prefix", prefix))
                        .out())
                .contains("0 added, 0 changed, 0 deleted, 3 unchanged");
    }

    @Test
    void pruneKeepsKeysWithATtlAndADryRunWritesNothing() throws IOException {
        client.set(prefix + "old", "1");
        long revision = client.set(prefix + "same", "1").revision();
        client.execute(Transaction.of(Step.set(prefix + "lock", "1").expiringIn(Duration.ofHours(1))));
        assertThat(importFiles("--prune").err()).contains("has no files");
        write("same", "1");
        assertThat(importFiles("--prune", "--dry-run").out()).contains("delete\t" + prefix + "old");
        assertThat(keys()).hasSize(3);
        Path inTheWay = write("old/new", "1");
        assertThat(importFiles("--dry-run").err()).contains("both a file and a directory");
        Files.delete(inTheWay);
        assertThat(importFiles("--prune").exitCode()).isZero();
        assertThat(keys()).extracting(KeyEntry::key).containsExactly(prefix + "lock", prefix + "same");
        assertThat(keys().get(1).revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @CsvSource({"..,leaves the directory", ".env,hidden file", "missing,broken link", ".,contains it"})
    void aBadSymlinkIsRefusedBeforeAnyWrite(String link, String reason) throws IOException {
        write("a", "1");
        write(".env", "secret");
        Files.createSymbolicLink(source.resolve("z"), Path.of(link));
        assertThat(importFiles().err()).contains(reason, "nothing was imported");
        assertThat(keys()).isEmpty();
    }

    @Test
    void anOversizedFileIsRefusedAndALargeChangeWarns() throws IOException {
        write("a", "x".repeat(1 << 20));
        write("z", "x".repeat((1 << 20) + 1));
        assertThat(importFiles().err()).contains("file 'z'", "limits.valueBytesMax");
        assertThat(keys()).isEmpty();
        write("z", "x".repeat(1 << 20));
        assertThat(importFiles().err()).containsOnlyOnce("partial state");
        assertThat(keys()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImportAndItsUndoAreOneTransactionEach(boolean onlyPrunes) throws IOException {
        int count = 1200;
        for (int i = 0; i <= count; i++) {
            write("f" + i, "old");
        }
        importFiles();
        assertThat(keys().stream().map(KeyEntry::revision).distinct()).hasSize(1);
        for (int i = 1; i <= count; i++) {
            if (onlyPrunes) {
                Files.delete(source.resolve("f" + i));
            } else {
                write("f" + i, "new");
            }
        }
        String hint = importFiles("--prune").err().strip();
        assertThat(kv(List.of(hint.substring(hint.lastIndexOf("revert ")).split(" ")))
                        .exitCode())
                .isZero();
        assertThat(keys()).hasSize(count + 1).extracting(KeyEntry::value).containsOnly("old");
        assertThat(keys().stream().skip(1).map(KeyEntry::revision).distinct()).hasSize(1);
    }

    @Test
    void keysThatCannotBeFilesAreReportedAndTheOthersAreExported() {
        List<String> bad = List.of("../out", "/root", "a", "x//y", "x/.", "dir/", "", "..data/x", "n".repeat(256));
        bad.forEach(name -> client.set(prefix + name, "bad"));
        client.set(prefix + "nul\0", "bad");
        client.set(prefix + "a/b", "good");
        KvRun run = export();
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.out()).contains("1 file, 1 changed, 10 skipped");
        bad.forEach(name -> assertThat(run.err()).contains("'" + prefix + name + "' is not exported"));
        assertThat(target.toFile().list()).containsExactlyInAnyOrder("a", "..data", "..kv");
        assertThat(target.resolve("a/b")).hasContent("good");
    }

    @Test
    void filesThatKvDidNotWriteSurviveTheDeletionOfOldRevisions() throws IOException {
        client.set(prefix + "conf.d/a", "1");
        client.set(prefix + "gone", "1");
        export();
        Path first = target.resolve("..data").toRealPath();
        List<String> own = List.of("top", "conf.d/local");
        for (String name : own) {
            Files.writeString(target.resolve(name), "mine");
            client.set(prefix + name, "theirs");
        }
        client.delete(prefix + "conf.d/a");
        client.delete(prefix + "gone");
        assertThat(export().out()).contains("2 changed, 2 skipped");
        assertThat(first.resolve("gone")).hasContent("1");
        Files.writeString(first.resolve("late"), "mine");
        assertThat(first.toFile().setLastModified(0)).isTrue();
        assertThat(export().err()).contains(".old remains");
        assertThat(Path.of(first + ".old").toFile().list()).containsExactly("late");
        own.forEach(name -> assertThat(target.resolve(name)).hasContent("mine"));
        assertThat(target.toFile().list()).doesNotContain("gone");
    }

    @Test
    void anExportDirectoryCannotBeReusedForAnotherPrefix() {
        client.set(prefix + "a", "1");
        export();
        assertThat(kv(List.of("export", "typo/", "--dir", target.toString())).err())
                .contains("its own directory");
        assertThat(target.resolve("a")).hasContent("1");
    }

    @Test
    void thePostExportCommandRunsWithoutAShellAndIsRepeatedUntilItSucceeds() {
        client.set(prefix + "a", "1");
        assertThat(export("--", "false").exitCode()).isEqualTo(1);
        Path copy = source.resolve("$HOME; *");
        assertThat(export("--", "cp", target + "/a", copy.toString()).exitCode())
                .isZero();
        assertThat(copy).hasContent("1");
        assertThat(export("--", "false").exitCode()).isZero();
    }

    private Path write(String name, String text) throws IOException {
        Path file = FileNames.path(source + "/" + name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private String modeOf(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(target.resolve(name)));
    }

    private List<KeyEntry> keys() {
        return client.scanAll(Scan.of(KeyRange.prefix(prefix))).toList();
    }

    private KvRun importFiles(String... more) {
        return kv(List.of("import", "--dir", source.toString(), "--prefix", prefix), more);
    }

    private KvRun export(String... more) {
        return kv(List.of("export", prefix, "--dir", target.toString()), more);
    }

    private static KvRun kv(List<String> words, String... more) {
        return KvRun.of(
                cluster.addresses(),
                "",
                () -> {},
                Stream.concat(words.stream(), Stream.of(more)).toList());
    }
}
