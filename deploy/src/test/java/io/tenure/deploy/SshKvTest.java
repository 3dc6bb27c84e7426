package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the kv command of deploy/ssh/cluster.sh. A fake ssh runs commands locally, and its login script prints extra
 * output.
 */
@Tag("full")
final class SshKvTest {
    @TempDir
    Path scratch;

    @BeforeEach
    void install() throws Exception {
        new LoopbackHost(scratch, 0).provide("ssh", "echo Welcome; cd home; exec bash -c \"${*: -1}\"");
        Files.createFile(Files.createDirectory(scratch.resolve("home/tenure")).resolve("kv.jar"));
        Files.writeString(scratch.resolve("inventory"), "0 a 127.0.0.1\n1 a 127.0.0.1\n");
        Files.writeString(scratch.resolve("file"), "old");
    }

    @Test
    void inputAndArgumentsArriveUnchanged() throws Exception {
        Shell ran = run("printf %s \"$4\"; cat", "printf 'a\\0b' | kv set $'it\\'s\\n' --file - 2> /dev/null");
        assertThat(ran).isEqualTo(new Shell(0, "it's\na\0b"));
    }

    @Test
    void onlyACompleteBackupReplacesTheLocalFile() throws Exception {
        assertThat(run("echo half; exit 2", "kv backup file").exitCode()).isEqualTo(2);
        assertThat(scratch.resolve("file")).hasContent("old");
        assertThat(run("echo \"${*:3}\"", "kv -o json backup file --timeout 9s").exitCode())
                .isZero();
        assertThat(scratch.resolve("file")).hasContent("-o json backup - --timeout 9s");
        assertThat(scratch.resolve("file.previous")).hasContent("old");
        assertThat(scratch.toFile().list())
                .filteredOn(name -> name.startsWith("file"))
                .hasSize(2);
    }

    @Test
    void aReplacedBackupIsKeptForOneGenerationUnlessItIsCutOff() throws Exception {
        for (int index = 1; index <= 4; index++) {
            String onHost = "printf 'tenure-backup 1 a t c\\ntenure-snapshot 2\\nlast %s 1\\n%s\\n'"
                    .formatted(index, index == 3 ? "cut" : "end 0 0123abcd");
            assertThat(run(onHost, "kv backup file").exitCode()).isZero();
        }
        assertThat(scratch.resolve("file")).content().contains("last 4");
        assertThat(scratch.resolve("file.previous")).content().contains("last 2");
    }

    @ParameterizedTest
    @CsvSource({"a, 9 2, true", "b, 100 2, true", "a, 100 1, true", "a, 100 2, false"})
    void aBackupWithAHigherIndexOrTermOrOfAnotherClusterIsKept(String cluster, String last, boolean isKept)
            throws Exception {
        String onHost = "printf 'tenure-backup 1 %s t c\\ntenure-snapshot 2\\nlast %s\\n'";
        run(onHost.formatted("a", "78 2"), "kv backup file");

        assertThat(run(onHost.formatted(cluster, last), "kv backup file").exitCode())
                .isZero();

        assertThat(scratch.resolve("file")).content().contains("last " + last);
        assertThat(Files.exists(scratch.resolve("file.kept-1"))).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({".123456789, true", ".000000042, false", "'', false"})
    void aBackupOfAnEarlierFoundingIsKept(String founding, boolean isKept) throws Exception {
        String onHost = "printf 'tenure-backup 1 a 2027-01-01T00:00:00%sZ c\\ntenure-snapshot 2\\nlast %s\\n'";
        run(onHost.formatted(".000000042", "78 2"), "kv backup file");

        assertThat(run(onHost.formatted(founding, "100 2"), "kv backup file").exitCode())
                .isZero();

        assertThat(Files.exists(scratch.resolve("file.kept-1"))).isEqualTo(isKept);
    }

    @Test
    void aCommandWhoseConnectionBreaksDoesNotRunAgain() throws Exception {
        Shell broken = run("echo added; exit 255", "kv add counter 1");
        assertThat(broken.output()).containsOnlyOnce("added").contains("unknown");
        assertThat(broken.exitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"import file, - < file", "set k --file=file, - < file", "backup home, needs the name of a file"})
    void aFileOnTheWrongMachineIsRefused(String arguments, String message) throws Exception {
        Shell refused = run("echo OK", "kv " + arguments);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({"import file", "user add a --token-out token", "backup --dir there --keep 2"})
    void aFileOnTheHostIsUsedWithAWarning(String arguments) throws Exception {
        Shell ran = run("echo \"${*:3}\"", "cp file home; kv " + arguments);
        assertThat(ran.exitCode()).isZero();
        assertThat(ran.output()).contains("means the file on node 0 ", arguments);
    }

    private Shell run(String onHost, String line) throws Exception {
        Files.writeString(scratch.resolve("home/tenure/node.sh"), onHost);
        return Shell.bash(
                scratch,
                Map.of("PATH", scratch.resolve("bin").toString()),
                "kv() { \"$repo\"/deploy/ssh/cluster.sh kv --inventory inventory -- \"$@\"; }; " + line);
    }
}
