package io.tenure.storage.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory is refused if the settings list other members than it has stored. */
final class MembersFileTest {
    private static final List<Integer> THREE = List.of(0, 1, 2);
    private static final List<Integer> FIVE = List.of(0, 1, 2, 3, 4);

    private final Disk disk = new FileDisk();

    @TempDir
    private Path data;

    private String directory;
    private MembersFile file;

    @BeforeEach
    void node0() {
        directory = data + "/logs_node_0";
        file = new MembersFile(disk, directory, 0);
    }

    @Test
    void refusesAMemberListThatDiffersFromTheStoredOne() throws IOException {
        assertThat(file.checkOrStore(THREE, "node0.yaml")).isEmpty();
        assertThat(path()).content().startsWith("members 0 1 2\n");
        file.checkOrStore(THREE, "node0.yaml");
        assertThatThrownBy(() -> file.checkOrStore(FIVE, "node0.yaml"))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("0 1 2 3 4 in node0.yaml")
                .hasMessageContaining("0 1 2 according to " + directory + "/members.txt")
                .hasMessageContaining("the old list");
        assertThatThrownBy(() -> file.check(List.of(0), "node0.yaml")).isInstanceOf(StorageException.class);
        file.checkOrStore(THREE, "node0.yaml");
    }

    /** A wrong list in the settings of a new node can be corrected. */
    @Test
    void acceptsAnotherMemberListUntilTheNodeHasParticipated() throws IOException {
        file.checkOrStore(List.of(0, 1), "node0.yaml");
        writeMetadata(metadata().withBoot(0));
        new LogDirectory(disk, directory).createFiles();
        file.checkOrStore(THREE, "node0.yaml");
        assertThat(path()).content().startsWith("members 0 1 2\n");

        writeMetadata(metadata().withPeers(List.of(new KnownPeer(1, 7, 1, 1))));
        assertThatThrownBy(() -> file.checkOrStore(FIVE, "node0.yaml")).isInstanceOf(StorageException.class);
        writeMetadata(metadata().withHardState(HardState.INITIAL.inTerm(0)));
        assertThatThrownBy(() -> file.checkOrStore(FIVE, "node0.yaml")).isInstanceOf(StorageException.class);
        writeMetadata(metadata());
        Files.writeString(Path.of(directory, "logs.txt"), "NO-OP 0\n");
        assertThatThrownBy(() -> file.checkOrStore(FIVE, "node0.yaml")).isInstanceOf(StorageException.class);
    }

    /** A running node keeps using the list that it started with. */
    @Test
    void keepsTheMemberListWhileTheDirectoryIsLocked() throws IOException {
        file.checkOrStore(List.of(0, 1), "node0.yaml");
        writeMetadata(metadata());
        try (Closeable running = disk.lock(directory)) {
            assertThat(running).isNotNull();
            assertThatThrownBy(() -> file.checkOrStore(THREE, "node0.yaml")).isInstanceOf(StorageException.class);
        }
        assertThat(path()).content().startsWith("members 0 1\n");
    }

    /**
     * Recreating the file is safe because the other members check the list too, and the settings are normally right.
     */
    @Test
    void aCorruptFileIsRecreated() throws IOException {
        file.checkOrStore(THREE, "node0.yaml");
        Files.writeString(path(), Files.readString(path()).replace("0 1 2", "0 1 3"));
        file.checkOrStore(THREE, "node0.yaml");
        assertThat(path()).content().startsWith("members 0 1 2\n");
    }

    /** A directory from an older version has no members.txt, but its metadata lists the known peers. */
    @Test
    void commitsWithoutKnownPeersImplyAClusterOfOne() throws IOException {
        writeMetadata(metadata().withCommitted(1));
        assertThatThrownBy(() -> file.checkOrStore(THREE, "node0.yaml"))
                .hasMessageContaining(
                        "0 1 2 in node0.yaml, but 0 (this node has never connected to another member) according to")
                .hasMessageContaining("metadata.txt");
        assertThat(path()).doesNotExist();
        file.checkOrStore(List.of(0), "node0.yaml");
        assertThat(path()).content().startsWith("members 0\n");
    }

    @Test
    void refusesAMemberListThatOmitsAKnownPeer() throws IOException {
        writeMetadata(
                metadata().withCommitted(1).withPeers(List.of(new KnownPeer(1, 7, 1, 1), new KnownPeer(4, 7, 1, 1))));
        assertThatThrownBy(() -> file.checkOrStore(THREE, "node0.yaml")).hasMessageContaining("0 1 4 at least");
        file.checkOrStore(FIVE, "node0.yaml");
    }

    /** A rejoining node has lost its list of peers, so an empty list proves nothing. */
    @Test
    void acceptsAnyMemberListWhileRejoining() throws IOException {
        writeMetadata(metadata().withCommitted(1).withHardState(HardState.forgotten(10_000)));
        file.checkOrStore(THREE, "node0.yaml");
    }

    @Test
    void storesTheMembersThatWereDeclaredEmpty() {
        file.recordEmpty(THREE, "node0.yaml", List.of(2));
        file.recordEmpty(THREE, "node0.yaml", List.of(1));
        assertThat(file.checkOrStore(THREE, "node0.yaml")).containsExactly(1, 2);
    }

    private Path path() {
        return Path.of(directory, "members.txt");
    }

    private static Metadata metadata() {
        return Metadata.first(new DirectoryIdentity("test", 0), 5);
    }

    private void writeMetadata(Metadata metadata) throws IOException {
        new LogDirectory(disk, directory).create();
        new MetadataFiles(disk, directory).write(metadata);
    }
}
