package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.ReportPage;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measuring")
final class RepeatRuleTest {
    private double otherSeconds;
    private long nanos;
    private int attempts;
    private final RepeatRule rule = new RepeatRule(() -> OptionalDouble.of(otherSeconds), () -> nanos);

    @Test
    void aWindowAtTheLimitCountsWhateverHappenedInItsWarmUp() throws Exception {
        assertThat(rule.measure("etcd", tenSecondsWithOthersUsing(0.5))).isEqualTo(1);
        assertThat(report(rule))
                .contains("more than 5% of one core", "at most 5.0%", "repeats: 0")
                .doesNotContain("etcd");
    }

    @Test
    void theFirstUndisturbedAttemptCounts() throws Exception {
        assertThat(rule.measure("etcd", tenSecondsWithOthersUsing(0.51, 0.2, 0)))
                .isEqualTo(2);
        assertThat(report(rule)).contains("count: 1,", "at most 2.0%", "repeats: 1", "etcd: 5.1% of a core, repeated");
    }

    @Test
    void theThirdAttemptCountsEvenIfItIsTheMostDisturbed() throws Exception {
        assertThat(rule.measure("etcd", tenSecondsWithOthersUsing(1, 2, 9, 0))).isEqualTo(3);
        assertThat(report(rule)).contains("repeats: 2", "90.0% of a core, **counts although it was disturbed**");
    }

    @Test
    void aDisturbedColdStartIsMarkedButNotRepeated() throws Exception {
        assertThat(rule.measureCold("etcd", tenSecondsWithOthersUsing(1, 0))).isEqualTo(1);
        assertThat(report(rule)).contains("repeats: 0", "counts although");
    }

    @Test
    void withoutCpuTimesTheReportDoesNotClaimAQuietMachine() throws Exception {
        RepeatRule blind = new RepeatRule(OptionalDouble::empty, () -> nanos);
        assertThat(blind.measure("etcd", tenSecondsWithOthersUsing(9))).isEqualTo(1);
        assertThat(report(blind)).contains("was not measured").doesNotContain("repeats");
    }

    /** The result of each attempt is its number. */
    private RepeatRule.Measurement<Integer> tenSecondsWithOthersUsing(double... secondsByAttempt) {
        return window -> {
            assertThat(window.isRepeat()).isEqualTo(attempts > 0);
            otherSeconds += 4;
            nanos += 4_000_000_000L;
            window.onEvent("open");
            otherSeconds += secondsByAttempt[attempts];
            nanos += 10_000_000_000L;
            window.onEvent("close");
            return ++attempts;
        };
    }

    private static String report(RepeatRule rule) {
        ReportPage page = new ReportPage();
        rule.describe(page);
        return page.markdown();
    }
}
