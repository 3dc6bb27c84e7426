package io.tenure.replica.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.request.BackupRead;
import io.tenure.model.request.Response;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.protocol.Limits;
import io.tenure.protocol.SnapshotCheck;
import io.tenure.raft.EntryId;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupStageTest {
    private static final long BYTES_PER_SECOND = 2048;

    private static final int KEYS = 1_000;

    @TempDir
    Path directory;

    private final FileDisk disk = new FileDisk();
    private final Inbox<BackupRead> requests = new Inbox<>(2, () -> {});
    private final Inbox<Response> responses = new Inbox<>(2, () -> {});
    private final List<Long> wanted = new ArrayList<>();
    private final List<CompletableFuture<SnapshotTask>> ordered = new ArrayList<>();
    private StateMachine store;
    private boolean mustGiveWay;
    private long nowNanos;
    private long abandoned;
    private Path snapshot;
    private BackupStage stage;

    /** A store without free memory gives no image, so backups need the file. */
    @BeforeEach
    void createTheStage() {
        snapshot = directory.resolve("snapshot.txt");
        createStage(new MemoryBounds(1 << 20, 1 << 21, 0), BYTES_PER_SECOND);
    }

    private void createStage(MemoryBounds memory, long bytesPerSecondMax) {
        store = new StateMachine(memory);
        load(20);
        stage = new BackupStage(
                new BackupStage.Source(disk, snapshot.toString(), wanted::add, () -> abandoned, () -> 77),
                new BackupStage.Images(store, ordered::add, () -> {}),
                () -> nowNanos,
                new BackupStage.Speed(bytesPerSecondMax, now -> mustGiveWay),
                requests,
                responses);
        stage.onStart();
    }

    private void load(long index) {
        store.startLoad();
        store.loadHeader(header(index));
        IntStream.range(0, KEYS).forEach(key -> store.load(KeyValue.of("key" + key, "v".repeat(1_000))));
        store.finishLoad(index);
    }

    private static SnapshotHeader header(long index) {
        return SampleHeaders.of(new EntryId(index, 1), 0, 0, 0);
    }

    private SnapshotValues giveImage() {
        SnapshotValues values = store.snapshot();
        ordered.getLast().complete(new SnapshotTask.Write(header(store.appliedIndex()), List.of(), values));
        return values;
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
    void aNodeThatIsBehindAsksForNoSnapshotAndNoImage() {
        createStage(MemoryBounds.NONE, BYTES_PER_SECOND);
        assertThat(part(0, 21, 0).isBehind()).isTrue();
        assertThat(ordered).isEmpty();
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
    void aDownloadSlowsDownOnlyWhileItMustGiveWay() throws IOException {
        int rate = 1 << 30;
        createStage(MemoryBounds.NONE, rate);
        long bytes = writeSnapshot(10).length;
        part(0, 10, 0);
        mustGiveWay = true;
        part(0, 10, 0);
        long quickNanos = nowNanos;
        part(0, 10, 0);

        assertThat(quickNanos).isEqualTo(TimeUnit.SECONDS.toNanos(bytes) / rate);
        assertThat(nowNanos - quickNanos).isEqualTo(BackupStage.GIVING_WAY.pauseNanos(0, bytes));
    }

    /** It reads as the client of every version does, which stops at the total of the latest part. */
    @Test
    void withoutAFreshSnapshotABackupIsStreamedFromAnImage() throws IOException {
        createStage(MemoryBounds.NONE, 1 << 30);
        writeSnapshot(9);
        Response.BackupPart part = part(0, 10, 0);
        giveImage();
        SnapshotCheck check = new SnapshotCheck(0);
        long offset = 0;
        while (offset < part.totalBytes()) {
            part = part(part.download(), 0, offset);
            check.add(ByteString.copyFrom(part.data()));
            offset += part.data().length;
        }

        assertThat(check.verify()).isEqualTo(new SnapshotCheck.Contents(KEYS, 20, part.totalBytes()));
        assertThat(wanted).isEmpty();
        assertThat(stage.wakeAtNanos()).as("the download has ended").isEqualTo(Stage.NEVER);
    }

    @Test
    void aLargeValueIsNotCopiedForEachPart() {
        createStage(MemoryBounds.NONE, 1 << 30);
        int valueBytes = Limits.VALUE_BYTES_MAX_HIGHEST;
        store.startLoad();
        store.loadHeader(header(30));
        store.load(KeyValue.of("key", "v".repeat(valueBytes)));
        store.finishLoad(30);
        Response.BackupPart part = part(0, 10, 0);
        giveImage();
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long bytesBefore = threads.getCurrentThreadAllocatedBytes();

        for (long offset = 0; offset < part.totalBytes(); offset += part.data().length) {
            part = part(part.download(), 0, offset);
        }

        assertThat(part.totalBytes()).isGreaterThan(valueBytes);
        assertThat(threads.getCurrentThreadAllocatedBytes() - bytesBefore).isLessThan(10L * valueBytes);
    }

    @Test
    void aSecondBackupAtTheSameTimeWaitsForASnapshot() {
        createStage(MemoryBounds.NONE, 1 << 30);
        assertThat(part(0, 10, 0).download()).isNotZero();
        assertThat(part(0, 10, 0).download()).isZero();
        assertThat(ordered).hasSize(1);
        assertThat(wanted).containsExactly(10L);
    }

    @Test
    void anImageIsDroppedWhenASnapshotReplacesTheData() {
        createStage(MemoryBounds.NONE, 1 << 30);
        long download = part(0, 10, 0).download();
        SnapshotValues values = giveImage();
        load(30);

        assertThat(refusal(download, 10)).contains("loaded the leader's snapshot");
        assertThatThrownBy(values::next).as("it is closed").isInstanceOf(RuntimeException.class);
        assertThat(part(0, 10, 0).download()).as("the next has an image").isNotZero();
    }

    @Test
    void anImageThatArrivesAfterItsReaderHasGoneIsClosed() {
        createStage(MemoryBounds.NONE, 1 << 30);
        long download = part(0, 10, 0).download();
        nowNanos += BackupStage.IDLE_NANOS_MAX;

        assertThat(refusal(download, 10)).contains("idle for too long");
        assertThatThrownBy(giveImage()::next).as("it is closed").isInstanceOf(RuntimeException.class);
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
        try (SnapshotWriter writer = new SnapshotWriter(disk, directory.toString(), header(index))) {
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
        for (int turn = 0; turn < 4 && taken.isEmpty(); turn++) {
            nowNanos = Math.max(nowNanos, stage.wakeAtNanos());
            stage.doWork();
            responses.drain(taken::add, 2);
        }
        assertThat(taken).hasSize(1);
        return taken.get(0);
    }
}
