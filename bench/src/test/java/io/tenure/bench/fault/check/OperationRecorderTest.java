package io.tenure.bench.fault.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.harness.process.Await;
import io.tenure.history.Operation;
import io.tenure.testing.GrowingTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class OperationRecorderTest {
    private OperationRecorder recorder = new OperationRecorder();

    @Test
    void writeAndReadGapsAreMeasuredSeparately() throws Exception {
        GrowingTime.fromMillis(40, gap -> {
            recorder = new OperationRecorder();
            write();
            read();
            recorder.resetGaps();
            Await.pause(gap);
            read();
            Await.pause(gap);
            write();
            read();
            assertThat(recorder.longestWriteGapNanos()).isGreaterThanOrEqualTo(2 * gap.toNanos());
            GrowingTime.needsTime(() -> assertThat(recorder.longestReadGapNanos())
                    .isGreaterThanOrEqualTo(gap.toNanos())
                    .isLessThan(recorder.longestWriteGapNanos()));
            assertThat(recorder.acknowledged()).isEqualTo(5);
        });
    }

    @Test
    void failedAndUnknownOperationsAreRecordedButNotCountedAsAcknowledged() {
        recorder.add(Operation.unknownWrite("c", "k", "v", 1));
        recorder.add(Operation.failedWrite("c", "k", "w", 1, 2));
        recorder.addUncounted(Operation.read("c", "k", null, 1, 2));
        assertThat(recorder.acknowledged()).isZero();
        assertThat(recorder.failures()).isEqualTo(2);
        assertThat(recorder.history().operations()).hasSize(3);
    }

    @Test
    void waitingTimesOutWithoutNewOperations() {
        write();
        assertThatThrownBy(() -> recorder.awaitMore(1, Duration.ofMillis(50), () -> "Why?"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("not within 50 ms: 1 writes and reads of clients. Why?");
    }

    private void write() {
        recorder.add(Operation.write("c", "k", "v", 1, 2));
    }

    private void read() {
        recorder.add(Operation.read("c", "k", "v", 1, 2));
    }
}
