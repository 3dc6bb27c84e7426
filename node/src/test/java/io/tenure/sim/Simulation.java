package io.tenure.sim;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.scripts.LeaseScripts;
import io.tenure.sim.scripts.LivenessRun;
import io.tenure.sim.scripts.ReadLeaseScripts;
import io.tenure.sim.scripts.Script;
import io.tenure.sim.world.Report;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.Trace;
import io.tenure.sim.world.World;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Runs one seed or script, and returns its report or failure. */
final class Simulation {
    /** The length of a run's fault phase, in virtual time. */
    static final long FAULT_PHASE_NANOS = 16_000_000_000L;

    /** The outcome of a run: either a report, or a failure with its trace. */
    record Result(long seed, Report report, String failure, String trace) {
        boolean isGood() {
            return report != null;
        }
    }

    private Simulation() {}

    /** Runs one seed. If {@code nodes} is 0, the seed picks the cluster size. */
    static Result run(long seed, int nodes, Trace trace) {
        return run(seed, nodes, trace, UnaryOperator.identity());
    }

    /** Runs one seed in which operators also start clones of members, and put old copies of data directories back. */
    static Result runWithCopies(long seed, int nodes, Trace trace) {
        SplittableRandom random = new SplittableRandom(seed);
        return resultOf(seed, trace, () -> {
            World world = new World(new Scenario(seed, nodes, random.split()), random, trace);
            world.copies().begin();
            return world.run(FAULT_PHASE_NANOS);
        });
    }

    /** Runs one seed with early commit and with read leases for prefixes, whatever the seed would have drawn. */
    static Result runWithGeoWrites(long seed, int nodes, Trace trace) {
        SplittableRandom random = new SplittableRandom(seed);
        return resultOf(
                seed,
                trace,
                () -> new World(Scenario.withGeoWrites(seed, nodes, random.split()), random, trace)
                        .run(FAULT_PHASE_NANOS));
    }

    /** Runs one seed in which faults become permanent, and the cluster must serve nevertheless. */
    static Result runWithLastingFaults(long seed, int nodes, Trace trace) {
        SplittableRandom random = new SplittableRandom(seed);
        return resultOf(seed, trace, () -> {
            World world = new World(Scenario.shipped(seed, nodes, random.split()), random.split(), trace);
            LivenessRun.runSeed(world, random);
            return world.end();
        });
    }

    /** Runs one seed in a scenario that {@code change} has adjusted. */
    static Result run(long seed, int nodes, Trace trace, UnaryOperator<Scenario> change) {
        SplittableRandom random = new SplittableRandom(seed);
        return resultOf(
                seed,
                trace,
                () -> new World(change.apply(new Scenario(seed, nodes, random.split())), random, trace)
                        .run(FAULT_PHASE_NANOS));
    }

    /** Runs one seed with clocks that exceed the configured drift bound, which makes leases unsafe. */
    static Result runBeyondClockBound(long seed, int nodes, Trace trace) {
        SplittableRandom random = new SplittableRandom(seed);
        return resultOf(seed, trace, () -> {
            SplittableRandom drawn = random.split();
            World world = new World(new Scenario(seed, nodes, drawn).beyondClockBound(drawn), random, trace);
            return world.run(FAULT_PHASE_NANOS);
        });
    }

    /**
     * Stops the leader's clock, as the migration of a virtual machine might. This breaks the clock assumption of
     * leases.
     */
    static Result runWithStoppedClock(Trace trace) {
        return resultOf(-1, trace, () -> {
            Scenario faultFree = Scenario.faultFree(3, 100, Scenario.SMALL);
            World world = new World(faultFree.clockStops(), new SplittableRandom(1), trace);
            LeaseScripts.clockStops(world);
            return world.end();
        });
    }

    /** Slows the clock of a read lease's holder far beyond the bound, which breaks the same assumption. */
    static Result runWithSlowHolderClock(Trace trace) {
        return resultOf(-1, trace, () -> {
            Scenario faultFree = Scenario.faultFree(3, 300, Scenario.SMALL).withLongClientTimeout();
            World world = new World(faultFree.clockStops(), new SplittableRandom(1), trace);
            ReadLeaseScripts.holderClockIsFarTooSlow(world);
            return world.end();
        });
    }

    /** Runs a schedule that was written by hand. */
    static Result run(Script script, Trace trace) {
        return resultOf(-1, trace, () -> {
            World world = new World(script.scenario(), new SplittableRandom(1), trace);
            script.run(world);
            return world.end();
        });
    }

    private static Result resultOf(long seed, Trace trace, Supplier<Report> run) {
        try {
            return new Result(seed, run.get(), "", trace.text());
        } catch (Violation e) {
            return new Result(seed, null, "VIOLATED " + e.getMessage(), trace.text());
        } catch (RuntimeException e) {
            return new Result(seed, null, "FAILED " + describe(e), trace.text());
        }
    }

    private static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder(failure.toString());
        for (StackTraceElement element : failure.getStackTrace()) {
            if (element.getClassName().startsWith("io.tenure.")) {
                text.append("\n    at ").append(element);
            }
        }
        return failure.getCause() == null ? text.toString() : text + "\n  by " + describe(failure.getCause());
    }
}
