package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.NotDoneException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransfersTest {
    private final List<String> warnings = new ArrayList<>();
    private int attempts;

    @Test
    void aTimedOutLeadershipTransferIsReportedAndRepeated() throws InterruptedException {
        Transfers.retry(this::failOnce, Await.TIMEOUT, warnings::add);
        assertThat(attempts).isEqualTo(2);
        assertThat(warnings).containsExactly("retrying a leadership transfer that was not done: too slow");
    }

    @Test
    void aFailureAfterTheDeadlineIsThrown() {
        assertThatThrownBy(() -> Transfers.retry(this::failOnce, Duration.ZERO, warnings::add))
                .isInstanceOf(NotDoneException.class);
    }

    private void failOnce() {
        if (++attempts == 1) {
            throw new NotDoneException("not done: too slow");
        }
    }
}
