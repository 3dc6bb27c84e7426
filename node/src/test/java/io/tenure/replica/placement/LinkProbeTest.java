package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.Ping;
import io.tenure.protocol.LinkState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The link's normal round-trip time is 100 ms. */
final class LinkProbeTest {
    private static final long MILLI = 1_000_000;

    private long now;
    private long carriedBytes;
    private long bytesPerPing;
    private long queuedBytes;
    private boolean isExcused;
    private final LinkProbe probe = new LinkProbe(0, new LinkLoad(0, () -> carriedBytes, () -> queuedBytes));

    @BeforeEach
    void measureTheDistance() {
        assertThat(probe.state(now)).isNull();
        assertThat(after(1, 100)).isEqualTo(LinkState.GOOD);
    }

    @Test
    void threeLatePongsAmongTwentyMakeALinkBadUntilThirtyArePunctual() {
        after(2, 300);
        assertThat(after(17, 100)).isEqualTo(LinkState.GOOD);
        assertThat(after(1, 300)).isEqualTo(LinkState.BAD);
        assertThat(after(29, 299)).isEqualTo(LinkState.BAD);
        assertThat(after(1, 100)).isEqualTo(LinkState.GOOD);
    }

    @Test
    void olderLatePongsAreForgotten() {
        after(2, 300);
        after(18, 100);
        assertThat(after(1, 300)).isEqualTo(LinkState.GOOD);
    }

    @Test
    void aLatePongSpeedsUpThePingsForAWhile() {
        after(1, 300);
        assertThat(probe.pingDueNanos() - now).isEqualTo(-750 * MILLI);
        after(20, 100);
        assertThat(probe.pingDueNanos()).isEqualTo(now);
    }

    @Test
    void pongsThatArriveTogetherCountOnceAndKeepTheBaseRoundTrip() {
        cutFor(12);
        assertThat(after(1, 300)).isEqualTo(LinkState.GOOD);
        assertThat(probe.distanceNanos()).isEqualTo(100 * MILLI);
    }

    @Test
    void aSecondOutageMarksALinkAsFlappingUntilItIsStable() {
        cutFor(4);
        assertThat(after(25, 100)).isEqualTo(LinkState.GOOD);
        cutFor(4);
        assertThat(after(29, 100)).isEqualTo(LinkState.FLAPPING);
        assertThat(after(1, 100)).isEqualTo(LinkState.GOOD);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1 << 20})
    void fourShortOutagesMarkALinkAsFlappingEvenUnderLoad(long bytes) {
        bytesPerPing = bytes;
        isExcused = bytes > 0;
        assertThat(afterDelays(3, 400, false).reaches()).isTrue();
        assertThat(afterDelays(1, 400, false)).isEqualTo(LinkState.FLAPPING);
        assertThat(after(27, 100)).isEqualTo(LinkState.FLAPPING);
        after(3, 100);
        assertThat(afterDelays(3, 400, false).reaches()).isTrue();
    }

    @Test
    void whileOtherMessagesArriveOnlyLongDelaysWithoutLoadAreOutages() {
        assertThat(afterDelays(8, 1400, true).reaches()).isTrue();
        bytesPerPing = 1 << 20;
        assertThat(afterDelays(8, 1900, true).reaches()).isTrue();
        bytesPerPing = 0;
        assertThat(afterDelays(4, 1900, true)).isEqualTo(LinkState.FLAPPING);
    }

    @Test
    void pausesOfThePeerAreNoOutages() {
        isExcused = true;
        assertThat(afterDelays(8, 1900, false)).isEqualTo(LinkState.GOOD);
    }

    @Test
    void aPauseOfThisNodeIsNotTheFaultOfTheLink() {
        for (int i = 0; i < 3; i++) {
            Ping ping = probe.ping(now);
            now += 5000 * MILLI;
            probe.onPause(now, 4900 * MILLI);
            probe.onPong(now, ping.number(), false);
        }
        assertThat(probe.state(now)).isEqualTo(LinkState.GOOD);
    }

    @Test
    void delaysUnderLoadMeanSaturationAndKeepTheBaseRoundTrip() {
        bytesPerPing = 128 << 10;
        assertThat(after(20, 100)).isEqualTo(LinkState.GOOD);
        assertThat(after(120, 600)).isEqualTo(LinkState.SATURATED);
        assertThat(probe.distanceNanos()).isEqualTo(100 * MILLI);
        assertThat(after(6, 100)).isEqualTo(LinkState.GOOD);
        queuedBytes = 1 << 20;
        assertThat(after(3, 100)).isEqualTo(LinkState.SATURATED);
    }

    @Test
    void latePongsOnAFullUplinkLeaveTheLinkStateUnchanged() {
        isExcused = true;
        assertThat(after(10, 600)).isEqualTo(LinkState.GOOD);
        isExcused = false;
        after(3, 600);
        isExcused = true;
        after(20, 100);
        after(1, 600);
        assertThat(after(20, 100)).isEqualTo(LinkState.BAD);
    }

    @Test
    void repeatedAndUnknownPongsAreIgnored() {
        for (long number : new long[] {0, 1, Long.MAX_VALUE}) {
            assertThat(probe.onPong(now, number, false)).isEqualTo(Distances.UNKNOWN);
        }
    }

    /** Sends one ping per second for this long, and returns the link's state. */
    private LinkState after(int seconds, long roundTripMillis) {
        for (int i = 0; i < seconds; i++) {
            carriedBytes += bytesPerPing;
            probe.onPong(now + roundTripMillis * MILLI, probe.ping(now).number(), isExcused);
            now += 1000 * MILLI;
        }
        return probe.state(now);
    }

    /** Lets late and punctual pongs alternate, and returns the link's state. */
    private LinkState afterDelays(int count, long roundTripMillis, boolean hasHeartbeats) {
        for (int i = 0; i < count; i++) {
            carriedBytes += bytesPerPing;
            Ping ping = probe.ping(now);
            for (long millis = 0; hasHeartbeats && millis < roundTripMillis; millis += 100) {
                probe.onMessage(now + millis * MILLI);
            }
            now += roundTripMillis * MILLI;
            probe.onPong(now, ping.number(), isExcused);
            after(1, 100);
        }
        return probe.state(now);
    }

    private void cutFor(int seconds) {
        List<Ping> waiting = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            waiting.add(probe.ping(now));
            now += 1000 * MILLI;
        }
        assertThat(probe.state(now)).isEqualTo(LinkState.CUT);
        waiting.forEach(ping -> probe.onPong(now, ping.number(), false));
    }
}
