package io.tenure.replica;

import static io.tenure.replica.PastFixture.scanAt;
import static io.tenure.replica.PastFixture.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.DiskSpace;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryGap;
import io.tenure.protocol.proto.StepKind;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files a replica keeps in its history, and what happens when they are missing. */
final class PastFilesTest {
    private final PastFixture past = new PastFixture();
    private final ClusterInMemory cluster = past.cluster;

    @Test
    void everyRevisionStaysReadableAfterCompactionAndARestart() {
        past.start(1);
        past.fill(60);
        assertThat(past.files("snapshot")).isNotEmpty();
        assertThat(past.refused()).isEmpty();
        cluster.stop(0);
        past.startAgain();
        assertThat(past.refused()).isEmpty();
        assertThat(past.openFiles).isZero();
        assertThat(cluster.node(0).history().bytes()).isEqualTo(past.historyBytes());
    }

    @Test
    void frequentSnapshotsDoNotFillTheHistoryWithSnapshots() {
        past.start(1);
        // While this backup has the image, each later one needs a snapshot.
        past.done(ClientRequest.newBuilder().setBackup(BackupRequest.getDefaultInstance()));
        for (int i = 0; i < 4; i++) {
            ClientRequest.Builder backup = ClientRequest.newBuilder()
                    .setBackup(BackupRequest.newBuilder().setLeastIndex(past.fill(1)));
            cluster.await(() -> past.done(backup).getBackup().getDownload() != 0);
        }
        assertThat(past.files("snapshot")).isEmpty();
        assertThat(past.refused()).isEmpty();
    }

    @Test
    void theOldestFilesAreDeletedFirstAndTheErrorNamesTheOldestRevision() {
        past.bytesMax = "32 KiB";
        past.start(1);
        past.fill(120);
        long oldest = cluster.node(0).history().oldestRevision();
        assertThat(past.historyBytes()).isBetween(24L << 10, 33L << 10);
        assertThat(past.refused())
                .isNotEmpty()
                .containsExactlyElementsOf(past.states.headMap(oldest).keySet());
        HistoryGap gap = past.ask(scanAt(0)).getGap();
        assertThat(gap.hasBefore()).isFalse();
        assertThat(gap.getAfter().getRevision()).isEqualTo(oldest);
        assertThat(past.at(cluster.node(0).history().oldestMillis()).getMoment().getRevision())
                .isGreaterThanOrEqualTo(oldest);
    }

    @Test
    void theHistoryKeepsTheLastSnapshotIntervalEvenAboveItsSizeLimit() {
        past.bytesMax = "1";
        past.start(1);
        past.fill(40);
        for (int i = 0; i < 10; i++) {
            assertThat(past.ask(scanAt(past.fill(2) - 12)).hasScan()).isTrue();
        }
    }

    @Test
    void theHistoryIsDeletedBeforeTheDiskIsReportedAsFull() {
        past.start(1);
        past.fill(80);
        long bytes = past.historyBytes();
        cluster.hold("history");
        past.capacityBytes = PastFixture.RESERVE_BYTES + bytes / 2;
        cluster.passMillis(1_500);
        assertThat(cluster.node(0).published().status().disk()).isEqualTo(DiskSpace.UNKNOWN);
        assertThat(past.historyBytes()).as("the log stage frees nothing itself").isEqualTo(bytes);
        cluster.hold("");
        long last = past.fill(40);
        assertThat(past.files("logs")).isEmpty();
        assertThat(past.refused()).isNotEmpty().doesNotContain(last);

        past.capacityBytes = 0;
        cluster.passMillis(1_500);
        assertThat(past.files("")).isEmpty();
        past.capacityBytes = 1 << 30;
        cluster.passMillis(1_500);
        past.fill(40);
        assertThat(past.refused()).allMatch(revision -> revision < last);
    }

    @Test
    void aStartOnAFullDiskDeletesTheHistory() {
        past.start(1);
        past.fill(40);
        cluster.stop(0);
        assertThat(past.files("logs")).isNotEmpty();
        past.capacityBytes = 0;
        cluster.start(past.settings(0));
        assertThat(past.files("")).isEmpty();
    }

    @Test
    void aLimitOfZeroDeletesTheHistoryButNoOtherFiles() {
        past.start(1);
        past.fill(40);
        cluster.stop(0);
        cluster.disk(0).open(past.directory() + "/history/notes.txt");
        past.bytesMax = "0";
        past.startAgain();
        long last = past.fill(40);
        assertThat(past.files("")).singleElement().asString().endsWith("notes.txt");
        assertThat(past.refused()).doesNotContain(last);
    }

    /** Running a version without history for a while would leave the same gap in the history files. */
    @Test
    void compactionWithoutHardLinksLeavesAHistoryGapWhoseBoundsAreReported() {
        past.start(1);
        past.fill(40);
        past.hasHardLinks = false;
        past.fill(40);
        past.hasHardLinks = true;
        past.fill(40);
        List<Long> refused = past.refused();
        HistoryGap gap = past.ask(scanAt(refused.get(1))).getGap();
        assertThat(gap.getBefore().getRevision()).isEqualTo(refused.get(0) - 1);
        assertThat(gap.getAfter().getRevision()).isEqualTo(refused.get(refused.size() - 1) + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"logs-1-", "snapshot"})
    void aCorruptHistoryFileIsNeverServedAndDoesNotStopTheNode(String name) throws IOException {
        past.start(1);
        past.fill(60);
        for (String path : past.files(name)) {
            DiskFile file = cluster.disk(0).open(path);
            if (path.endsWith(".txt")) {
                file.write(file.size() - 100, ByteBuffer.wrap(new byte[] {'w'}));
            }
        }
        // A read can replay from an older state instead of a corrupt snapshot, but nothing can replace a log segment.
        assertThat(past.refused().isEmpty()).isEqualTo(name.equals("snapshot"));
        assertThat(past.ask(scanAt(past.fill(1))).hasScan()).isTrue();
        assertThat(past.openFiles).isZero();
    }

    @Test
    void anOperatorMayDeleteTheHistoryOfARunningNode() throws IOException {
        past.start(1);
        long last = past.fill(60);
        for (String path : past.files("")) {
            cluster.disk(0).delete(path);
        }
        past.fill(40);
        assertThat(past.refused()).isNotEmpty().allMatch(revision -> revision < last);
    }

    @Test
    void aFollowerDoesNotReplayAcrossTheEntriesThatASnapshotHasSkipped() {
        past.start(3);
        past.set("gone", "soon");
        long before = past.fill(5);
        cluster.stop(past.node);
        long deletion = past.execute(step(StepKind.DELETE, "gone"));
        long installed = past.fill(60);
        past.startAgain();
        past.fill(50);
        assertThat(past.refused()).contains(deletion).allMatch(revision -> revision > before && revision < installed);
    }

    @Test
    void theHistoryOfAnotherDataDirectoryIsDiscarded() throws IOException {
        past.start(1);
        past.fill(60);
        cluster.stop(0);
        for (String path : past.files("")) {
            cluster.disk(0).rename(path, path.replaceFirst("[0-9a-f]{16}", "0".repeat(16)));
        }
        past.startAgain();
        assertThat(past.ask(scanAt(2)).hasGap()).isTrue();
        assertThat(past.files("0".repeat(16))).isEmpty();
    }

    @Test
    void aHardLinkThatACrashHasLeftToTheLiveLogIsRemoved() throws IOException {
        past.start(1);
        past.fill(2);
        cluster.stop(0);
        String name = past.files("marks").get(0).replaceFirst("marks.*", "logs-1-2-0-00000000");
        for (String suffix : List.of(".txt", ".idx")) {
            cluster.disk(0).link(past.directory() + "/logs" + suffix, name + suffix);
        }
        past.startAgain();
        assertThat(past.files("logs")).isEmpty();
        assertThat(past.refused()).isEmpty();
    }

    @Test
    void theLogOfAPostponedSnapshotCountsAgainstTheHistorysLimit() {
        past.isAutomatic = true;
        past.bytesMax = "128 KiB";
        past.start(1);
        long segmentsMax = 0;
        for (int i = 0; i < 100; i++) {
            past.fill(4);
            segmentsMax = Math.max(segmentsMax, liveSegments());
            // The usual interval fills two segments, and the snapshot lies within a third.
            assertThat(past.historyBytes() + (liveSegments() - 3) * 4096).isLessThanOrEqualTo(129 << 10);
        }
        // The history can spare 54 KiB, of which the cost of replaying the entries uses a part.
        assertThat(segmentsMax).isBetween(9L, 11L);
    }

    @Test
    void noSnapshotIsPostponedIfTheExtraLogWouldCrowdTheDisk() {
        past.isAutomatic = true;
        past.bytesMax = "1 GiB";
        past.start(1);
        past.fill(80);
        assertThat(liveSegments()).isGreaterThan(7);

        past.capacityBytes = 200 << 20;
        cluster.passMillis(1_500);
        past.fill(1);
        assertThat(liveSegments()).isLessThan(2);
    }

    private long liveSegments() {
        return cluster.disk(0).list(past.directory()).stream()
                .filter(name -> name.matches("logs-[0-9]+\\.txt"))
                .count();
    }
}
