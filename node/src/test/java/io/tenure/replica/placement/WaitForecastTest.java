package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tenure.cluster.PortLoad;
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

    /** So many requests that those which are spread evenly do not count. */
    private static final double MANY = 1e15;

    private static final ClientGroup NEAR_2 = new ClientGroup(2, MANY, MANY, nanos(Map.of(0, 102L, 1, 92L, 2, 2L)));

    @Test
    void quorumReadsWaitForTheNearestMajorityAndUseNoReadLease() {
        WaitForecast forecast =
                new WaitForecast(MEMBERS, List.of(2), DISTANCES, List.of(NEAR_2), new TreeMap<>(), false, true);
        assertThat(forecast.of(0)).isEqualTo(waits(112, 112, 112, 112));
    }

    @Test
    void aReadLeaseHolderServesTheReadsNearItAndEveryWriteWaitsForIt() {
        WaitForecast forecast = ofSdk(List.of(2), DISTANCES, NEAR_2);
        assertThat(forecast.of(0)).isEqualTo(waits(2, 2, 202, 202));
        assertThat(forecast.ofReadLease(0, 2)).isEqualTo(new ReadLeaseEffect(100 * MILLI, 90 * MILLI));
        assertThat(forecast.ofReadLease(0, 1))
                .as("in the nearest majority")
                .isEqualTo(new ReadLeaseEffect(10 * MILLI, 0));
        assertThat(forecast.ofReadLease(0, 0))
                .as("for the leader's own ports")
                .isEqualTo(new ReadLeaseEffect(10 * MILLI, 0));
    }

    @Test
    void aReadCostsTheTripToTheLeaderAndAWriteAlsoTheTripToAMajority() {
        ClientGroup near0 = new ClientGroup(0, 3 * MANY, MANY, nanos(Map.of(0, 1L, 1, 11L, 2, 101L)));
        WaitForecast forecast = ofSdk(List.of(), DISTANCES, near0, NEAR_2);
        assertThat(forecast.of(0)).isEqualTo(waits((3 * 1 + 102) / 4.0, 102, (1 + 102) / 2.0 + 10, 112));
        assertThat(forecast.of(2)).isEqualTo(waits((3 * 101 + 2) / 4.0, 101, (101 + 2) / 2.0 + 90, 191));
        assertThat(forecast.meanNanos(forecast.of(0))).isCloseTo((4 * 26.25 + 2 * 61.5) / 6 * MILLI, within(1.0));
    }

    @Test
    void earlyCommitShortensOnlyTheWritesOfClientsNearAFollower() {
        WaitForecast forecast =
                new WaitForecast(MEMBERS, List.of(), DISTANCES, List.of(NEAR_2), new TreeMap<>(), true, false);

        assertThat(forecast.of(0)).isEqualTo(waits(102, 102, 102, 102));
        assertThat(forecast.of(2)).isEqualTo(waits(2, 2, 92, 92));
    }

    @Test
    void aReadThroughTheLeadersOwnPortWaitsForAMajorityUnlessItHasAReadLease() {
        PortLoad reads = new PortLoad((long) MANY, 0);
        assertThat(ofPortOfNode2(List.of(), reads).of(2).readMeanNanos()).isEqualTo(90 * MILLI);
        assertThat(ofPortOfNode2(List.of(), reads).of(0).readMeanNanos()).isEqualTo(100 * MILLI);
        assertThat(ofPortOfNode2(List.of(2), reads).of(2).readMeanNanos()).isZero();
        assertThat(ofPortOfNode2(List.of(1), reads).of(0).readMeanNanos())
                .as("a port uses no other member's read lease")
                .isEqualTo(100 * MILLI);
    }

    @Test
    void aHundredRequestsAreSpreadEvenlyOverTheVoters() {
        WaitForecast idle = ofSdk(List.of(), DISTANCES);
        assertThat(idle.reads() + idle.writes()).isZero();
        assertThat(idle.of(1)).isEqualTo(waits(110 / 3.0, 90, 100 / 3.0 + 10, 100));

        WaitForecast busy = ofPortOfNode2(List.of(), new PortLoad(50, 150));
        assertThat(List.of(busy.reads(), busy.writes())).containsExactly(50.0, 150.0);
        assertThat(busy.of(1)).isEqualTo(waits((110 / 3.0 + 90) / 2, 90, (130 / 3.0 + 3 * 100) / 4, 100));
    }

    @Test
    void noClientIsAssumedAtAnUnmeasuredMember() {
        WaitForecast forecast = ofSdk(List.of(), new Distances(new TreeMap<>(Map.of(0, nanos(Map.of(1, 10L))))));
        assertThat(forecast.of(0)).isEqualTo(waits(10, 10, 15, 20));
        assertThat(forecast.of(2)).isNull();
    }

    @Test
    void anUnmeasuredRoundTripIsEstimatedThroughTheNearestMember() {
        ClientGroup near0 = new ClientGroup(0, MANY, MANY, nanos(Map.of(0, 5L)));
        assertThat(ofSdk(List.of(), DISTANCES, near0).of(2)).isEqualTo(waits(105, 105, 195, 195));
    }

    @Test
    void aFewDistantRequestsDoNotRaiseTheP99() {
        ClientGroup near0 = new ClientGroup(0, 1000 * MANY, 0, nanos(Map.of(0, 1L)));
        assertThat(ofSdk(List.of(), DISTANCES, near0, NEAR_2).of(0).readP99Nanos())
                .isEqualTo(MILLI);
    }

    @Test
    void thereIsNoForecastUntilAMajorityIsMeasured() {
        Distances none = new Distances(new TreeMap<>());
        assertThat(ofSdk(List.of(), none).of(0)).isNull();
        assertThat(new WaitForecast(List.of(0), List.of(), none, List.of(), new TreeMap<>(), false, false).of(0))
                .isEqualTo(waits(0, 0, 0, 0));
    }

    private static WaitForecast ofSdk(List<Integer> holders, Distances distances, ClientGroup... groups) {
        return new WaitForecast(MEMBERS, holders, distances, List.of(groups), new TreeMap<>(), false, false);
    }

    private static WaitForecast ofPortOfNode2(List<Integer> holders, PortLoad load) {
        return new WaitForecast(MEMBERS, holders, DISTANCES, List.of(), new TreeMap<>(Map.of(2, load)), false, false);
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
