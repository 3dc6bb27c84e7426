package io.tenure.bench.measure.geo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.history.Operation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measuring")
final class RecordedFaultTest {
    private static final long MILLI = 1_000_000;

    private final RecordedFault crash = new RecordedFault("crash", "a", "a", 10_000, 10_010, 14_000, "b");

    /** Returns a recording with a write every 10 ms, except between {@code quietFrom} and {@code quietTo}. */
    private static ClientRecording client(String region, long begin, long end, long quietFrom, long quietTo) {
        List<Operation> operations = new ArrayList<>();
        for (long at = begin; at <= end; at += 10) {
            if (at <= quietFrom || at >= quietTo) {
                operations.add(Operation.write("", "", "", (at - 2) * MILLI, at * MILLI));
            }
        }
        return new ClientRecording(region, begin * MILLI, end * MILLI, "", operations);
    }

    @Test
    void recordingsFromSeveralHostsAreMergedIntoOneTimeline() {
        FaultTimeline timeline = crash.with(
                List.of(client("a", 7_000, 30_000, 10_000, 11_500), client("b", 8_000, 30_000, 10_100, 10_900)), 6);
        assertThat(timeline.beginMillis()).isEqualTo(-2_000);
        assertThat(timeline.mendedMillis()).isEqualTo(4_000);
        assertThat(timeline.endMillis()).isEqualTo(10_000);
        assertThat(timeline.seen("a", true)).map(Impact::gapMillis).hasValue(1_500.0);
        assertThat(timeline.seen("b", true)).map(Impact::gapMillis).hasValue(800.0);
        assertThat(timeline.seen("b", true)).map(Impact::usualGapMillis).hasValue(10.0);
    }

    @Test
    void aRecordingThatDoesNotCoverTheWholeFaultIsRejected() {
        for (ClientRecording client :
                List.of(client("a", 10_500, 30_000, 0, 0), client("a", 7_000, 13_000, 10_000, 11_000))) {
            assertThatThrownBy(() -> crash.with(List.of(client), 6))
                    .hasMessageStartingWith("the clients did not see all of the crash");
        }
    }
}
