package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SnapshotTask;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.model.snapshot.WrittenSnapshot;
import io.tenure.raft.EntryId;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.stage.Wakeup;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.RefusingDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SampleHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pacing of snapshots, and how they are abandoned and retried when the disk is full. */
final class SnapshotStageTest {
    private static final long LEFT_BYTES_MIN = 5_000;
    private static final EntryId LAST = new EntryId(7, 2);
    private static final int VALUES = 2_000;
    private static final long NANOS_A_VALUE = 30_000;

    @TempDir
    private Path directory;

    private final RefusingDisk disk = new RefusingDisk(new FileDisk());
    private final Inbox<SnapshotTask> tasks = new Inbox<>(4, () -> {});
    private final List<WrittenSnapshot> written = new ArrayList<>();
    private final StateMachine store = new StateMachine();
    private boolean mustGiveWay;
    private long bytesPerSecondMax = 1L << 40;
    private long nowNanos;
    private int opened;
    private int closed;

    private SnapshotStage stage() {
        return new SnapshotStage(
                new SnapshotStage.Destination(disk, directory.toString(), bytesPerSecondMax, LEFT_BYTES_MIN),
                () -> nowNanos,
                tasks,
                new SnapshotStage.Store(store, Runnable::run, new Wakeup()),
                (now, writtenBytes) -> mustGiveWay,
                written::add);
    }

    private void ask() {
        opened++;
        tasks.offer(new SnapshotTask.Write(SampleHeaders.of(LAST, 0, 0, 0), List.of(), new SnapshotValues() {
            private int at = -1;

            @Override
            public boolean prepare() {
                return false;
            }

            @Override
            public boolean next() {
                return ++at < VALUES;
            }

            @Override
            public byte[] keyValue() {
                nowNanos += NANOS_A_VALUE;
                return KeyValue.of("key" + (10_000 + at), "v".repeat(1_000));
            }

            @Override
            public void close() {
                closed++;
            }
        }));
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }

    private void run(SnapshotStage stage) {
        int before = written.size();
        for (int turn = 0; written.size() == before; turn++) {
            assertThat(turn).isLessThan(100_000);
            stage.doWork();
            nowNanos = stage.wakeAtNanos() == Stage.NEVER ? nowNanos : stage.wakeAtNanos();
        }
    }

    @Test
    void theWriterRestsAsLongAsItHasWorkedButOnlyWhileItMustGiveWay() {
        SnapshotStage stage = stage();
        long workNanos = VALUES * NANOS_A_VALUE;
        ask();
        run(stage);
        assertThat(nowNanos).isEqualTo(workNanos);

        mustGiveWay = true;
        ask();
        run(stage);
        assertThat(nowNanos - workNanos).isBetween(workNanos * 19 / 10, 2 * workNanos);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRateLimitHoldsAtEitherPace(boolean givesWay) {
        mustGiveWay = givesWay;
        bytesPerSecondMax = 1_000_000;
        ask();
        run(stage());
        assertThat(TimeUnit.NANOSECONDS.toMillis(nowNanos)).isBetween(1_900L, 2_100L);
    }

    @Test
    void theSnapshotFileStatesTheRequestedIndex() throws IOException {
        ask();
        run(stage());
        assertThat(Files.readString(directory.resolve("snapshot.tmp")).substring(0, 100))
                .contains("last 7 2");
    }

    /** The schedule must learn that the snapshot has ended, or it would never start another one. */
    @Test
    void aSnapshotThatTheApplierDeclinesIsReportedAsAbandoned() throws IOException {
        SnapshotStage stage = stage();
        tasks.offer(new SnapshotTask.Decline(LAST));
        run(stage);
        assertThat(written).containsExactly(new WrittenSnapshot(LAST, 0));
        assertThat(names()).isEmpty();
    }

    /** Two queued tasks may cause only one wake-up, so the stage must continue with the second task by itself. */
    @Test
    void aSecondQueuedTaskRunsWithoutAnotherWakeUp() {
        SnapshotStage stage = stage();
        tasks.offer(new SnapshotTask.Decline(LAST));
        tasks.offer(new SnapshotTask.Decline(LAST));
        assertThat(stage.doWork()).isPositive();
        assertThat(written).hasSize(1);
        assertThat(stage.doWork()).isPositive();
        assertThat(written).hasSize(2);
        assertThat(stage.doWork()).isZero();
    }

    @Test
    void aSnapshotIsAbandonedOnAFullDiskAndSucceedsLater() throws IOException {
        SnapshotStage stage = stage();
        for (long bytesLeft : new long[] {0, LEFT_BYTES_MIN - 1, LEFT_BYTES_MIN, 700_000, 1_500_000}) {
            disk.refuseAfterBytes(bytesLeft);
            ask();
            run(stage);
            assertThat(written).last().as("%d bytes left", bytesLeft).isEqualTo(new WrittenSnapshot(LAST, 0));
            assertThat(names()).as("%d bytes left", bytesLeft).isEmpty();
        }
        disk.refuseAfterBytes(Long.MAX_VALUE);
        ask();
        run(stage);
        assertThat(written.get(written.size() - 1).bytes()).isGreaterThan(2_000_000);
        assertThat(names()).containsExactly("snapshot.tmp");
        assertThat(closed).isEqualTo(opened);
    }
}
