package io.tenure.stage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LatencyHistogramTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "125000, 0",
        "125001, 1",
        "250000, 1",
        "250001, 2",
        "8192000000, 16",
        "8192000001, 17",
        "99000000000, 17"
    })
    void aDurationCountsInTheFirstBucketWhoseBoundItDoesNotPass(long nanos, int bucket) {
        LatencyHistogram durations = new LatencyHistogram();
        durations.add(nanos);

        assertThat(durations.counts()[bucket]).isOne();
        assertThat(LatencyHistogram.boundSeconds(bucket)).isGreaterThanOrEqualTo(durations.sumSeconds());
    }
}
