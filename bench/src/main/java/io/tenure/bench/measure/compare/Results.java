package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Median;
import io.tenure.bench.measure.floor.Forces;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** All that a comparison has measured so far. One thread. */
final class Results {
    private final Map<String, SystemInfo> systems = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<Trouble> troubles = new ArrayList<>();
    private final List<Forces> forces = new ArrayList<>();

    /** What was measured of a system once; figures by name, units standing last. */
    record Sample(String system, int round, Line line, Map<String, Double> figures) {
        Sample {
            figures = new LinkedHashMap<>(figures);
        }
    }

    /**
     * What could not be measured.
     *
     * @param line null if the system as a whole did not come to work
     * @param reason is made one line: other systems' messages may quote raw bytes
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

    /** All systems of which something is known, the echo included, in the order in which they came. */
    List<SystemInfo> systems() {
        return List.copyOf(systems.values());
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    List<Trouble> troubles() {
        return List.copyOf(troubles);
    }

    /** Bare forces, round by round. */
    List<Forces> forces() {
        return List.copyOf(forces);
    }

    /** Whether any system has run this line. */
    boolean has(Line line) {
        return samples.stream().anyMatch(sample -> sample.line() == line);
    }

    /** The median of a figure over all rounds; empty if it was never measured. */
    OptionalDouble median(String system, Line line, String figure) {
        return Median.of(byRound(system, line, figure));
    }

    /** A figure as it was last measured in that round; empty if it was not. */
    OptionalDouble latest(String system, int round, Line line, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.round() == round && sample.line() == line)
                .mapToDouble(sample -> sample.figures().get(figure))
                .reduce((earlier, later) -> later);
    }

    /** A figure in the order of the rounds, without those in which it could not be measured. */
    double[] byRound(String system, Line line, String figure) {
        return samples.stream()
                .filter(sample -> sample.system().equals(system) && sample.line() == line)
                .filter(sample -> sample.figures().containsKey(figure))
                .mapToDouble(sample -> sample.figures().get(figure))
                .toArray();
    }

    /** The median over all rounds of how long one of so many concurrent forces took, in microseconds. */
    OptionalDouble forceMicros(int writers) {
        return Median.of(forces.stream()
                .filter(force -> force.writers() == writers)
                .mapToDouble(Forces::p50Micros)
                .toArray());
    }

    /** The median over all rounds of forces per second, of so many writers together. */
    OptionalDouble forcesPerSecond(int writers) {
        return Median.of(forces.stream()
                .filter(force -> force.writers() == writers)
                .mapToDouble(Forces::perSecond)
                .toArray());
    }
}
