package io.tenure.replica.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.replica.placement.LeaderChoice.Candidate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes 0 and 1 have the same rank, and node 2 a higher one. Times are in seconds, and the settle time is 10. */
final class LeaderChoiceTest {
    private static final long SECOND = 1_000_000_000;
    private static final double UNKNOWN = Double.NaN;

    private final LeaderChoice choice = new LeaderChoice(10 * SECOND, Map.of(0, 1, 1, 1, 2, 5));
    private long term;

    @Test
    void leadershipGoesToTheHighestRankedNodeOnceItHasBeenHealthyLongEnough() {
        lead(0, 0);
        assertThat(choose(0, true)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(choose(9, true)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(choose(10, true)).isEqualTo(2);
    }

    @Test
    void theWaitBeforeATransferRestartsWhenTheCandidateIsUnhealthy() {
        lead(0, 0);
        choose(0, true);
        choose(9, false);
        assertThat(choose(10, true)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(choose(19, true)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(choose(20, true)).isEqualTo(2);
    }

    @Test
    void theWaitBeforeATransferDoublesWithEachFailureUpToALimit() {
        lead(0, 0);
        long now = 0;
        for (int factor : new int[] {1, 2, 4, 8, 16, 32, 64, 64}) {
            choose(now, true);
            assertThat(choose(now + 10L * factor - 1, true)).isEqualTo(LeaderChoice.NOBODY);
            now += 10L * factor;
            assertThat(choose(now, true)).isEqualTo(2);
            choice.onFailure(now * SECOND, 2);
        }
    }

    @Test
    void onlyAShortLeadershipCountsAsAFailure() {
        lead(0, 2);
        choice.onLeader(5 * SECOND, 2, term, last -> false);
        lead(6, 0);
        choose(6, true);
        assertThat(choose(25, true)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(choose(26, true)).isEqualTo(2);

        lead(26, 2);
        choice.onLeader(126 * SECOND, 2, term, last -> false);
        lead(127, 0);
        choose(127, true);
        assertThat(choose(137, true)).isEqualTo(2);
    }

    @Test
    void yieldingToAHigherRankIsNotAFailure() {
        LeaderChoice ranked = new LeaderChoice(10 * SECOND, Map.of(0, 1, 1, 2, 2, 3));
        ranked.onLeader(0, 1, 1, last -> false);
        ranked.onLeader(SECOND, 2, 2, last -> false);
        ranked.onLeader(200 * SECOND, 0, 3, last -> false);
        List<Candidate> others = List.of(new Candidate(1, true, UNKNOWN), new Candidate(2, false, UNKNOWN));
        ranked.choose(200 * SECOND, new Candidate(0, true, UNKNOWN), others, node -> true);
        assertThat(ranked.choose(210 * SECOND, new Candidate(0, true, UNKNOWN), others, node -> true))
                .isEqualTo(1);
    }

    @Test
    void amongEqualRanksAClearlyLowerLatencyWins() {
        assertThat(chosenByWait(200, 191)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(chosenByWait(200, 189)).isEqualTo(1);
        assertThat(chosenByWait(10, 5.1)).as("less than 5 ms").isEqualTo(LeaderChoice.NOBODY);
        assertThat(chosenByWait(10, 4.9)).isEqualTo(1);
        assertThat(chosenByWait(UNKNOWN, 1)).isEqualTo(LeaderChoice.NOBODY);
        assertThat(chosenByWait(100, UNKNOWN)).isEqualTo(LeaderChoice.NOBODY);
    }

    @Test
    void rankOutweighsLatency() {
        lead(0, 2);
        List<Candidate> others = List.of(new Candidate(0, true, 1e6), new Candidate(1, true, 1e6));
        choice.choose(0, new Candidate(2, true, 1e9), others, node -> true);
        assertThat(choice.choose(1000 * SECOND, new Candidate(2, true, 1e9), others, node -> true))
                .isEqualTo(LeaderChoice.NOBODY);
    }

    /** Returns the choice of leader 0, given the client latency with itself and with node 1 as leader. */
    private int chosenByWait(double presentMillis, double otherMillis) {
        LeaderChoice fresh = new LeaderChoice(10 * SECOND, Map.of(0, 0, 1, 0));
        fresh.onLeader(0, 0, 1, last -> false);
        Candidate present = new Candidate(0, true, presentMillis * 1e6);
        List<Candidate> others = List.of(new Candidate(1, true, otherMillis * 1e6));
        fresh.choose(0, present, others, node -> true);
        return fresh.choose(10 * SECOND, present, others, node -> true);
    }

    private void lead(long seconds, int node) {
        choice.onLeader(seconds * SECOND, node, ++term, last -> false);
    }

    /** Returns the choice of leader 0 while node 1 is healthy. The argument says whether node 2 is. */
    private int choose(long seconds, boolean isHealthy) {
        return choice.choose(
                seconds * SECOND,
                new Candidate(0, true, UNKNOWN),
                List.of(new Candidate(1, true, UNKNOWN), new Candidate(2, isHealthy, UNKNOWN)),
                node -> true);
    }
}
