package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.terminal.ProcessTree;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.command.FileNames;
import io.tenure.protocol.Limits;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        cluster = new ClusterWithPorts(data, 1, "limits: {valueBytesMax: 1 MiB}");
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
    void anOversizedFileIsRefusedAndALargeChangeNeedsAnOption() throws IOException {
        write("a", "x".repeat(1 << 20));
        write("z", "x".repeat((1 << 20) + 1));
        assertThat(importFiles().err()).contains("file 'z'", "limits.valueBytesMax");
        assertThat(keys()).isEmpty();
        write("z", "x".repeat(1 << 20));
        assertThat(importFiles().err()).contains("--in-parts");
        assertThat(keys()).isEmpty();
        assertThat(importFiles("--in-parts").err()).containsOnlyOnce("partial state");
        assertThat(keys()).hasSize(2);
    }

    /** Each key with a TTL that is kept needs two conditions, and the last range needs one. */
    @Test
    void aDryRunPredictsTheRefusalOfTooManyConditions() throws IOException {
        client.execute(Transaction.of(IntStream.range(0, Limits.STEPS_MAX / 2)
                .mapToObj(number -> Step.set(prefix + number, "").expiringIn(Duration.ofHours(1)))
                .toList()));
        write("file", "1");

        assertThat(importFiles("--prune", "--dry-run").err()).contains("--in-parts", "nothing was imported");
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

    @Test
    void aJobWhoseTreeWasMixedWithAnotherWritesAgain() throws Exception {
        client.setAll(Map.of(prefix + "a", "mine", prefix + "x", "causes a warning during the comparison"));
        write("a", "mine");
        write("x/y", "mine");
        Consumer<String> otherJob = message -> {
            if (message.contains("has no file")) {
                client.execute(Transaction.of(Step.set(prefix + "a", "theirs"), Step.delete(prefix + "x")));
            }
        };
        try (RunningKv job = new RunningKv(
                cluster.addresses(), otherJob, List.of("import", "--dir=" + source, "--prefix", prefix))) {
            assertThat(job.result().exitCode()).isZero();
        }
        assertThat(keys()).extracting(KeyEntry::value).containsExactly("mine", "mine");
    }

    @Test
    void filesThatAreLeftOutAreNamedAndKeepTheirKeys() throws IOException {
        for (String name : List.of(".htpasswd", ".ssh/config", ".ssh/id", "a", "d/a.bak")) {
            write(name, "new");
            client.set(prefix + name, "old");
        }
        client.set(prefix + ".gone", "old");
        String err = importFiles("--prune").err();
        assertThat(keys()).extracting(KeyEntry::value).containsExactly("old", "old", "old", "new", "new");
        assertThat(err).contains("'.htpasswd', '.ssh'", "--include");
        write("d/a.bak", "newer");
        assertThat(importFiles("--prune", "--include=.ht*", "--include=.ssh/config", "--exclude=*.bak")
                        .err())
                .contains("'.ssh/id'", "'d/a.bak'");
        assertThat(keys()).extracting(KeyEntry::value).containsExactly("new", "new", "old", "new", "new");
    }

    @Test
    void allProblemsAreNamedAtOnce() throws IOException {
        Files.createSymbolicLink(source.resolve("out"), target);
        Files.createSymbolicLink(source.resolve("broken"), Path.of("missing"));
        write("large", "x".repeat((1 << 20) + 1));
        assertThat(importFiles().err()).contains("'out'", "'broken'", "'large'", "nothing was imported");
        assertThat(importFiles("--exclude=out", "--exclude=broken", "--exclude=large")
                        .exitCode())
                .isZero();
    }

    @Test
    void scriptsAreNamedAndGetTheirModeFromAPattern() throws IOException {
        Files.setPosixFilePermissions(write("bin/run.sh", "true"), PosixFilePermissions.fromString("rwxr-xr-x"));
        write("secret", "1");
        assertThat(importFiles().err()).contains("executable", "'bin/run.sh'");
        export("--mode", "*.sh=755");
        assertThat(List.of(modeOf("bin/run.sh"), modeOf("bin"), modeOf("secret")))
                .containsExactly("rwxr-xr-x", "rwxr-xr-x", "rw-------");
        assertThat(export("--mode", "*.sh=755").out()).contains("0 changed");
    }

    @Test
    void aPrefixWithoutASlashCausesAWarning() throws IOException {
        write("a.conf", "1");
        assertThat(kv(List.of("import", "--dir=" + source, "--prefix=app", "--dry-run"))
                        .err())
                .contains("'appa.conf'");
    }

    @Test
    void aStartThatCannotWriteStillDeletesOldRevisions() throws IOException {
        Path first = exportChange();
        exportChange();
        assertThat(first.toFile().setLastModified(0)).isTrue();
        Files.createDirectories(target.resolve("..kv/position.new/obstacle"));
        assertThat(export().exitCode()).isOne();
        assertThat(first).doesNotExist();
    }

    @Test
    void addedDirectoriesSurviveWithTheirModes() throws IOException {
        exportChange();
        Files.createDirectories(target.resolve("d/empty"));
        Files.writeString(Files.createDirectory(target.resolve("d/private")).resolve("key"), "1");
        Files.setPosixFilePermissions(target.resolve("d/private"), PosixFilePermissions.fromString("rwx------"));
        Files.setPosixFilePermissions(target.resolve("d"), PosixFilePermissions.fromString("rwxrwx---"));
        exportChange();
        assertThat(List.of(modeOf("d/private"), modeOf("d"))).containsExactly("rwx------", "rwxrwx---");
        assertThat(target.resolve("d/empty")).isEmptyDirectory();
    }

    @Test
    void anOldRevisionKeepsAndNamesExactlyWhatWasNotCarriedOver() throws IOException {
        Path first = exportChange();
        Files.writeString(target.resolve("d/carried"), "1");
        exportChange();
        Files.delete(target.resolve("d/carried"));
        Files.createLink(first.resolve("d/late"), write("elsewhere", "1"));
        assertThat(first.toFile().setLastModified(0)).isTrue();
        String err = export().err();
        assertThat(Path.of(first + ".old/d").toFile().list()).containsExactly("late");
        assertThat(err).contains("'d/late'");
    }

    @Test
    void savesOfAnotherProgramSurviveSwitches() throws Exception {
        exportChange();
        for (int round = 0; round < 10; round++) {
            Path old = target.resolve("..data").toRealPath();
            FutureTask<Path> export = new FutureTask<>(this::exportChange);
            new Thread(export).start();
            Map<String, Save> saves = new HashMap<>();
            boolean stopsAtSwitch = round % 2 == 0; // A later save would hide the loss of an earlier one.
            Await.until("the export", () -> {
                if (stopsAtSwitch && !Files.isSameFile(old, target.resolve("..data"))) {
                    return true;
                }
                for (String name : List.of("d/repeated", "d/" + UUID.randomUUID())) {
                    saves.put(name, save(name));
                }
                return export.isDone();
            });
            export.get();
            // Only the one rename that was in progress during the switch may stay behind in the old revision.
            saves.forEach((name, save) -> assertThat(save.spansSwitch() ? List.of(target, old) : List.of(target))
                    .anySatisfy(place -> assertThat(place.resolve(name)).hasContent(save.text())));
        }
    }

    private record Save(String text, boolean spansSwitch) {}

    private Save save(String name) throws IOException {
        String text = UUID.randomUUID().toString();
        Path file = write("unsaved", text);
        Path before = Files.readSymbolicLink(target.resolve("..data"));
        Files.move(file, target.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        return new Save(text, !before.equals(Files.readSymbolicLink(target.resolve("..data"))));
    }

    @ParameterizedTest
    @CsvSource({"link, d/a", "link, ..data/d/a", "enabled/link, ../d/a", "enabled/link, TOP/d/a"})
    void theCheckFollowsAUsersLinksToTheNewFiles(String link, String to) throws IOException {
        exportChange();
        Path enabled = Files.createDirectory(target.resolve("enabled"));
        Files.createSymbolicLink(enabled.resolve("outside"), enabled.relativize(write("outside", "kept")));
        Files.createSymbolicLink(
                target.resolve(link),
                Path.of(to.replace("TOP", target.toRealPath().toString())));
        Path revision =
                exportChange("--check=sh -ec 'test -s \"$0\"/enabled/outside; grep -q 2 \"$0\"/" + link + "' {}");
        assertThat(revision.toFile().list()).containsExactly("d");
        assertThat(enabled.resolve("outside")).hasContent("kept");
    }

    @Test
    void theCheckSeesAddedFilesAndWhatChangesMeanwhileIsCarriedOver() throws IOException {
        exportChange();
        for (String name : List.of("top", "d/saved", "d/deleted")) {
            Files.writeString(target.resolve(name), "old");
        }
        exportChange(
                "--check",
                "sh -ec 'test -f \"$0\"/top; test -f \"$0\"/d/saved; cd \"$1\"/d; echo new > t; mv t saved; rm deleted' {} \""
                        + target + '"');
        assertThat(target.resolve("d").toFile().list()).containsExactlyInAnyOrder("a", "saved");
        assertThat(target.resolve("d/saved")).hasContent("new");
        assertThat(target.resolve("..data").toFile().list()).containsExactly("d");
    }

    @Test
    void aRejectedRevisionLeavesNothingBehind() {
        String check = "--check=grep -q --regexp=\"is good\" {}/a";
        client.set(prefix + "a", "is good");
        assertThat(export(check).exitCode()).isZero();
        client.setAll(Map.of(prefix + "a", "typo", prefix + "b", "1"));
        assertThat(export(check, "--", "touch", source + "/reloaded").exitCode())
                .isOne();
        assertThat(export("--check=sh -c 'sleep 600' {}", "--command-timeout=50ms")
                        .err())
                .contains("timed out");
        assertThat(target.resolve("a")).hasContent("is good");
        assertThat(source).isEmptyDirectory();
        assertThat(target.toFile().list()).doesNotContain("b");
        assertThat(target.resolve("..kv").toFile().list())
                .filteredOn(name -> name.matches("revision-\\d+"))
                .hasSize(1);
    }

    @Test
    void aHangingCommandIsStoppedWithItsChildrenAndRetried() throws IOException {
        String hangsOnce = "test -s \"$0\" || { sleep 600 & echo $! > \"$0\"; wait; }";
        exportChange("--command-timeout=1s", "--retries=3", "--", "sh", "-c", hangsOnce, source + "/pid");
        long child = Long.parseLong(Files.readString(source.resolve("pid")).strip());
        assertThat(ProcessHandle.of(child).filter(ProcessTree::isRunning)).isEmpty();
    }

    @Test
    void aCheckThatFailsOnceIsRetried() throws IOException {
        exportChange("--retries=1", "--check=sh -c '! mkdir \"$1\" 2> /dev/null' {} \"" + source + "/tried\"");
        client.add(prefix + "d/a", 1);
        assertThat(export("--retries=1", "--check=false {}").exitCode()).isOne();
        assertThat(target.resolve("d/a")).hasContent("1");
    }

    @Test
    void theCommandCanBeAnExportedFile() throws IOException {
        client.set(prefix + "reload.sh", "#!/bin/sh\ntouch \"$1\"\n");
        assertThat(export("--", target + "/reload.sh").err()).contains("cannot run", "it runs again");
        exportChange("--mode=*.sh=700", "--", target + "/reload.sh", source + "/reloaded");
        assertThat(source.resolve("reloaded")).exists();
    }

    @Test
    void anImportOfExportedFilesMakesNoRegistrationPermanent() throws IOException {
        client.setExpiring(prefix + "live", "1", Duration.ofHours(1));
        client.setExpiring(prefix + "gone", "1", Duration.ofHours(1));
        exportChange();
        client.delete(prefix + "gone");
        assertThat(kv(List.of("import", "--dir=" + target, "--prefix", prefix)).err())
                .contains("'gone', 'live'");
        assertThat(client.get(prefix + "gone")).isEmpty();

        write("live", "1");
        assertThat(importFiles().err()).contains("keeps its TTL");
        assertThat(client.timeToLive(prefix + "live")).isPresent();
        write("live", "edited");
        assertThat(importFiles().err()).contains("loses its TTL");
        assertThat(client.timeToLive(prefix + "live")).isEmpty();
    }

    /** Changes the key d/a, exports it, and returns the new revision's directory. */
    private Path exportChange(String... options) throws IOException {
        client.add(prefix + "d/a", 1);
        KvRun run = kv(List.of("export", prefix, "--dir=" + target, "--mode=644"), options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return target.resolve("..data").toRealPath();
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
