package io.tenure.bench.harness.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Checks arrival times exactly, which a test on the real clock cannot do on a busy machine. */
final class RelayLinkTest {
    private final RelayLink link = new RelayLink(new SplittableRandom(1));

    @Test
    void bytesArriveAfterTheDelay() {
        link.set(LinkConditions.delayed(Duration.ofMillis(30)));
        assertThat(link.arrivalNanos(8, 5, 5)).isEqualTo(30_000_005);
    }

    @Test
    void bytesQueueBehindEarlierBytesWhenBandwidthIsLimited() {
        link.set(new LinkConditions(Duration.ZERO, Duration.ZERO, 1_000_000, Cut.NONE));
        long now = System.nanoTime();
        assertThat(link.arrivalNanos(250_000, now, now) - now).isEqualTo(250_000_000);
        assertThat(link.arrivalNanos(250_000, now, now) - now).isEqualTo(500_000_000);
    }
}
