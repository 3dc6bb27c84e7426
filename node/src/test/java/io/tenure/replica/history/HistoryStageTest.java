package io.tenure.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.gateway.HistoryCall;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.HistoryFeed;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.MemoryDisk;
import io.tenure.storage.history.HistoryDirectory;
import io.tenure.storage.history.SharedFiles;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class HistoryStageTest {
    private static final long STEP_NANOS = 3_000_000;

    private long now;
    private int responses;

    @Test
    void theHistoryStagePausesForAsLongAsItHasWorked() {
        Inbox<HistoryCall> requests = new Inbox<>(2, () -> {});
        HistoryStage stage = new HistoryStage(
                new SharedFiles(new HistoryDirectory(new MemoryDisk(), "data", 1), 0, () -> {}, () -> {}),
                new HistoryStage.Present(
                        () -> 0,
                        () -> StorageFormat.FROM_START,
                        () -> 0,
                        () -> null,
                        () -> 0,
                        new StateMachine(),
                        new HistoryFeed(0, () -> {}, () -> {})),
                () -> now,
                new HistoryStage.Resources(() -> Instant.EPOCH, 0, bytes -> {}),
                null,
                requests,
                response -> {
                    responses++;
                    now += STEP_NANOS;
                });
        for (int ticket = 1; ticket <= 2; ticket++) {
            requests.add(new HistoryCall(
                    ticket, HistoryRequest.newBuilder().setTimeMillis(0).build(), null));
            stage.doWork();
        }
        assertThat(responses).isOne();
        assertThat(stage.wakeAtNanos()).isEqualTo(2 * STEP_NANOS);

        now = stage.wakeAtNanos();
        stage.doWork();
        assertThat(responses).isEqualTo(2);
    }
}
