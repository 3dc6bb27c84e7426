package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.measure.baseline.FsyncBaseline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** The results that a comparison has collected so far. Not thread-safe. */
final class ComparisonResults {
    private final Map<String, SystemInfo> systems = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private final List<FsyncBaseline> fsyncs = new ArrayList<>();
    private final RepeatRule repeats = new RepeatRule();

    /** One measurement of one system. The name of each figure ends with its unit. */
    record Sample(String system, int round, LoadSpec spec, Map<String, Double> figures) {
        Sample {
            figures = new LinkedHashMap<>(figures);
        }
    }

    /**
     * A measurement that failed.
     *
     * @param spec null if the system did not start
     * @param reason is reduced to one printable line, because other systems' messages may contain raw bytes
     */
    record Failure(String system, int round, LoadSpec spec, String reason) {
        Failure {
            reason = reason.replaceAll("[\\s\\p{Cc}]+", " ").strip();
        }
    }

    void add(SystemInfo system) {
        systems.put(system.name(), system);
    }

    void add(Sample sample) {
        samples.add(sample);
    }

    void add(Failure failure) {
        failures.add(failure);
    }

    void add(FsyncBaseline measured) {
        fsyncs.add(measured);
    }

    /** Returns all systems, including the echo servers, in the order in which they first ran. */
    List<SystemInfo> systems() {
        return List.copyOf(systems.values());
    }

    RepeatRule repeats() {
        return repeats;
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** Returns the disk's fsync baselines of all rounds. */
    List<FsyncBaseline> fsyncs() {
        return List.copyOf(fsyncs);
    }

    /** Returns whether any system has run this load. */
    boolean has(LoadSpec spec) {
        return samples.stream().anyMatch(sample -> sample.spec() == spec);
    }

    /** Returns the median of a figure over all rounds; empty if it was never measured. */
    OptionalDouble median(String system, LoadSpec spec, String figure) {
        return Median.of(byRound(system, spec, figure));
    }

    /** Returns the last value of a figure in this round, or empty if it was not measured. */
    OptionalDouble latest(String system, int round, LoadSpec spec, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.round() == round && sample.spec() == spec)
                .mapToDouble(sample -> sample.figures().get(figure))
                .reduce((earlier, later) -> later);
    }

    /** Returns a figure's value in each round in which it was measured. */
    double[] byRound(String system, LoadSpec spec, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.spec() == spec)
                .filter(sample -> sample.figures().containsKey(figure))
                .mapToDouble(sample -> sample.figures().get(figure))
                .toArray();
    }

    /** Returns the median fsync latency with this many concurrent writers. */
    OptionalDouble fsyncMicros(int writers) {
        return Median.of(fsyncs.stream()
                .filter(fsync -> fsync.writers() == writers)
                .mapToDouble(FsyncBaseline::p50Micros)
                .toArray());
    }

    /** Returns the median total fsync rate of this many concurrent writers. */
    OptionalDouble fsyncsPerSecond(int writers) {
        return Median.of(fsyncs.stream()
                .filter(fsync -> fsync.writers() == writers)
                .mapToDouble(FsyncBaseline::perSecond)
                .toArray());
    }
}
