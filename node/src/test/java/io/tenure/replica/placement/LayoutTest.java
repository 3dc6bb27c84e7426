package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.status.Placement;
import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The round trips are those of the benchmark's matrices gcp3 and gcp5. */
final class LayoutTest {
    private static final List<Integer> THREE = List.of(0, 1, 2);
    private static final List<Integer> FIVE = List.of(0, 1, 2, 3, 4);

    /** The US, Europe and Asia. */
    private static final Distances GCP3 = distances(new double[][] {{}, {93}, {155.3, 230.5}});

    /** The east, center and west of the US, Europe and Asia. */
    private static final Distances GCP5 =
            distances(new double[][] {{}, {33.5}, {67.3, 35}, {93, 104.9, 141}, {155.3, 126.9, 88.3, 230.5}});

    @Test
    void latencyIsForecastForEachMemberInEachClusterLayout() {
        Configuration members = Configuration.founding(THREE.stream()
                .map(id -> new Member(id, Member.Role.VOTER, "", "", "", 0, 0, id == 1))
                .toList());

        assertThat(LayoutForecasts.of(members, GCP3, 0, true, false))
                .map(LayoutTest::text)
                .containsExactly(
                        "current, all: [0/93, 0/93, 155/248], wait 93",
                        "default, all: [0/93, 93/93, 155/155], wait 93",
                        "read leases, all: [0/155, 0/248, 0/248], wait 155",
                        "prefix leases, leased: [0/155, 0/248, 0/248], wait 155",
                        "prefix leases, other: [0/93, 93/93, 155/155], wait 93",
                        "local voters, far learners, leased: [0/155, 0/248, 0/311], wait 0",
                        "local voters, far learners, other: [0/0, 93/93, 155/155], wait 0");
    }

    @Test
    void quorumReadsWaitForAMajorityExceptAtOneOfThreeVoters() {
        assertThat(LayoutForecasts.of(Configuration.ofVoters(THREE), GCP3, 0, false, true))
                .map(LayoutTest::text)
                .hasSize(2)
                .startsWith("current, all: [93/93, 93/186, 155/248], wait 0");
        assertThat(millis(new Layout(GCP5, FIVE, 1, List.of(2), false, true).readNanos(2)))
                .isEqualTo(70);
    }

    @Test
    void withFiveVotersEarlyCommitSpeedsUpOnlyDistantFollowers() {
        assertThat(writes(new Layout(GCP5, FIVE, 1, List.of(), false))).containsExactly(69L, 35L, 70L, 140L, 162L);
        assertThat(writes(new Layout(GCP5, FIVE, 1, List.of(), true))).containsExactly(69L, 35L, 70L, 116L, 127L);
    }

    @Test
    void aLearnerDoesNotCountTowardTheEarlyCommitMajority() {
        assertThat(writes(new Layout(GCP5, THREE, 1, List.of(), true))).containsExactly(34L, 34L, 35L, 116L, 127L);
    }

    @Test
    void earlyCommitGainsNothingWithTwoVoters() {
        assertThat(millis(new Layout(GCP3, List.of(0, 1), 0, List.of(), true).writeNanos(1)))
                .isEqualTo(186);
    }

    @Test
    void anUnmeasuredMemberMakesOnlyItsOwnLatencyUnknownUnlessItHoldsAReadLease() {
        Distances two = distances(new double[][] {{}, {93}});
        Layout layout = new Layout(two, THREE, 0, List.of(), true);

        assertThat(millis(layout.writeNanos(1))).isEqualTo(93);
        assertThat(layout.writeNanos(2)).isEqualTo(Distances.UNKNOWN);
        assertThat(layout.readNanos(2)).isEqualTo(Distances.UNKNOWN);
        assertThat(new Layout(two, THREE, 0, List.of(2), true).writeNanos(1)).isEqualTo(Distances.UNKNOWN);
    }

    private static List<Long> writes(Layout layout) {
        return FIVE.stream().map(id -> millis(layout.writeNanos(id))).toList();
    }

    private static String text(Placement.LayoutForecast forecast) {
        List<String> latencies = forecast.latencies().stream()
                .map(each -> millis(each.readNanos()) + "/" + millis(each.writeNanos()))
                .toList();
        return forecast.name() + ", " + forecast.keys() + ": " + latencies + ", wait "
                + millis(forecast.readWaitNanosMax());
    }

    private static long millis(long nanos) {
        return Math.round(nanos / 1e6);
    }

    private static Distances distances(double[][] millis) {
        SortedMap<Integer, SortedMap<Integer, Long>> nanos = new TreeMap<>();
        for (int from = 0; from < millis.length; from++) {
            nanos.put(from, new TreeMap<>());
            for (int to = 0; to < from; to++) {
                nanos.get(from).put(to, Math.round(millis[from][to] * 1e6));
            }
        }
        return new Distances(nanos);
    }
}
