package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.TransferCause;
import io.tenure.raft.lease.Release;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderHoldTest {
    private final LeaderHold hold = new LeaderHold(1);

    @ParameterizedTest
    @CsvSource({"LATENCY, PT10M", "OPERATOR, PT1H", "OTHER, PT0S"})
    void theCauseDecidesTheLengthOfAHold(TransferCause cause, Duration length) {
        hold.onStep(100, timeoutNow(4, cause), 5);

        assertThat(hold.leftNanos(100, 5)).isEqualTo(length.toNanos());
        assertThat(hold.leftNanos(101 + length.toNanos(), 5)).isZero();
        assertThat(hold.leftNanos(100, 6)).as("in a later term").isZero();
    }

    @Test
    void aLateTimeoutNowStartsNoHold() {
        hold.onStep(100, timeoutNow(3, TransferCause.OPERATOR), 5);

        assertThat(hold.leftNanos(100, 5)).isZero();
    }

    private static Input timeoutNow(long term, TransferCause cause) {
        return new Input.Receive(0, new Message.TimeoutNow(term, new Release(0, term, 0), cause));
    }
}
