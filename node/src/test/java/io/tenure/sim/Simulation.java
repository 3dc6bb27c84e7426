package io.tenure.sim;

import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Runs one seed or script, and returns its report or failure. */
final class Simulation {
    /** The length of a run's fault phase, in virtual time. */
    static final long TROUBLE_NANOS = 16_000_000_000L;

    /** The outcome of a run: either a report, or a failure with its trace. */
    record Result(long seed, Report report, String failure, String story) {
        boolean isGood() {
            return report != null;
        }
    }

    private Simulation() {}

    /** Runs one seed. If {@code nodes} is 0, the seed picks the cluster size. */
    static Result run(long seed, int nodes, Story story) {
        SplittableRandom random = new SplittableRandom(seed);
        return judge(seed, story, () -> {
            World world = new World(new Scenario(seed, nodes, random.split()), random, story);
            return world.run(TROUBLE_NANOS);
        });
    }

    /** Runs one seed in which operators also start clones of members, and put old copies of data directories back. */
    static Result runWithCopies(long seed, int nodes, Story story) {
        SplittableRandom random = new SplittableRandom(seed);
        return judge(seed, story, () -> {
            World world = new World(new Scenario(seed, nodes, random.split()), random, story);
            world.copies().begin();
            return world.run(TROUBLE_NANOS);
        });
    }

    /** Runs one seed with early commit and with read leases for prefixes, whatever the seed would have drawn. */
    static Result runWithGeoWrites(long seed, int nodes, Story story) {
        SplittableRandom random = new SplittableRandom(seed);
        return judge(
                seed,
                story,
                () -> new World(Scenario.withGeoWrites(seed, nodes, random.split()), random, story).run(TROUBLE_NANOS));
    }

    /** Runs one seed with clocks that exceed the configured drift bound, which makes leases unsafe. */
    static Result runBeyondClockBound(long seed, int nodes, Story story) {
        SplittableRandom random = new SplittableRandom(seed);
        return judge(seed, story, () -> {
            SplittableRandom drawn = random.split();
            World world = new World(new Scenario(seed, nodes, drawn).beyondClockBound(drawn), random, story);
            return world.run(TROUBLE_NANOS);
        });
    }

    /**
     * Stops the leader's clock, as the migration of a virtual machine might. This breaks the clock assumption of
     * leases.
     */
    static Result runWithStoppedClock(Story story) {
        return judge(-1, story, () -> {
            Scenario calm = Scenario.calm(3, 100, "keyBytesMax: 64, valueBytesMax: 2048");
            World world = new World(calm.clockStops(), new SplittableRandom(1), story);
            LeaseScripts.clockStops(world);
            return world.end();
        });
    }

    /** Slows the clock of a read lease's holder far beyond the bound, which breaks the same assumption. */
    static Result runWithSlowHolderClock(Story story) {
        return judge(-1, story, () -> {
            Scenario calm = Scenario.calm(3, 300, Scenario.SMALL).patient();
            World world = new World(calm.clockStops(), new SplittableRandom(1), story);
            ReadLeaseScripts.holderClockIsFarTooSlow(world);
            return world.end();
        });
    }

    /** Runs a schedule that was written by hand. */
    static Result run(Script script, Story story) {
        return judge(-1, story, () -> {
            World world = new World(script.scenario(), new SplittableRandom(1), story);
            script.play(world);
            return world.end();
        });
    }

    private static Result judge(long seed, Story story, Supplier<Report> run) {
        try {
            return new Result(seed, run.get(), "", story.text());
        } catch (Violation e) {
            return new Result(seed, null, "VIOLATED " + e.getMessage(), story.text());
        } catch (RuntimeException e) {
            return new Result(seed, null, "FAILED " + describe(e), story.text());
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
