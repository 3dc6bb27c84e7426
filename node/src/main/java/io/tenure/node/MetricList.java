package io.tenure.node;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.tenure.handoff.Durations;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Gathers the metrics of one scrape. Those of one name are added one after the other, each with its labels. */
final class MetricList {
    private static final double[] BOUNDS = IntStream.range(0, Durations.BUCKETS)
            .mapToDouble(Durations::boundSeconds)
            .toArray();

    private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();
    private final Map<String, HistogramSnapshot.Builder> histograms = new LinkedHashMap<>();
    private final List<MetricSnapshot> gauges = new ArrayList<>();

    void gauge(String name, String help, Number value, String... labels) {
        gauges.add(GaugeSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value.doubleValue(), Labels.of(labels), null))
                .build());
    }

    /** Its name gets {@code _total} at its end. */
    void counter(String name, String help, Number value, String... labels) {
        counters.computeIfAbsent(
                        name, key -> CounterSnapshot.builder().name(name).help(help))
                .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                        .labels(Labels.of(labels))
                        .value(value.doubleValue())
                        .build());
    }

    void histogram(String name, String help, Durations durations, String... labels) {
        histograms
                .computeIfAbsent(
                        name, key -> HistogramSnapshot.builder().name(name).help(help))
                .dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                        .labels(Labels.of(labels))
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, durations.counts()))
                        .sum(durations.sumSeconds())
                        .build());
    }

    MetricSnapshots build() {
        List<MetricSnapshot> all = new ArrayList<>(gauges);
        counters.values().forEach(counter -> all.add(counter.build()));
        histograms.values().forEach(histogram -> all.add(histogram.build()));
        return new MetricSnapshots(all);
    }
}
