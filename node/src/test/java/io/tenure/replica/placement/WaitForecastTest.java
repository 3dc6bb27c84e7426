package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.ClientGroup;
import io.tenure.model.status.Placement.ReadLeaseEffect;
import io.tenure.model.status.Placement.Waits;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three members: 0 and 1 are 10 ms from each other, 2 is 100 ms from 0 and 90 ms from 1. */
final class WaitForecastTest {
    private static final long MILLI = 1_000_000;
    private static final List<Integer> MEMBERS = List.of(0, 1, 2);

    /** A round trip that only one side has measured applies in both directions. */
    private static final Distances DISTANCES = new Distances(new TreeMap<>(Map.of(
            0, nanos(Map.of(1, 10L, 2, 100L)),
            1, nanos(Map.of(2, 90L)))));

    @Test
    void quorumReadsWaitForTheNearestMajorityAndUseNoReadLease() {
        ClientGroup near2 = new ClientGroup(2, 100, 100, nanos(Map.of(0, 102L, 1, 92L, 2, 2L)));
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(2), DISTANCES, List.of(near2), false, true);
        assertThat(forecast.of(0)).isEqualTo(waits(112, 112, 112, 112));
    }

    @Test
    void aReadLeaseHolderServesTheReadsNearItAndEveryWriteWaitsForIt() {
        ClientGroup near2 = new ClientGroup(2, 100, 100, nanos(Map.of(0, 102L, 1, 92L, 2, 2L)));
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(2), DISTANCES, List.of(near2), false, false);
        assertThat(forecast.of(0)).isEqualTo(waits(2, 2, 202, 202));
        assertThat(forecast.ofReadLease(0, 2)).isEqualTo(new ReadLeaseEffect(100 * MILLI, 90 * MILLI));
        assertThat(forecast.ofReadLease(0, 1))
                .as("in the nearest majority")
                .isEqualTo(new ReadLeaseEffect(10 * MILLI, 0));
    }

    @Test
    void aReadCostsTheTripToTheLeaderAndAWriteAlsoTheTripToAMajority() {
        ClientGroup near0 = new ClientGroup(0, 300, 100, nanos(Map.of(0, 1L, 1, 11L, 2, 101L)));
        ClientGroup near2 = new ClientGroup(2, 100, 100, nanos(Map.of(0, 102L, 1, 92L, 2, 2L)));
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(near0, near2), false, false);
        assertThat(forecast.of(0)).isEqualTo(waits((3 * 1 + 102) / 4.0, 102, (1 + 102) / 2.0 + 10, 112));
        assertThat(forecast.of(2)).isEqualTo(waits((3 * 101 + 2) / 4.0, 101, (101 + 2) / 2.0 + 90, 191));
        assertThat(forecast.meanNanos(forecast.of(0))).isEqualTo((400 * 26.25 + 200 * 61.5) / 600 * MILLI);
    }

    @Test
    void earlyCommitShortensOnlyTheWritesOfClientsNearAFollower() {
        ClientGroup near2 = new ClientGroup(2, 100, 100, nanos(Map.of(0, 102L, 1, 92L, 2, 2L)));
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(near2), true, false);

        assertThat(forecast.of(0)).isEqualTo(waits(102, 102, 102, 102));
        assertThat(forecast.of(2)).isEqualTo(waits(2, 2, 92, 92));
    }

    @Test
    void withoutRequestsOneClientIsAssumedAtEachMember() {
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(), false, false);
        assertThat(forecast.reads() + forecast.writes()).isZero();
        assertThat(forecast.of(1)).isEqualTo(waits(100 / 3.0, 90, 100 / 3.0 + 10, 100));
    }

    @Test
    void noClientIsAssumedAtAnUnmeasuredMember() {
        Distances two = new Distances(new TreeMap<>(Map.of(0, nanos(Map.of(1, 10L)))));
        WaitForecast forecast = new WaitForecast(MEMBERS, List.of(), two, List.of(), false, false);
        assertThat(forecast.of(0)).isEqualTo(waits(5, 10, 15, 20));
        assertThat(forecast.of(2)).isNull();
    }

    @Test
    void anUnmeasuredRoundTripIsEstimatedThroughTheNearestMember() {
        ClientGroup near0 = new ClientGroup(0, 1, 1, nanos(Map.of(0, 5L)));
        assertThat(new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(near0), false, false).of(2))
                .isEqualTo(waits(105, 105, 195, 195));
    }

    @Test
    void aFewDistantRequestsDoNotRaiseTheP99() {
        ClientGroup near0 = new ClientGroup(0, 1000, 0, nanos(Map.of(0, 1L)));
        ClientGroup near2 = new ClientGroup(2, 1, 0, nanos(Map.of(0, 100L)));
        Waits waits = new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(near0, near2), false, false).of(0);
        assertThat(waits.readP99Nanos()).isEqualTo(MILLI);
    }

    @Test
    void thereIsNoForecastUntilAMajorityIsMeasured() {
        Distances none = new Distances(new TreeMap<>());
        assertThat(new WaitForecast(MEMBERS, List.of(), none, List.of(), false, false).of(0))
                .isNull();
        assertThat(new WaitForecast(List.of(0), List.of(), none, List.of(), false, false).of(0))
                .isEqualTo(waits(0, 0, 0, 0));
    }

    private static Waits waits(double readMean, double readP99, double writeMean, double writeP99) {
        return new Waits(
                Math.round(readMean * MILLI),
                Math.round(readP99 * MILLI),
                Math.round(writeMean * MILLI),
                Math.round(writeP99 * MILLI));
    }

    private static SortedMap<Integer, Long> nanos(Map<Integer, Long> millis) {
        SortedMap<Integer, Long> nanos = new TreeMap<>();
        millis.forEach((node, each) -> nanos.put(node, each * MILLI));
        return nanos;
    }
}
