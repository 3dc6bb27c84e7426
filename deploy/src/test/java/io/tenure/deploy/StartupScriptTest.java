package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how deploy/gcp/startup.sh formats and mounts a machine's data disk. */
final class StartupScriptTest {
    @TempDir
    Path scratch;

    private LoopbackHost machine;
    private Path script = Repository.ROOT.resolve("deploy/gcp/startup.sh");

    @BeforeEach
    void prepare() throws Exception {
        machine = new LoopbackHost(scratch.resolve("machine"), 0); // No sshd is started.
        for (String tool : List.of("mkfs.ext4", "mount", "systemctl")) {
            machine.provide(tool, "printf '" + tool + " %s\\n' \"$*\" >> \"$TENURE_PREFIX/did\"");
        }
        machine.provide("mountpoint", "grep -q '^mount ' \"$TENURE_PREFIX/did\"");
        Path disk = machine.root().resolve("dev/disk/by-id/google-tenure-data");
        Files.createDirectories(disk.getParent());
        Files.createFile(disk);
    }

    @Test
    void aNewDiskIsFormattedAndMountedOnce() throws Exception {
        machine.provide("blkid", "exit 2");
        assertThat(start().exitCode()).isZero();
        assertThat(did())
                .extracting(line -> line.replaceFirst(" .*", ""))
                .containsExactly("mkfs.ext4", "systemctl", "mount");
        assertThat(state()).isEqualTo("ready\n");

        machine.provide("blkid", "echo 'TYPE=ext4'");
        assertThat(start().exitCode()).isZero();
        assertThat(did()).as("after another start").hasSize(3);
        assertThat(Files.readAllLines(machine.root().resolve("etc/fstab"))).hasSize(1);
    }

    @Test
    void anUnreadableDiskIsNotFormatted() throws Exception {
        machine.provide("blkid", "exit 4");
        assertThat(start().exitCode()).isNotZero();
        assertThat(machine.root().resolve("did")).doesNotExist();
        assertThat(state()).isEqualTo("failed at: making a file system on the data disk\n");
    }

    /**
     * blkid exits with 2 for a blank disk, but also for an unreadable or unrecognized disk, which must not be
     * formatted.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 320, 300})
    @Tag("full")
    void onlyADiskOfZerosIsFormatted(int mib) throws Exception {
        machine.provide("blkid", "exit 2");
        Path disk = machine.root().resolve("dev/disk/by-id/google-tenure-data");
        try (RandomAccessFile sparse = new RandomAccessFile(disk.toFile(), "rw")) {
            sparse.setLength(400L << 20);
            sparse.seek((long) mib << 20);
            sparse.write(1);
            assertThat(start().exitCode()).isNotZero();
            assertThat(machine.root().resolve("did")).doesNotExist();
            assertThat(state()).startsWith("failed at: making a file system on the data disk: it has no file system");
            sparse.seek((long) mib << 20);
            sparse.write(0);
        }
        assertThat(start().exitCode()).isZero();
        assertThat(did()).first(InstanceOfAssertFactories.STRING).startsWith("mkfs.ext4 ");
    }

    @Test
    void aNewDiskSkipsTheFullScanOnlyOnItsFirstBoot() throws Exception {
        script = Files.writeString(
                scratch.resolve("new.sh"), Files.readString(script).replace("disk_is_new=no", "disk_is_new=yes"));
        machine.provide("blkid", "exit 2");
        machine.provide("dd", "echo data");
        assertThat(start().exitCode()).as("with data at its start").isNotZero();
        machine.provide("dd", "case \"$*\" in *count=*) ;; *) echo 'data at the end' ;; esac");
        assertThat(start().exitCode()).isZero();
        assertThat(start().exitCode()).as("after it was used").isNotZero();
        assertThat(did()).filteredOn(line -> line.startsWith("mkfs")).hasSize(1);
    }

    @Test
    void aptIsRetriedWhileItsLockIsHeld() throws Exception {
        machine.provide("blkid", "echo 'TYPE=ext4'");
        machine.provide("java", "exit 127");
        machine.provide("sleep", "touch unlocked");
        machine.provide("apt-get", "[ -e unlocked ] || exit 100; echo \"$*\" >> \"$TENURE_PREFIX/did\"");
        assertThat(start().exitCode()).isZero();
        assertThat(did()).last().asString().endsWith("openjdk-25-jdk-headless");
        assertThat(state()).isEqualTo("ready\n");
    }

    @Test
    void anImageWithoutAPackageOfJava25FailsAtOnce() throws Exception {
        machine.provide("blkid", "echo 'TYPE=ext4'");
        machine.provide("java", "echo 'openjdk version \"21.0.1\"' >&2");
        machine.provide("sleep", "exit 1");
        machine.provide("apt-get", "case \"$*\" in *install*) exit 100 ;; esac");
        assertThat(start().exitCode()).isNotZero();
        assertThat(state()).contains("the image has no package openjdk-25-jdk-headless");
    }

    @Test
    void aFailedMountIsReported() throws Exception {
        machine.provide("blkid", "echo 'TYPE=ext4'");
        machine.provide("mountpoint", "exit 1");
        machine.provide("mount", "exit 32");
        assertThat(start().exitCode()).isNotZero();
        assertThat(state()).isEqualTo("failed at: mounting the data disk\n");
    }

    private Shell start() throws Exception {
        return Shell.run(
                scratch,
                scratch.resolve("out"),
                Map.of(
                        "TENURE_PREFIX",
                        machine.root().toString(),
                        "PATH",
                        scratch.resolve("machine/bin").toString()),
                List.of("bash", script.toString()));
    }

    private List<String> did() throws Exception {
        return Files.readAllLines(machine.root().resolve("did"));
    }

    private String state() throws Exception {
        return Files.readString(machine.root().resolve("run/tenure/state"));
    }
}
