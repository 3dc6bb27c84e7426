package io.tenure.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class CountdownTest {
    private final MockTicker time = Ticker.newMockTicker();
    private final EmbeddedChannel channel =
            EmbeddedChannel.builder().ticker(time).build();
    private final AtomicInteger expiries = new AtomicInteger();
    private final Countdown countdown = new Countdown(channel.eventLoop(), 10_000, expiries::incrementAndGet);

    @Test
    void onlyTheWaitsForTheOtherSideAddUp() {
        countdown.start();
        assertThat(expiriesAfter(6_000)).isZero();
        countdown.stop();
        assertThat(expiriesAfter(60_000)).isZero();
        countdown.start();
        assertThat(expiriesAfter(3_999)).isZero();
        assertThat(expiriesAfter(1)).isOne();
    }

    @Test
    void aPausedNodeGetsOneChanceToReadWhatHasArrived() {
        countdown.start();
        assertThat(expiriesAfter(20_000)).isZero();
        assertThat(expiriesAfter(20_000)).isOne();
    }

    private int expiriesAfter(long millis) {
        time.advance(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        return expiries.get();
    }
}
