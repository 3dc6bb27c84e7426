package io.tenure.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.stage.LatencyHistogram;
import org.junit.jupiter.api.Test;

final class MetricTextTest {
    @Test
    void samplesAreGroupedByMetricAndLabelsAreEscaped() {
        MetricText text = new MetricText();
        text.counter("sent", "What left.", 3, "to", "a\"} 1\n\\", "kind", "b");
        text.gauge("left", "What stays.", Double.POSITIVE_INFINITY);
        text.counter("sent", "What left.", 0.25, "to", "c", "kind", "d");
        assertThat(text.build()).isEqualTo("""
                # HELP sent_total What left.
                # TYPE sent_total counter
                sent_total{to="a\\"} 1\\n\\\\",kind="b"} 3
                sent_total{to="c",kind="d"} 0.25
                # HELP left What stays.
                # TYPE left gauge
                left +Inf
                """);
    }

    @Test
    void histogramBucketsAreCumulative() {
        LatencyHistogram durations = new LatencyHistogram();
        durations.add(1_000_000);
        durations.add(60_000_000_000L);
        MetricText text = new MetricText();
        text.histogram("wait", "How long.", durations, "to", "a");
        assertThat(text.build().lines())
                .containsSubsequence(
                        "# TYPE wait histogram",
                        "wait_bucket{to=\"a\",le=\"5.0E-4\"} 0",
                        "wait_bucket{to=\"a\",le=\"0.001\"} 1",
                        "wait_bucket{to=\"a\",le=\"8.192\"} 1",
                        "wait_bucket{to=\"a\",le=\"+Inf\"} 2",
                        "wait_count{to=\"a\"} 2",
                        "wait_sum{to=\"a\"} 60.001");
    }
}
