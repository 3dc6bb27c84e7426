package io.tenure.bench.harness.load;

import io.tenure.history.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Runs a load through its warm-up and its measured window, and reports the results. */
public final class LoadRun {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LoadPlan plan;
    private final List<? extends Target> targets;
    private final HistoryWriter history;
    private final Consumer<String> progress;
    private final Latencies latencies = new Latencies();
    private Load load;

    /** Prepares a run that records no history and prints no progress. */
    public LoadRun(LoadPlan plan, List<? extends Target> targets) {
        this(plan, targets, null, line -> {});
    }

    /**
     * Prepares a run.
     *
     * @param history takes every operation, warm-up included; null for none
     * @param progress takes a line about twice a second
     */
    public LoadRun(LoadPlan plan, List<? extends Target> targets, HistoryWriter history, Consumer<String> progress) {
        this.plan = plan;
        this.targets = targets;
        this.history = history;
        this.progress = progress;
    }

    /**
     * Runs the load. The run ends early if the store rejects a request as invalid.
     *
     * @throws IllegalStateException if an operation never completes
     */
    public LoadReport run(double warmupSeconds, double seconds) throws IOException, InterruptedException {
        Consumer<Operation> sink = history == null ? operation -> {} : history::add;
        load = new Load(plan, targets, latencies, sink);
        load.learnRevisions();
        load.start();
        runPhase("warm-up", warmupSeconds);
        latencies.open();
        List<Double> intervals = runPhase("measuring", seconds);
        latencies.close();
        load.finish();
        latencies.collect();
        if (history != null) {
            history.drain();
        }

        return new LoadReport(
                plan,
                latencies.windowSeconds(),
                latencies.total(),
                latencies.opsPerSecond(),
                intervals,
                load.errors() + load.notIssued(),
                load.unknown());
    }

    public List<Latencies.Interval> intervals() {
        return latencies.intervals();
    }

    /** Returns the first failure of the finished run, or null. */
    public Throwable firstError() {
        return load.firstError();
    }

    /** Returns warnings about conflicts, and about operations that started late or never. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (load.conflicts() > 0) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "%,d writes had a conflict and do not count; %,d succeeded, including the warm-up",
                    load.conflicts(),
                    load.done()));
        }
        if (load.delayed() > 0) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "%,d operations began late: %,d were in flight, which is all that --outstanding allows",
                    load.delayed(),
                    plan.outstanding()));
        }
        if (load.notIssued() > 0) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "%,d operations could not begin before the end; they count as errors",
                    load.notIssued()));
        }
        return warnings;
    }

    /** Returns the first error that rejected a request as invalid, or null. */
    public Throwable invalid() {
        return load.invalid();
    }

    /** Lets the load run for this long, and returns the throughput of each second. */
    private List<Double> runPhase(String phase, double seconds) throws IOException, InterruptedException {
        List<Double> intervals = new ArrayList<>();
        long start = System.nanoTime();
        long end = start + (long) (seconds * 1e9);
        long collectAt = start + INTERVAL_NANOS;
        long doneBefore = load.done();
        long before = start;
        for (long now = start; now < end && load.invalid() == null; now = System.nanoTime()) {
            LockSupport.parkNanos(Math.min(STEP_NANOS, end - now));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (history != null) {
                history.drain();
            }
            now = System.nanoTime();
            if (now >= collectAt) {
                latencies.collect();
                collectAt += INTERVAL_NANOS;
                long done = load.done();
                intervals.add((done - doneBefore) * 1e9 / (now - before));
                progress.accept(String.format(
                        "%s %.0f of %.0f s  %,.0f/s  %d errors  %d unknown",
                        phase,
                        (now - start) / 1e9,
                        seconds,
                        intervals.get(intervals.size() - 1),
                        load.errors(),
                        load.unknown()));
                doneBefore = done;
                before = now;
            }
        }
        return intervals;
    }
}
