package io.tenure.sim;

import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.Scenario.QuorumReads;
import io.tenure.sim.world.Trace;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of seeded runs. {@code node/sim.sh} has an option for each, and describes it. */
enum Variant {
    PLAIN,
    COPIES,
    GEO_WRITES,
    ETCD,
    LASTING,
    BEYOND_BOUND,
    CLOCK_FAULTS,
    PAUSES,
    QUORUM_READS,
    MIXED_READS;

    static Variant ofOption(String option) {
        return Stream.of(values())
                .filter(each -> each.option().equals(option))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("unknown option " + option));
    }

    String option() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Simulation.Result run(long seed, int nodes, Trace trace) {
        return switch (this) {
            case PLAIN -> Simulation.run(seed, nodes, trace);
            case COPIES -> Simulation.runWithCopies(seed, nodes, trace);
            case GEO_WRITES -> Simulation.runWithGeoWrites(seed, nodes, trace);
            case ETCD -> Simulation.run(seed, nodes, trace, Scenario::withEtcd);
            case LASTING -> Simulation.runWithLastingFaults(seed, nodes, trace);
            case BEYOND_BOUND -> Simulation.runBeyondClockBound(seed, nodes, trace);
            case CLOCK_FAULTS -> Simulation.run(seed, nodes, trace, Scenario::withClockFaults);
            case PAUSES -> Simulation.run(seed, nodes, trace, Scenario::withPauses);
            case QUORUM_READS ->
                Simulation.run(
                        seed, nodes, trace, drawn -> drawn.withClockFaults().with(QuorumReads.ALL));
            case MIXED_READS -> Simulation.run(seed, nodes, trace, drawn -> drawn.with(QuorumReads.MIXED));
        };
    }
}
