package io.tenure.replica.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.raft.EntryId;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupStageTest {
    private static final long BYTES_PER_SECOND = 2048;

    @TempDir
    Path directory;

    private final FileDisk disk = new FileDisk();
    private final Inbox<BackupRead> requests = new Inbox<>(2, () -> {});
    private final Inbox<Response> responses = new Inbox<>(2, () -> {});
    private final List<Long> wanted = new ArrayList<>();
    private long nowNanos;
    private long abandoned;
    private Path snapshot;
    private BackupStage stage;

    @BeforeEach
    void createTheStage() {
        snapshot = directory.resolve("snapshot.txt");
        BackupStage.Source source = new BackupStage.Source(
                disk, snapshot.toString(), () -> 20, () -> true, wanted::add, () -> abandoned, () -> 77);
        stage = new BackupStage(source, () -> nowNanos, BYTES_PER_SECOND, requests, responses);
        stage.onStart();
    }

    @AfterEach
    void close() {
        stage.onClose();
    }

    @Test
    void aSnapshotThatIsTooOldIsNotServed() throws IOException {
        writeSnapshot(9);
        assertThat(part(0, 10, 0).download()).isZero();
        assertThat(wanted).containsExactly(10L);
        writeSnapshot(10);
        assertThat(part(0, 10, 0).download()).isNotZero();
    }

    /** A request for an index that is never reached would mask all other requests for a snapshot. */
    @Test
    void aNodeThatIsBehindAsksForNoSnapshot() {
        assertThat(part(0, 21, 0).isBehind()).isTrue();
        assertThat(wanted).isEmpty();
    }

    @Test
    void aDownloadIsRateLimitedAndUnaffectedByANewerSnapshot() throws IOException {
        byte[] first = writeSnapshot(10);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        Response.BackupPart part = part(0, 10, 0);
        writeSnapshot(11);
        for (received.write(part.data()); received.size() < part.totalBytes(); received.write(part.data())) {
            part = part(part.download(), 0, received.size());
        }
        assertThat(received.toByteArray()).isEqualTo(first);
        assertThat(TimeUnit.NANOSECONDS.toMillis(nowNanos)).isBetween(1900L, 2200L);
        assertThat(stage.wakeAtNanos()).as("the file is closed").isEqualTo(Stage.NEVER);
    }

    @Test
    void aDownloadGetsAnEighthOfTheRateOnlyWhileWritesArrive() throws IOException {
        int rate = 64 << 20;

        BackupStage.Source source =
                new BackupStage.Source(disk, snapshot.toString(), () -> 20, () -> true, wanted::add, () -> 0, () -> 0);
        stage = new BackupStage(source, () -> nowNanos, rate, requests, responses);
        writeSnapshot(10);
        int bytes = part(0, 10, 0).data().length;
        long startNanos = nowNanos;
        part(0, 10, 0);
        assertThat(nowNanos - startNanos).isEqualTo(TimeUnit.SECONDS.toNanos(bytes) / (rate / 8));

        nowNanos = TimeUnit.SECONDS.toNanos(1);
        part(0, 10, 0);
        part(0, 10, 0);
        assertThat(nowNanos).isEqualTo(TimeUnit.SECONDS.toNanos(1) + TimeUnit.SECONDS.toNanos(bytes) / rate);
    }

    @Test
    void idleDownloadsEndAndMakeWayForOthers() throws IOException {
        writeSnapshot(10);
        long first = part(0, 10, 0).download();
        IntStream.range(1, BackupStage.DOWNLOADS_MAX).forEach(other -> part(0, 10, 0));
        assertThat(refusal(0, 10)).contains("other backups are in progress");
        nowNanos = stage.wakeAtNanos();
        stage.doWork();
        assertThat(refusal(first, 10)).contains("idle for too long");
        assertThat(part(0, 10, 0).download()).isNotZero();
    }

    @Test
    void anAbortedDownloadSoonGivesItsSlotToANewOne() throws IOException {
        writeSnapshot(10);
        long aborted = part(0, 10, 0).download();
        IntStream.range(1, BackupStage.DOWNLOADS_MAX).forEach(other -> part(0, 10, 0));
        nowNanos = BackupStage.REPLACEABLE_NANOS;
        assertThat(part(0, 10, 0).download()).isNotZero();
        assertThat(refusal(aborted, 10)).contains("idle for too long");
    }

    @Test
    void aClientThatWaitsForASnapshotSeesItGrowAndDelaysNoDownload() throws IOException {
        writeSnapshot(10);
        assertThat(part(0, 11, 0).totalBytes()).isEqualTo(77);
        long polledNanos = nowNanos;
        assertThat(polledNanos).as("the client is paced").isPositive();
        requests.add(new BackupRead(2, 0, 11, 0));
        stage.doWork();
        assertThat(part(0, 10, 0).download()).isNotZero();
        assertThat(nowNanos).isEqualTo(polledNanos);
    }

    @Test
    void aNodeThatCannotWriteASnapshotSaysSo() {
        part(0, 10, 0);
        abandoned += BackupStage.ABANDONED_MAX;
        assertThat(refusal(0, 10)).contains("free disk space");
        assertThat(part(0, 10, 0).download()).as("a later backup tries again").isZero();
    }

    private byte[] writeSnapshot(long index) throws IOException {
        try (SnapshotWriter writer =
                new SnapshotWriter(disk, directory.toString(), SampleHeaders.of(new EntryId(index, 1), 0, 0, 0))) {
            writer.value(KeyValue.of("key", Long.toString(index).repeat(2000)));
            writer.finish();
        }
        disk.rename(directory.resolve(SnapshotWriter.TEMPORARY).toString(), snapshot.toString());
        return Files.readAllBytes(snapshot);
    }

    private Response.BackupPart part(long download, long leastIndex, long offset) {
        return (Response.BackupPart) ask(new BackupRead(1, download, leastIndex, offset));
    }

    private String refusal(long download, long leastIndex) {
        return ((Response.Invalid) ask(new BackupRead(1, download, leastIndex, 0))).reason();
    }

    private Response ask(BackupRead read) {
        requests.add(read);
        List<Response> taken = new ArrayList<>();
        for (int turn = 0; turn < 2 && taken.isEmpty(); turn++) {
            nowNanos = Math.max(nowNanos, stage.wakeAtNanos());
            stage.doWork();
            responses.drain(taken::add, 2);
        }
        assertThat(taken).hasSize(1);
        return taken.get(0);
    }
}
