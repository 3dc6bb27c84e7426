package io.tenure.client.logic.request;

import static io.tenure.client.logic.LogicScript.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.client.logic.value.Result;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the send window with a simulated bulk writer whose commits cross one link with a fixed rate and round trip. */
class SendWindowTest {
    private static final int RUN_MILLIS = 20_000;

    private record Commit(Sent write, long atNanos) {}

    private final LogicScript script = new LogicScript(1);
    private final Queue<Commit> commits = new ArrayDeque<>();
    private long queueNanosMax;

    @ParameterizedTest
    @CsvSource({"20, 93, 102400", "50, 93, 102400", "20, 400, 102400", "500, 248, 102400", "20, 93, 2000"})
    void theSendWindowFillsTheLinkAndKeepsItsQueueShort(int megabits, int roundTripMillis, int valueBytes) {
        assertThat(utilization(megabits, roundTripMillis, valueBytes, 1_000, 60_000))
                .isGreaterThan(0.85);
        assertThat(queueNanosMax / MILLIS).isLessThan(450);
    }

    @Test
    void writesThatTheLinkCannotCarryInTimeFailAsNotDone() {
        assertThat(utilization(20, 93, 100 << 10, 200, 3_000)).isGreaterThan(0.85);
        assertThat(script.results.values())
                .filteredOn(Result.Failed.class::isInstance)
                .extracting(result -> ((Result.Failed) result).failure())
                .containsOnly(Result.Failure.NOT_DONE);
    }

    /** Returns the share of the link that carried writes which succeeded. */
    private double utilization(int megabits, int roundTripMillis, int valueBytes, int outstanding, int timeoutMillis) {
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        long writeNanos = valueBytes * 8_000L / megabits;
        long freeAtNanos = 0;
        int started = 0;
        for (int millis = 0; millis < RUN_MILLIS; millis++) {
            for (; started < script.results.size() + outstanding; started++) {
                long deadlineNanos = script.now + timeoutMillis * MILLIS;
                script.logic.write(script.now, LogicScript.utf8("k"), value, deadlineNanos, null);
            }
            script.pass(1);
            for (Sent sent = script.sent.poll(); sent != null; sent = script.sent.poll()) {
                if (sent.request().hasSet()) {
                    queueNanosMax = Math.max(queueNanosMax, freeAtNanos - script.now);
                    freeAtNanos = Math.max(freeAtNanos, script.now) + writeNanos;
                    commits.add(new Commit(sent, freeAtNanos + roundTripMillis * MILLIS));
                } else if (sent.request().hasOpenSession()) {
                    script.grant(sent, LogicScript.SESSION, 16_384);
                } else {
                    script.done(sent);
                }
            }
            while (!commits.isEmpty() && commits.element().atNanos() <= script.now) {
                script.done(commits.remove().write());
            }
        }
        long written = script.results.values().stream()
                .filter(Result.Written.class::isInstance)
                .count();
        return (double) written * writeNanos / (RUN_MILLIS * MILLIS);
    }
}
