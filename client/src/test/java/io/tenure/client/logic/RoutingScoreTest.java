package io.tenure.client.logic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of the scores in the model. docs/internals/testing.md says how to print the scores themselves. */
@Tag("full")
class RoutingScoreTest {
    @Test
    void singleClientsAreServedInTimeAfterRandomFaults() {
        List<RoutingScore.Run> runs = RoutingScore.runAll(1, 1500);
        assertThat(runs).filteredOn(RoutingScore.Run::isLate).hasSizeLessThanOrEqualTo(3);
        assertThat(runs)
                .filteredOn(run -> run.waitNanos() > millisMax(run) * ModelCluster.MILLI)
                .isEmpty();
    }

    private static long millisMax(RoutingScore.Run run) {
        return run.crowd() == 0 ? 5_600 : 10_000;
    }

    /** The limits are a tenth above the times of version 0.8.0, and a fifth for the restart of all nodes. */
    @ParameterizedTest
    @CsvSource({"PAUSE,1.87", "KILL,1.65", "COLD,26.0", "ROLLING,25.0", "ALL,76.9", "JOIN,90.3"})
    void aHerdRecoversInTime(RoutingScore.Event event, double secondsMax) {
        assertThat(RoutingScore.herd(1, event, 3000, 768).seconds()).isLessThanOrEqualTo(secondsMax);
    }
}
