package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.lineEnd;
import static io.tenure.storage.wal.JournalFixture.lines;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.state;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cluster.KnownPeer;
import io.tenure.raft.Entry;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JournalTest {
    private final CrashDisk disk = new CrashDisk();

    @Test
    void theLogFileContainsOnlyTheEntriesAsText() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0), LineEncoder.set("name1", "Sam", 1, 1, 0)));
        write(journal, append(2, 3, LineEncoder.set("name3", "Aujla Singh", 1, 2, 1)));

        assertThat(new String(disk.content(TEXT), StandardCharsets.UTF_8))
                .isEqualTo("NO-OP 0\nSET name1 Sam 0\nSET name3 Aujla\\sSingh 1\n");
        assertThat(disk.content(INDEX)).hasSize(3 * IndexRecord.LENGTH);
    }

    @Test
    void metadataIsReadable() {
        Journal journal = JournalFixture.open(disk);
        write(journal, state(1, 4, 2), append(2, 1, LineEncoder.noOp(4)));
        journal.recordCommit(9);

        String text = new String(disk.content(DIRECTORY + "/metadata.txt"), StandardCharsets.UTF_8);
        assertThat(text.lines().filter(line -> !line.matches("(incarnation|write|checksum) .*")))
                .containsExactly(
                        "format 2",
                        "cluster tenure",
                        "node 0",
                        "bootCount 1",
                        "term 4",
                        "votedFor 2",
                        "leasePromisedMillisMax 2500",
                        "committed 1",
                        "tagsLostUpTo 0",
                        "logStart none",
                        "install none",
                        "rejoining false");
    }

    @Test
    void knownPeersSurviveAPowerFailure() {
        List<KnownPeer> peers = List.of(new KnownPeer(1, 5, 6, 7), new KnownPeer(2, -8, KnownPeer.SHUT_OUT, 0));
        Journal journal = JournalFixture.open(disk);
        journal.recordPeers(List.of(new KnownPeer(1, 5, 6, 7)));
        journal.recordPeers(peers);
        int calls = disk.calls;
        journal.recordPeers(List.copyOf(peers));
        assertThat(disk.calls).as("nothing new").isEqualTo(calls);

        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        assertThat(JournalFixture.open(left).recovery().peers()).isEqualTo(peers);
    }

    @Test
    void aGroupCommitNeedsOneWritePerFileAndOneFsync() {
        Journal journal = JournalFixture.open(disk);
        int before = disk.calls;
        write(journal, append(1, 1, set(1, 0)), append(2, 2, set(2, 0), set(3, 0)), append(3, 4, set(4, 0)));
        assertThat(disk.calls - before)
                .as("index write, text write, text fsync")
                .isEqualTo(3);
        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        assertThat(left.content(TEXT)).isEqualTo(disk.content(TEXT));
        assertThat(left.content(INDEX)).isEmpty();
    }

    /** A group commit that is larger than the buffer takes several writes. */
    @Test
    void largeGroupCommitsAndEntriesSurviveReopening() {
        Journal journal = JournalFixture.open(disk);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            entries.add(LineEncoder.set("k" + i, "v".repeat(i == 9 ? 9 << 20 : 700_000), i + 1, i, 0));
        }
        write(journal, new Persist(1, null, 0, 1, entries, null));
        journal.close();

        Journal again = JournalFixture.open(disk);
        assertThat(JournalFixture.describe(JournalFixture.readAll(again)).hashCode())
                .isEqualTo(JournalFixture.describe(entries).hashCode());
        assertThat(again.read(1, 2_000_000)).hasSize(2);
        assertThat(again.read(10, 1)).hasSize(1);
        assertThat(again.read(25, 100)).isEmpty();
        assertThat(again.recovery().tagsLostUpTo()).isZero();
    }

    @Test
    void recoveryKeepsAllUncommittedEntriesInMemory() {
        Journal journal = JournalFixture.open(disk);
        for (int i = 1; i <= 20; i++) {
            write(journal, append(i, i, set(i, 0)));
        }
        journal.recordCommit(15);
        journal.close();

        RecoveredState recovery =
                JournalFixture.open(disk, new JournalLimits(1 << 20, 40)).recovery();
        assertThat(recovery.log().firstInWindow()).isEqualTo(16);
        assertThat(recovery.log().lastIndex()).isEqualTo(20);
        assertThat(recovery.commitIndex()).isEqualTo(15);
    }

    /** An index that is written twice returns the second entry, with its own request ID. */
    @Test
    void replacedEntriesStayReplaced() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0), set(3, 0)));
        write(journal, replace(2, 2, set(22, 1)), replace(3, 2, set(2, 2)));
        write(journal, append(4, 3, set(3, 2)));
        List<String> expected = JournalFixture.describe(List.of(set(1, 0), set(2, 2), set(3, 2)));
        assertThat(JournalFixture.describe(JournalFixture.readAll(journal))).isEqualTo(expected);

        for (Unsynced unsynced : List.of(Unsynced.VANISHES, Unsynced.SURVIVES)) {
            Journal again = JournalFixture.open(disk.afterCrash(unsynced, new Random(1)));
            assertThat(lines(JournalFixture.readAll(again)))
                    .containsExactly("SET key\\s1 value1 0\n", "SET key\\s2 value2 2\n", "SET key\\s3 value3 2\n");
        }
    }

    /** Complete lines of the last group survive, whether the file is shortened or padded with zeros. */
    @Test
    void aTornWriteOfAnyLengthIsTruncated() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        write(journal, append(2, 3, set(3, 0), set(4, 0)));
        write(journal, append(3, 5, set(5, 0), set(6, 0)));
        byte[] text = disk.content(TEXT);
        int proven = lineEnd(text, 4);
        for (int size = proven; size <= text.length; size++) {
            for (boolean zeros : new boolean[] {false, true}) {
                CrashDisk torn = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
                byte[] truncated = Arrays.copyOf(text, size);
                torn.setContent(TEXT, zeros ? Arrays.copyOf(truncated, text.length) : truncated);
                Journal again = JournalFixture.open(torn);
                int kept = size == text.length ? 6 : size >= lineEnd(text, 5) ? 5 : 4;
                assertThat(again.lastIndex()).as("size %d", size).isEqualTo(kept);
                assertThat(again.recovery().tagsLostUpTo()).isZero();
                assertThat(torn.content(TEXT)).hasSize(lineEnd(text, kept));
                assertThat(torn.content(INDEX)).hasSize(kept * IndexRecord.LENGTH);
                write(again, append(4, kept + 1L, set(9, 1)));
                again.close();
                assertThat(JournalFixture.open(torn).lastIndex()).isEqualTo(kept + 1L);
            }
        }
    }

    /** Synced lines survive even if their index records never reached the disk. */
    @Test
    void linesWithoutIndexRecordsAreKeptWithoutRequestIds() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0), set(2, 0), set(3, 0)));
        journal.syncIndex();
        write(journal, append(2, 4, set(4, 0)));
        write(journal, append(3, 5, set(5, 0), LineEncoder.noOp(1)));

        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        List<String> seen = new ArrayList<>();
        for (int boot = 0; boot < 2; boot++) {
            seen.clear();
            Journal again = open(left, seen);
            assertThat(again.recovery().tagsLostUpTo()).isEqualTo(5);
            assertThat(seen)
                    .containsExactly(
                            "1 session 0",
                            "2 session 1002",
                            "3 session 1003",
                            "4 session 0 lost",
                            "5 session 0 lost",
                            "6 session 0");
            again.close();
        }
    }

    @Test
    void truncationCrossesSegmentBoundaries() {
        JournalLimits limits = new JournalLimits(50, 1 << 20);
        Journal journal = JournalFixture.open(disk, limits);
        for (int i = 1; i <= 9; i++) {
            write(journal, append(i, i, set(i, 0)));
        }
        write(journal, replace(10, 2, set(22, 1)));
        assertThat(lines(JournalFixture.readAll(journal)))
                .containsExactly("SET key\\s1 value1 0\n", "SET key\\s22 value22 1\n");
        assertThat(disk.contents().keySet()).noneMatch(name -> name.contains("logs-"));
        journal.close();
        assertThat(JournalFixture.open(disk, limits).lastIndex()).isEqualTo(2);
    }

    @Test
    void theDirectoryOfAnotherNodeIsRefused() {
        JournalFixture.open(disk).close();
        assertThatThrownBy(() -> Journal.open(
                        disk,
                        DIRECTORY,
                        new DirectoryIdentity("other", 1),
                        JournalLimits.DEFAULT,
                        JournalFixture.random(),
                        (index, entry, committed, tagLost) -> {}))
                .isInstanceOf(StorageException.class)
                .hasMessage("data/logs_node_0 belongs to node 0 of cluster 'tenure', not to node 1 of cluster 'other'."
                        + " Correct nodeId and clusterId in the settings, or set dataDir to another directory");
        assertThat(JournalFixture.open(disk).recovery().bootCount())
                .as("the lock was released")
                .isEqualTo(2);
    }

    @Test
    void aSecondNodeInTheDirectoryIsRefused() {
        Journal journal = JournalFixture.open(disk);
        assertThatThrownBy(() -> JournalFixture.open(disk)).hasMessageContaining("is in use by process 1");
        write(journal, append(1, 1, set(1, 0)));
    }

    /** A failed fsync is never retried. */
    @ParameterizedTest
    @ValueSource(strings = {"sync", "write"})
    void theJournalStaysFailedAfterADiskError(String call) {
        Journal journal = JournalFixture.open(disk);
        disk.fail(call);
        assertThatThrownBy(() -> write(journal, append(1, 1, set(1, 0))))
                .isInstanceOf(JournalFailure.class)
                .hasMessage("Can't write in data/logs_node_0: no " + call
                        + " today. This node stops, because the state of its files is"
                        + " unknown. Check the disk, and then restart the node");
        disk.fail("");
        assertThat(journal.hasFailed()).isTrue();
        assertThatThrownBy(() -> write(journal, append(1, 1, set(1, 0)))).isInstanceOf(JournalFailure.class);
        assertThatThrownBy(() -> journal.read(1, 1)).isInstanceOf(JournalFailure.class);
        assertThat(journal.lastIndex()).isZero();
        journal.close();
        assertThat(JournalFixture.open(disk).recovery().bootCount()).isEqualTo(2);
    }

    /** After a failed fsync the pages look clean, so another fsync alone would prove nothing. */
    @Test
    void recoveryRewritesEntriesAfterAFailedFsync() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        disk.fail("sync");
        assertThatThrownBy(() -> write(journal, append(2, 3, set(3, 0), set(4, 0))))
                .isInstanceOf(JournalFailure.class);
        disk.fail("");
        journal.close();

        assertThat(JournalFixture.open(disk).lastIndex()).isEqualTo(4);

        Journal again = JournalFixture.open(disk.afterCrash(Unsynced.VANISHES, new Random(1)));
        assertThat(again.lastIndex()).isEqualTo(4);
        assertThat(again.recovery().tagsLostUpTo()).isZero();
    }

    /** Recovery assumes that the index file is synced up to the stored commit index. */
    @Test
    void recordingTheCommitSyncsTheIndexFileFirst() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        journal.recordCommit(1);
        assertThat(journal.hasUnsyncedIndex()).isFalse();
        Journal again = JournalFixture.open(disk.afterCrash(Unsynced.VANISHES, new Random(1)));
        assertThat(again.recovery().tagsLostUpTo()).isZero();
    }

    @Test
    void afterAFailedFsyncTheIndexIsRewrittenBeforeItIsRolled() {
        JournalLimits limits = new JournalLimits(100, 1 << 20);
        Journal journal = JournalFixture.open(disk, limits);
        write(journal, append(1, 1, set(1, 0)));
        journal.recordCommit(1);
        write(journal, append(2, 2, set(2, 0), set(3, 0)));
        write(journal, append(3, 4, set(4, 0), set(5, 0)));
        disk.fail("sync");
        assertThatThrownBy(journal::syncIndex).isInstanceOf(JournalFailure.class);
        disk.fail("");
        journal.close();

        Journal again = JournalFixture.open(disk, limits);
        write(again, append(4, 6, set(6, 0)));

        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        Journal last = JournalFixture.open(left, limits);
        assertThat(left.contents()).containsKey(DIRECTORY + "/logs-1.txt");
        assertThat(last.lastIndex()).isEqualTo(6);
        assertThat(last.recovery().tagsLostUpTo())
                .as("all but the last group's")
                .isIn(0L, 6L);
    }

    @Test
    void committedEntriesCannotBeTruncated() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        journal.recordCommit(2);
        assertThatThrownBy(() -> write(journal, replace(2, 2, set(3, 1)))).isInstanceOf(IllegalStateException.class);
    }

    /** A leader can know of a commit before its own disk has the entries. */
    @Test
    void theStoredCommitIndexNeverExceedsTheSyncedLog() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0)));
        journal.recordCommit(50);
        assertThat(journal.storedCommit()).isEqualTo(1);
        Journal again = JournalFixture.open(disk.afterCrash(Unsynced.VANISHES, new Random(1)));
        assertThat(again.recovery().commitIndex()).isEqualTo(1);
    }

    private static Journal open(CrashDisk disk, List<String> seen) {
        return Journal.open(
                disk,
                DIRECTORY,
                JournalFixture.IDENTITY,
                JournalLimits.DEFAULT,
                JournalFixture.random(),
                (index, entry, committed, tagLost) ->
                        seen.add(index + " session " + entry.session() + (tagLost ? " lost" : "")));
    }
}
