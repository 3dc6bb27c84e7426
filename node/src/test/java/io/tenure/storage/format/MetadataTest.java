package io.tenure.storage.format;

import static io.tenure.storage.format.MetadataTarget.withChecksum;
import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.RecoveredState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataTest {
    private static final Metadata METADATA = Metadata.first(new DirectoryIdentity("a b", 3), 77)
            .withHardState(new HardState(5, 2, 350))
            .withCommitted(18)
            .withBoot(4);

    private static final String OLDER = """
            format 1
            cluster a\\sb
            node 3
            incarnation 77
            bootCount 1
            term 5
            votedFor 2
            leasePromisedMillisMax 350
            committed 18
            tagsLostUpTo 4
            write 0
            """;

    @Test
    void metadataRoundTrips() {
        Metadata installing = METADATA.withLogStart(new LogStart(new EntryId(9, 4), 300, -1))
                .withInstall(new EntryId(20, 5))
                .withHardState(new HardState(5, HardState.FORGOTTEN_VOTE, 350, true))
                .withPeers(List.of(new KnownPeer(0, -8, 3, 99), new KnownPeer(1, 7, KnownPeer.SHUT_OUT, 0)))
                .next();

        assertThat(Metadata.parse(METADATA.toBytes())).isEqualTo(METADATA);
        assertThat(Metadata.parse(installing.toBytes())).isEqualTo(installing);
    }

    @Test
    void theFormatBeforeSnapshotsIsRead() {
        assertThat(Metadata.parse(withChecksum(OLDER))).isEqualTo(METADATA);
    }

    @ParameterizedTest
    @CsvSource({
        "node 3, node 4294967299", // overflows to 3
        "node 3, node 03",
        "node 3, node +3",
        "votedFor 2, votedFor -1",
        "votedFor 2, votedFor 02",
        "votedFor 2, votedFor -2",
        "committed 18, committed \u0661\u0668",
    })
    void nonCanonicalNumbersAreRejected(String good, String bad) {
        assertThat(OLDER).contains(good);
        assertThatThrownBy(() -> Metadata.parse(withChecksum(OLDER.replace(good, bad))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the contents are not in the form that a node writes");
    }

    /** The metadata is rewritten in the layout of the version that had no snapshots. */
    @Test
    void olderMetadataIsRead() {
        CrashDisk disk = new CrashDisk();
        Journal journal = JournalFixture.open(disk);
        write(journal, JournalFixture.state(1, 4, 2), append(2, 1, set(1, 4)));
        journal.recordCommit(1);
        journal.close();
        for (String copy : List.of("/metadata.txt", "/metadata.copy.txt")) {
            String text = new String(disk.content(DIRECTORY + copy), StandardCharsets.UTF_8);
            String lines = text.replace("format 2", "format 1")
                    .replaceAll("(?m)^(logStart|install|rejoining|checksum) .*\n", "");
            disk.setContent(DIRECTORY + copy, withChecksum(lines));
        }
        RecoveredState recovery = JournalFixture.open(disk).recovery();
        assertThat(recovery.commitIndex()).isEqualTo(1);
        assertThat(recovery.hardState().term()).isEqualTo(4);
        assertThat(recovery.bootCount()).isEqualTo(2);
        assertThat(new String(disk.content(DIRECTORY + "/metadata.txt"), StandardCharsets.UTF_8))
                .startsWith("format 2\n");
    }
}
