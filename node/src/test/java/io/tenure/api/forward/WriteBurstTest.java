package io.tenure.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WriteBurstTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private int wakeups;
    private final WriteBurst burst = new WriteBurst(loop.eventLoop(), () -> wakeups++);

    @Test
    void aFewWritesAreNeverPostponed() {
        assertThat(Stream.of(1, 31, 31, 0).map(this::isPostponedAfterPoll)).containsOnly(false);
    }

    @Test
    void aBurstIsSentAfterTheFirstPollWithFewWrites() {
        assertThat(Stream.of(64, 32, 3).map(this::isPostponedAfterPoll)).containsExactly(true, true, false);
        assertThat(wakeups).isEqualTo(2);
    }

    @Test
    void anEndlessBurstIsSentInBatches() {
        assertThat(Stream.of(64, 64, 64, 64, 64, 64).map(this::isPostponedAfterPoll))
                .containsExactly(true, true, false, true, true, false);
    }

    private boolean isPostponedAfterPoll(int writes) {
        IntStream.range(0, writes).forEach(i -> burst.onWrite());
        loop.runPendingTasks();
        return burst.postponesTurn();
    }
}
