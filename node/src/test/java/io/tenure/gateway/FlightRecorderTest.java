package io.tenure.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.CommitTimes;
import io.tenure.protocol.proto.SlowWrite;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class FlightRecorderTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;

    private final FlightRecorder recorder = new FlightRecorder();

    /** Records a write that spends 1 ms in the queue and 2 ms being applied. */
    private void write(long at, long index, long commitMillis, int closedBy) {
        long committedAt = at + (1 + commitMillis) * MILLI;
        recorder.onResponse(
                at,
                new CommitTimes(0, index, at + MILLI, CommitTimes.NOT_SYNCED, committedAt, closedBy),
                committedAt + 2 * MILLI);
    }

    @Test
    void keepsTheSlowestWriteOfEachSecond() {
        write(-SECOND, 1, 10, 3);
        write(-SECOND + 100 * MILLI, 2, 30, 9);
        write(-SECOND + 200 * MILLI, 3, 20, 3);
        write(0, 4, 5, 5);
        assertThat(recorder.slowest(SECOND).stream().map(SlowWrite::getIndex)).containsExactly(2L, 4L);
        assertThat(recorder.slowest(SECOND).get(0))
                .isEqualTo(SlowWrite.newBuilder()
                        .setAgeMillis(1867)
                        .setIndex(2)
                        .setQueueMicros(1000)
                        .setCommitMicros(30_000)
                        .setApplyMicros(2000)
                        .setClosedBy(9)
                        .build());
    }

    @Test
    void theOldestPerSecondRecordIsEvicted() {
        for (int second = 0; second <= FlightRecorder.SECONDS_MAX; second++) {
            write(second * SECOND, second, 900 - second, 3);
        }
        assertThat(recorder.slowest(0)).hasSize(FlightRecorder.REPORTED_MAX);
        assertThat(recorder.slowest(0).get(0).getIndex()).isEqualTo(1);
    }

    @Test
    void theLatencyTotalsCoverAboutTheSlowestOnePercentOfWrites() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100_000; i++) {
            long millis = random.nextInt(1000);
            write(i * SECOND, i, millis, millis < 800 ? 3 : 9);
        }
        long slow = recorder.closedBy(3) + recorder.closedBy(9);
        assertThat(slow).isBetween(1000L, 1100L);
        assertThat(recorder.closedBy(3)).as("while the bound was being found").isLessThan(100);
        assertThat(recorder.queueNanos()).isEqualTo(slow * MILLI);
        assertThat(recorder.applyNanos()).isEqualTo(2 * slow * MILLI);
        assertThat(recorder.ownFsyncNanos()).isEqualTo(recorder.commitNanos());
    }

    @Test
    void aRetryIsCountedButNotListedAsSlow() {
        recorder.onResponse(50, new CommitTimes(0, 1, 40, 5, 60, 3), 70);
        assertThat(recorder.writes().counts()[0]).isEqualTo(1);
        assertThat(recorder.slowest(80)).isEmpty();
    }
}
