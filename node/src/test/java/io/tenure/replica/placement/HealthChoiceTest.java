package io.tenure.replica.placement;

import static io.tenure.replica.placement.LeaderChoice.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.HealthReport;
import io.tenure.protocol.LinkState;
import io.tenure.replica.placement.ClusterHealth.Standing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 0 leads, nodes 1 and 2 vote too, and node 3 is a learner. Times are in seconds. */
final class HealthChoiceTest {
    private static final long SECOND = 1_000_000_000;

    private final Map<Integer, HealthReport> reports = new HashMap<>();
    private final ClusterHealth health = new ClusterHealth(List.of(0, 1, 2), List.of(3), reports, SECOND / 4);
    private final LeaderChoice ranks = new LeaderChoice(10 * SECOND, Map.of(0, 2, 1, 0, 2, 1));
    private final HealthChoice choice = new HealthChoice(0, ranks);
    private boolean areFit = true;

    HealthChoiceTest() {
        for (int node = 0; node < 4; node++) {
            reports.put(
                    node,
                    new HealthReport(new HashMap<>(), Set.of(), 1_000_000, true, false, HealthReport.Majority.NONE));
            for (int peer = 0; peer < 4; peer++) {
                link(node, peer, LinkState.GOOD);
            }
        }
    }

    @Test
    void candidatesRankByReachableVotersThenHealthThenReachableLearners() {
        link(0, 3, LinkState.CUT);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.REACHES_MORE);
        fsync(1, 500);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.WORSE);
        link(0, 2, LinkState.CUT);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.REACHES_MORE);
        assertThat(health.reachedOnlyBy(1, 0)).containsExactly(2, 3);
    }

    @Test
    void reachingAnExtraVoterOverABadLinkDoesNotMakeACandidateBetter() {
        link(0, 2, LinkState.CUT);
        link(1, 2, LinkState.BAD);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.EQUAL);
    }

    @Test
    void aNodeIsHealthyOnlyIfItReachesAMajorityOverLinksThatBothEndsReportAsGood() {
        link(0, 1, LinkState.BAD);
        link(0, 2, LinkState.SATURATED);
        assertThat(health.isHealthy(0)).isTrue();
        link(2, 0, LinkState.BAD);
        assertThat(health.isHealthy(0)).isFalse();
    }

    @Test
    void aRivalWhoseLinksLosePacketsTooIsNoEscapeFromBadLinks() {
        link(0, 1, LinkState.BAD);
        link(0, 2, LinkState.BAD);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.HEALTHIER);

        reports.put(
                2,
                new HealthReport(
                        reports.get(2).links(), Set.of(1), 1_000_000, true, false, HealthReport.Majority.NONE));
        assertThat(health.compare(1, 0)).isEqualTo(Standing.EQUAL);

        fsync(0, 500);
        assertThat(health.compare(1, 0)).as("from a slow disk").isEqualTo(Standing.HEALTHIER);
    }

    @Test
    void aLinkCountsAsFlappingOnlyIfBothEndsReportIt() {
        link(2, 0, LinkState.FLAPPING);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.EQUAL);
        link(0, 2, LinkState.FLAPPING);
        assertThat(health.compare(1, 0)).isEqualTo(Standing.REACHES_MORE);
    }

    @Test
    void aDiskIsSlowOnlyIfItExceedsTheThresholdAndIsMuchSlowerThanItsPeers() {
        fsync(0, 250);
        assertThat(health.hasSlowDisk(0)).isFalse();
        fsync(0, 400);
        assertThat(health.hasSlowDisk(0)).isTrue();
        fsync(1, 100);
        reports.remove(2);
        assertThat(health.hasSlowDisk(0)).isFalse();
    }

    @Test
    void betterConnectivityMovesLeadershipAfterThreeSecondsIfTheTargetIsThenEligible() {
        link(0, 2, LinkState.CUT);
        choose(0);
        link(0, 2, LinkState.GOOD);
        choose(1);
        link(0, 2, LinkState.CUT);
        areFit = false;
        choose(2);
        areFit = true;
        assertThat(List.of(choose(4), choose(5))).containsExactly(NOBODY, 1);
    }

    @Test
    void leadershipMovesToTheHighestRankedHealthierNodeAfterFiveSecondsDespiteMissedReports() {
        fsync(0, 500);
        choose(0);
        HealthReport missed = reports.remove(2);
        assertThat(choose(4)).isEqualTo(NOBODY);
        reports.put(2, missed);
        assertThat(choose(5)).isEqualTo(2);
    }

    @Test
    void onlyFailuresOfTheLastTenMinutesDoubleTheWaitBeforeATransfer() {
        ranks.onFailure(0, 1);
        choice.onFailedTransfer(100 * SECOND, 1);
        link(0, 2, LinkState.CUT);
        assertThat(List.of(choose(600), choose(605), choose(606))).containsExactly(NOBODY, NOBODY, 1);
    }

    @Test
    void anUnhealthyLeaderResignsAfterOneFailedAndOneRefusedTransfer() {
        fsync(0, 500);
        choose(0);
        choice.onFailedTransfer(6 * SECOND, choose(5));
        areFit = false;
        assertThat(List.of(choose(6), choose(7), choose(8))).containsExactly(NOBODY, NOBODY, HealthChoice.RESIGN);
    }

    @Test
    void aLeaderDoesNotResignUnlessTheOthersCanDoWithoutIt() {
        fsync(0, 500);
        areFit = false;
        link(1, 2, LinkState.BAD);
        assertThat(List.of(choose(0), choose(5), choose(6), choose(7))).containsOnly(NOBODY);
        link(1, 2, LinkState.GOOD);
        reports.put(2, new HealthReport(reports.get(2).links(), Set.of(), 0, false, false, HealthReport.Majority.NONE));
        assertThat(choose(8)).isEqualTo(NOBODY);
    }

    @Test
    void aSlowLeaderReliesOnItsRivalsReportForAVoterThatItDoesNotReach() {
        fsync(0, 800);
        link(0, 2, LinkState.CUT);
        reports.remove(2);
        assertThat(List.of(choose(0), choose(20))).containsOnly(NOBODY);
        reports.put(1, new HealthReport(reports.get(1).links(), Set.of(), 0, true, false, HealthReport.Majority.FAST));
        assertThat(choose(21)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"5, false", "60, true"})
    void onlyALeaderThatWasSaturatedToItsEndCountsAsTried(long successorSeconds, boolean isWorthATry) {
        SaturatedLeaders leaders = new SaturatedLeaders();
        link(0, 1, LinkState.SATURATED);
        link(1, 2, LinkState.SATURATED);
        leaders.observe(0, health, 1);
        link(1, 2, LinkState.GOOD);
        link(0, 2, LinkState.SATURATED);
        leaders.observe(successorSeconds * SECOND, health, 0);
        assertThat(leaders.isWorthATry(health, 0, Map.of(2, 1L << 20))).isEqualTo(isWorthATry);
    }

    private int choose(long seconds) {
        return choice.choose(seconds * SECOND, new Rivals(health, 0, true, Rivals.Trouble.NONE), voter -> areFit);
    }

    private void link(int from, int to, LinkState state) {
        reports.get(from).links().put(to, state);
    }

    private void fsync(int node, long millis) {
        reports.put(
                node,
                new HealthReport(
                        reports.get(node).links(),
                        Set.of(),
                        millis * 1_000_000,
                        true,
                        false,
                        HealthReport.Majority.NONE));
    }
}
