package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Median;
import io.tenure.bench.measure.floor.Forces;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** The results that a comparison has collected so far. Not thread-safe. */
final class Results {
    private final Map<String, SystemInfo> systems = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<Trouble> troubles = new ArrayList<>();
    private final List<Forces> forces = new ArrayList<>();

    /** One measurement of one system. The name of each figure ends with its unit. */
    record Sample(String system, int round, Line line, Map<String, Double> figures) {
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
    record Trouble(String system, int round, Line line, String reason) {
        Trouble {
            reason = reason.replaceAll("[\\s\\p{Cc}]+", " ").strip();
        }
    }

    void add(SystemInfo system) {
        systems.put(system.name(), system);
    }

    void add(Sample sample) {
        samples.add(sample);
    }

    void add(Trouble trouble) {
        troubles.add(trouble);
    }

    void add(Forces measured) {
        forces.add(measured);
    }

    /** Returns all systems, including the echo servers, in the order in which they first ran. */
    List<SystemInfo> systems() {
        return List.copyOf(systems.values());
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    List<Trouble> troubles() {
        return List.copyOf(troubles);
    }

    /** Returns the disk's fsync baselines of all rounds. */
    List<Forces> forces() {
        return List.copyOf(forces);
    }

    /** Returns whether any system has run this load. */
    boolean has(Line line) {
        return samples.stream().anyMatch(sample -> sample.line() == line);
    }

    /** Returns the median of a figure over all rounds; empty if it was never measured. */
    OptionalDouble median(String system, Line line, String figure) {
        return Median.of(byRound(system, line, figure));
    }

    /** Returns the last value of a figure in this round, or empty if it was not measured. */
    OptionalDouble latest(String system, int round, Line line, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.round() == round && sample.line() == line)
                .mapToDouble(sample -> sample.figures().get(figure))
                .reduce((earlier, later) -> later);
    }

    /** Returns a figure's value in each round in which it was measured. */
    double[] byRound(String system, Line line, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.line() == line)
                .filter(sample -> sample.figures().containsKey(figure))
                .mapToDouble(sample -> sample.figures().get(figure))
                .toArray();
    }

    /** Returns the median fsync latency with this many concurrent writers. */
    OptionalDouble forceMicros(int writers) {
        return Median.of(forces.stream()
                .filter(force -> force.writers() == writers)
                .mapToDouble(Forces::p50Micros)
                .toArray());
    }

    /** Returns the median total fsync rate of this many concurrent writers. */
    OptionalDouble forcesPerSecond(int writers) {
        return Median.of(forces.stream()
                .filter(force -> force.writers() == writers)
                .mapToDouble(Forces::perSecond)
                .toArray());
    }
}
