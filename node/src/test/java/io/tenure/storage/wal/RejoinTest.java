package io.tenure.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stopped node's data directory is replaced by an empty one that is marked as rejoining. */
class RejoinTest {
    private static final DirectoryIdentity IDENTITY = new DirectoryIdentity("tenure", 0);
    private static final KnownPeer PEER = new KnownPeer(1, 5, 6, 7);

    @TempDir
    private Path data;

    @Test
    void theNewDirectoryIsEmptyAndMarkedAsRejoining() throws IOException {
        long incarnation = fill();
        String old = rejoin(new FileDisk(), 10_000);

        assertThat(old).isEqualTo(directory() + ".old-1");
        assertThat(Files.readString(Path.of(old, "logs.txt"))).isEqualTo(JournalFixture.line(JournalFixture.set(1, 2)));
        try (Journal journal = open()) {
            assertThat(journal.recovery().hardState()).isEqualTo(HardState.forgotten(10_000));
            assertThat(journal.recovery().incarnation()).isNotEqualTo(incarnation);
            assertThat(journal.recovery().bootCount()).isEqualTo(1);
            assertThat(journal.recovery().peers())
                    .as("what an old copy knows of its peers is old, too")
                    .isEmpty();
            assertThat(journal.lastIndex()).isZero();
        }
        assertThat(rejoin(new FileDisk(), 10_000))
                .as("nothing is ever written over")
                .isEqualTo(directory() + ".old-2");
        assertThat(Files.exists(Path.of(old, "logs.txt"))).isTrue();
    }

    @Test
    void aLongerLeasePromiseInTheOldMetadataIsKept() {
        fill();
        rejoin(new FileDisk(), 100);
        try (Journal journal = open()) {
            assertThat(journal.recovery().hardState().leasePromisedMillisMax()).isEqualTo(2500);
        }
    }

    @Test
    void aMissingDirectoryIsCreated() {
        assertThat(rejoin(new FileDisk(), 10_000)).isNull();
        try (Journal journal = open()) {
            assertThat(journal.recovery().hardState().rejoining()).isTrue();
        }
    }

    @Test
    void aDirectoryWithoutMetadataIsReplaced() throws IOException {
        fill();
        for (String name : List.of("metadata.txt", "metadata.copy.txt")) {
            Files.writeString(Path.of(directory(), name), "corrupt");
        }
        assertThat(rejoin(new FileDisk(), 10_000)).isNotNull();
        open().close();
    }

    @Test
    void aDirectoryInUseIsNotTouched() throws IOException {
        try (Journal journal = open()) {
            assertThatThrownBy(() -> rejoin(new FileDisk(), 10_000))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining(
                            "is in use by process " + ProcessHandle.current().pid());
            assertThat(journal.lastIndex()).isZero();
        }
        assertThat(names()).containsExactly("logs_node_0");
    }

    @Test
    void anotherNodesDirectoryIsNotTouched() throws IOException {
        fill();
        assertThatThrownBy(() -> Rejoin.begin(
                        new FileDisk(), directory(), new DirectoryIdentity("tenure", 1), 10_000, new Random(1)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to");
        assertThat(names()).containsExactly("logs_node_0");
    }

    @Test
    void aResetThatIsInterruptedAtAnyCallCanBeRepeated() throws IOException {
        for (int calls = 0; ; calls++) {
            Path parent = data;
            data = Files.createDirectory(parent.resolve("run" + calls));
            fill();
            boolean done = rejoinUpTo(disk(calls, false));
            rejoin(new FileDisk(), 10_000);
            try (Journal journal = open()) {
                assertThat(journal.recovery().hardState().rejoining())
                        .as("%d calls", calls)
                        .isTrue();
            }
            assertThat(names())
                    .as("%d calls", calls)
                    .contains("logs_node_0.old-1")
                    .doesNotContain("logs_node_0.new");
            data = parent;
            if (done) {
                assertThat(calls).isGreaterThan(20);
                return;
            }
        }
    }

    /**
     * A mount point can't be renamed, and a link should not be: the new files must be on the disk where the old ones
     * are.
     */
    @Test
    void aDataDirectoryThatIsAMountPointIsResetInPlace() throws IOException {
        long incarnation = fill();
        String old = rejoin(disk(Integer.MAX_VALUE, true), 10_000);
        assertThat(old).isEqualTo(directory() + "/old-1");
        assertThat(names()).as("nothing is left beside it").containsExactly("logs_node_0");
        checkInside(old, incarnation);
        assertThat(rejoin(disk(Integer.MAX_VALUE, true), 10_000)).isEqualTo(directory() + "/old-2");
    }

    @Test
    void aSymlinkedDataDirectoryIsStillASymlinkAfterTheReset() throws IOException {
        long incarnation = fill();
        Path other = Files.createDirectory(data.resolve("other disk")).resolve("node");
        Files.move(Path.of(directory()), other);
        Files.createSymbolicLink(Path.of(directory()), other);
        checkInside(rejoin(new FileDisk(), 10_000), incarnation);
        assertThat(Path.of(directory())).isSymbolicLink();
        assertThat(other.resolve("old-1/logs.txt")).isNotEmptyFile();
        assertThat(names()).containsExactly("logs_node_0", "other disk");
    }

    /** The disk with the node's data may not be mounted yet. */
    @Test
    void aDanglingLinkIsRefused() throws IOException {
        Files.createSymbolicLink(Path.of(directory()), data.resolve("not mounted"));
        assertThatThrownBy(() -> rejoin(new FileDisk(), 10_000))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("is a symbolic link whose target does not exist");
        assertThat(names()).containsExactly("logs_node_0");
    }

    private void checkInside(String old, long incarnation) throws IOException {
        assertThat(Files.readString(Path.of(old, "logs.txt"))).isEqualTo(JournalFixture.line(JournalFixture.set(1, 2)));
        assertThat(Path.of(old, "metadata.txt")).content().contains("\nincarnation " + incarnation + "\n");
        try (Journal journal = open()) {
            assertThat(journal.recovery().hardState()).isEqualTo(HardState.forgotten(10_000));
            assertThat(journal.lastIndex()).isZero();
        }
    }

    /** A node that is started after the interruption either has its old state, or knows that it is rejoining. */
    @Test
    void theResetOfAMountPointCanBeInterruptedAtAnyCall() throws IOException {
        boolean done = false;
        for (int calls = 0; !done; calls++) {
            Path parent = data;
            data = Files.createDirectory(parent.resolve("run" + calls));
            long incarnation = fill();
            done = rejoinUpTo(disk(calls, true));
            try (Journal journal = open()) {
                assertThat(journal.recovery().hardState().rejoining()
                                || (journal.recovery().incarnation() == incarnation && journal.lastIndex() == 1))
                        .as("%d calls", calls)
                        .isTrue();
            } catch (CorruptionException e) {
                assertThat(Path.of(directory(), "metadata.txt")).content().contains("\nrejoining true\n");
            }
            rejoin(disk(Integer.MAX_VALUE, true), 10_000);
            try (Journal journal = open()) {
                assertThat(journal.recovery().hardState().rejoining()).isTrue();
                assertThat(journal.lastIndex()).isZero();
            }
            assertThat(names()).containsExactly("logs_node_0");
            data = parent;
            assertThat(calls).isLessThan(200);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aStartFinishesAResetThatCrashedAtAnyCallEvenIfItCrashesToo(boolean isMounted) throws IOException {
        Path parent = data;
        boolean done = false;
        for (int calls = 0; !done; calls++) {
            data = Files.createDirectory(parent.resolve("run" + calls));
            long incarnation = fill();
            done = rejoinUpTo(disk(calls, isMounted));
            boolean hasBegun = !names().equals(List.of("logs_node_0"))
                    || !markers(directory()).isEmpty()
                    || done;
            resumeUpTo(disk(calls * 7 % 60, isMounted));
            assertThat(resumeUpTo(disk(Integer.MAX_VALUE, isMounted))).isTrue();

            assertThat(markers(directory())).isEmpty();
            try (Journal journal = open()) {
                boolean isReset = journal.recovery().hardState().rejoining();
                assertThat(journal.lastIndex()).as("%d calls", calls).isEqualTo(isReset ? 0 : 1);
                assertThat(isReset || (!hasBegun && calls < 20))
                        .as("%d calls", calls)
                        .isTrue();
                if (isReset) {
                    assertThat(journal.recovery().hardState()).isEqualTo(HardState.forgotten(10_000));
                    assertOldFilesAreTogether(incarnation);
                }
            }
        }
    }

    private void assertOldFilesAreTogether(long incarnation) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            List<Path> logs = files.filter(
                            file -> file.endsWith("logs.txt") && file.toFile().length() > 0)
                    .toList();
            assertThat(logs).hasSize(1);
            assertThat(logs.getFirst().resolveSibling("logs.idx")).isNotEmptyFile();
            assertThat(logs.getFirst().resolveSibling("metadata.txt"))
                    .content()
                    .contains("\nincarnation " + incarnation + "\n");
        }
    }

    @Test
    void aMarkerThatAnOlderVersionHasIgnoredDiscardsNothing() throws IOException {
        fill();
        for (int calls = 0; markers(directory()).isEmpty(); calls++) {
            rejoinUpTo(disk(calls, false));
        }
        open().close();

        assertThat(resume(new FileDisk())).isFalse();
        assertThat(markers(directory())).isEmpty();
    }

    @Test
    void theNewDirectoryOfAnotherClusterIsNotAdopted() throws IOException {
        Rejoin.begin(new FileDisk(), directory(), new DirectoryIdentity("other", 0), 10_000, new Random());
        Files.move(Path.of(directory()), Path.of(directory() + ".new"));

        assertThat(resume(new FileDisk())).isFalse();
    }

    @Test
    void aRepeatedResetKeepsWhatTheInterruptedOneHasTakenOver() throws IOException {
        fill();
        assertThat(markers(rejoin(new FileDisk(), 100))).isEmpty();
        Files.move(Path.of(directory()), Path.of(directory() + ".new"));

        rejoin(new FileDisk(), 100);

        try (Journal journal = open()) {
            assertThat(journal.recovery().hardState().leasePromisedMillisMax()).isEqualTo(2500);
        }
    }

    private static List<String> markers(String directory) throws IOException {
        return new FileDisk()
                .list(directory).stream()
                        .filter(name -> name.startsWith("rejoin-unfinished"))
                        .toList();
    }

    private boolean resume(Disk disk) {
        return Rejoin.resume(disk, directory(), IDENTITY, 10_000, new Random());
    }

    private boolean resumeUpTo(Disk breaking) {
        return succeeds(() -> resume(breaking));
    }

    /** Returns a disk that fails once, after this many calls. */
    private Disk disk(int calls, boolean isMounted) {
        int[] left = {calls};
        FileDisk disk = new FileDisk();
        return (Disk) Proxy.newProxyInstance(
                RejoinTest.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, args) -> {
                    if (left[0]-- == 0) {
                        throw new IOException("gone");
                    }
                    if (isMounted && method.getName().equals("rename") && args[0].equals(directory())) {
                        throw new FileSystemException(directory(), (String) args[1], "Device or resource busy");
                    }
                    try {
                        return method.invoke(disk, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private boolean rejoinUpTo(Disk breaking) {
        return succeeds(() -> rejoin(breaking, 10_000));
    }

    private static boolean succeeds(Runnable step) {
        try {
            step.run();
            return true;
        } catch (StorageException e) {
            assertThat(e).hasMessageContaining("gone");
            return false;
        }
    }

    private long fill() {
        try (Journal journal = open()) {
            JournalFixture.write(
                    journal, JournalFixture.state(1, 2, 1), JournalFixture.append(2, 1, JournalFixture.set(1, 2)));
            journal.recordPeers(List.of(PEER));
            return journal.recovery().incarnation();
        }
    }

    private Journal open() {
        return Journal.open(
                new FileDisk(),
                directory(),
                IDENTITY,
                JournalLimits.DEFAULT,
                new Random(9),
                (index, entry, committed, tagLost) -> {});
    }

    private String rejoin(Disk disk, long leaseMillisMax) {
        return Rejoin.begin(disk, directory(), IDENTITY, leaseMillisMax, new Random());
    }

    private String directory() {
        return data.resolve("logs_node_0").toString();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> paths = Files.list(data)) {
            return paths.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }
}
