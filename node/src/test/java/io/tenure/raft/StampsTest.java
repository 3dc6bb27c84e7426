package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests how a follower measures the staleness of its data (docs/internals/lease.md, 8.4). */
class StampsTest {
    private static final long MILLI = 1_000_000;

    private final Stamps stamps = new Stamps(new SplittableRandom(1));

    @Test
    void stalenessIsMeasuredFromWhenTheFollowerSentItsTimestamp() {
        long first = stamps.next(10 * MILLI);
        stamps.next(50 * MILLI);
        stamps.onEcho(new Message.Echo(first, 7), 7);
        assertThat(stamps.freshness().sinceNanos(7)).hasValue(10 * MILLI);
    }

    @Test
    void repliesWithinAMillisecondShareATimestamp() {
        long first = stamps.next(10 * MILLI);
        assertThat(stamps.next(10 * MILLI + 1)).isEqualTo(first);
        assertThat(stamps.next(11 * MILLI)).isNotEqualTo(first);
    }

    @Test
    void anEchoedTimestampProvesFreshnessOnlyOnceItsIndexIsApplied() {
        stamps.onEcho(new Message.Echo(stamps.next(10 * MILLI), 7), 7);
        stamps.onEcho(new Message.Echo(stamps.next(20 * MILLI), 9), 7);
        assertThat(stamps.freshness().sinceNanos(6)).isEmpty();
        assertThat(stamps.freshness().sinceNanos(8)).hasValue(10 * MILLI);
        assertThat(stamps.freshness().sinceNanos(9)).hasValue(20 * MILLI);
    }

    @Test
    void aFreshnessConfirmationForAnUnreachedIndexDoesNotDisplaceLaterOnes() {
        stamps.onConfirmed(0, 1, 1);
        stamps.onConfirmed(MILLI, 5000, 1);
        for (int i = 2; i <= 100; i++) {
            stamps.onConfirmed(i * MILLI, i, i - 1);
        }
        assertThat(stamps.freshness().sinceNanos(99)).hasValue(99 * MILLI);
    }

    @Test
    void anEchoedTimestampFromBeforeARestartIsIgnored() {
        long earlier = new Stamps(new SplittableRandom(2)).next(MILLI);
        stamps.next(10 * MILLI);
        stamps.onEcho(new Message.Echo(earlier, 7), 7);
        assertThat(stamps.freshness()).isNull();
    }

    @Test
    void aLaggingFollowerKeepsTheFreshnessConfirmationOfItsAppliedIndex() {
        for (int i = 0; i < 1000; i++) {
            stamps.onEcho(new Message.Echo(stamps.next(i * MILLI), i), 3);
        }
        assertThat(stamps.freshness().sinceNanos(3)).hasValue(3 * MILLI);
        assertThat(stamps.freshness().sinceNanos(999)).hasValue(999 * MILLI);
    }
}
