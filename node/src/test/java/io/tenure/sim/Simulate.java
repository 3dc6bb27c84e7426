package io.tenure.sim;

import io.tenure.sim.faults.CopyFaults;
import io.tenure.sim.faults.EarlyCommitFaults;
import io.tenure.sim.faults.Operators;
import io.tenure.sim.faults.StateLossFaults;
import io.tenure.sim.invariants.PastIsExact;
import io.tenure.sim.scripts.Script;
import io.tenure.sim.world.Report;
import io.tenure.sim.world.Trace;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** The program behind {@code node/sim.sh}, which documents its arguments and exit codes. */
public final class Simulate {
    private static final String USAGE =
            "usage: sim.sh [--seeds N] [--from SEED] [--nodes N] [--threads N] [--keep-going 1] [VARIANT 1] | --seed SEED [--nodes N] [--lines N] [--messages 1] [VARIANT 1]"
                    + " | --script NAME [--lines N] [--messages 1]"
                    + "\nVARIANT: --copies, --geo-writes, --etcd, --lasting, --beyond-bound, --clock-faults, --pauses, --quorum-reads or --mixed-reads";
    private static final int TRACE_LINES = 120;
    /** Progress is printed after this many seeds, in case the run is interrupted. */
    private static final int PROGRESS_SEEDS = 100;

    private long seeds = 100;
    private long from;
    private long only = -1;
    private Script script;
    private int nodes;
    private int threads = Runtime.getRuntime().availableProcessors();
    private int lines = TRACE_LINES;
    private boolean messages;
    private boolean keepsGoing;
    private Variant variant = Variant.PLAIN;

    private Simulate() {}

    /** Runs what the arguments ask for, and exits. */
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        Simulate simulate = new Simulate();
        try {
            simulate.parse(args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
        }
        boolean one = simulate.only >= 0 || simulate.script != null;
        System.exit(one ? simulate.replay(System.out) : simulate.runAll(System.out));
    }

    private void parse(String[] args) {
        for (int i = 0; i < args.length; i += 2) {
            if (i + 1 == args.length) {
                throw new IllegalArgumentException(args[i] + " needs a number");
            }
            if (args[i].equals("--script")) {
                script = script(args[i + 1]);
                continue;
            }
            long value;
            try {
                value = Long.parseLong(args[i + 1]);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(args[i] + " " + args[i + 1] + ": not a whole number", e);
            }
            switch (args[i]) {
                case "--seeds" -> seeds = value;
                case "--from" -> from = value;
                case "--seed" -> only = value;
                case "--nodes" -> nodes = (int) value;
                case "--threads" -> threads = (int) value;
                case "--lines" -> lines = (int) value;
                case "--messages" -> messages = value != 0;
                case "--keep-going" -> keepsGoing = value != 0;
                default -> select(Variant.ofOption(args[i]), value != 0);
            }
        }
        if (variant == Variant.LASTING && nodes > 0 && nodes < 3) {
            throw new IllegalArgumentException("--lasting needs at least 3 nodes");
        }
    }

    private void select(Variant named, boolean isOn) {
        if (isOn && variant != Variant.PLAIN) {
            throw new IllegalArgumentException(variant.option() + " and " + named.option() + " cannot be combined");
        }
        variant = isOn ? named : variant;
    }

    private static Script script(String name) {
        for (Script each : Script.values()) {
            if (each.name().equalsIgnoreCase(name.replace('-', '_'))) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown script " + name);
    }

    private Trace trace() {
        return new Trace(lines, messages);
    }

    private Simulation.Result run(long seed, Trace trace) {
        return variant.run(seed, nodes, trace);
    }

    private int replay(PrintStream out) {
        Simulation.Result result = script != null ? Simulation.run(script, trace()) : run(only, trace());
        String name = script != null ? "script " + script : "seed " + only;
        out.println(result.trace());
        out.println(result.isGood() ? name + ": " + result.report() : name + ": " + result.failure());
        return result.isGood() ? 0 : 1;
    }

    private int runAll(PrintStream out) throws InterruptedException, ExecutionException {
        Summary summary = new Summary();
        AtomicLong next = new AtomicLong(from);
        AtomicBoolean stop = new AtomicBoolean();
        ExecutorService workers = Executors.newFixedThreadPool(threads);
        List<Future<Simulation.Result>> results = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            results.add(workers.submit(() -> work(next, stop, summary)));
        }
        workers.shutdown();
        Simulation.Result bad = null;
        for (Future<Simulation.Result> each : results) {
            Simulation.Result found = each.get();
            bad = bad == null || (found != null && found.seed() < bad.seed()) ? found : bad;
        }
        out.println(summary);
        if (bad == null) {
            return 0;
        }
        String option = (nodes > 0 ? " --nodes " + nodes : "")
                + (variant == Variant.PLAIN ? "" : " " + variant.option() + " 1");
        if (lines > 0) {
            out.println(run(bad.seed(), trace()).trace());
        }
        out.println("seed " + bad.seed() + ": " + bad.failure());
        out.println("replay: node/sim.sh --seed " + bad.seed() + option);
        return 1;
    }

    private Simulation.Result work(AtomicLong next, AtomicBoolean stop, Summary summary) {
        Simulation.Result firstBad = null;
        while (!stop.get()) {
            long seed = next.getAndIncrement();
            if (seed >= from + seeds) {
                break;
            }
            Simulation.Result result = run(seed, new Trace(0, false));
            if (!result.isGood()) {
                stop.compareAndSet(false, !keepsGoing);
                firstBad = firstBad == null ? result : firstBad;
                System.err.println("seed " + seed + ": " + result.failure());
                continue;
            }
            summary.add(result.report());
            if ((seed - from + 1) % PROGRESS_SEEDS == 0) {
                System.err.println("seed " + seed + " is done");
            }
        }
        return firstBad;
    }

    /** Sums over all runs. */
    private static final class Summary {
        private final long begin = System.nanoTime();
        private final List<Report> reports = new ArrayList<>();
        private long writesMin = Long.MAX_VALUE;
        private long leaseReadsMin = Long.MAX_VALUE;
        private StateLossFaults.Tally stateLosses = new StateLossFaults.Tally(0, 0, 0);
        private final Map<Operators.Action, Long> changes = new EnumMap<>(Operators.Action.class);
        private final Map<String, Long> etcd = new TreeMap<>();
        private CopyFaults.Tally copies = new CopyFaults.Tally(0, 0, 0);
        private PastIsExact.Tally past = new PastIsExact.Tally(0, 0);
        private EarlyCommitFaults.Tally earlyCommits = EarlyCommitFaults.Tally.NONE;
        private long runsWithChanges;
        private long ledNanosMax;
        private long recoveredNanosMax;

        synchronized void add(Report report) {
            reports.add(report);
            writesMin = Math.min(writesMin, report.writes());
            leaseReadsMin = Math.min(leaseReadsMin, report.leaseReads());
            stateLosses = stateLosses.plus(report.stateLosses());
            copies = copies.plus(report.copies());
            earlyCommits = earlyCommits.plus(report.earlyCommits());
            past = past.plus(report.past());
            report.etcd().forEach((kind, count) -> etcd.merge(kind, count, Long::sum));
            report.changes().forEach((action, count) -> changes.merge(action, count, Long::sum));
            runsWithChanges += report.changes().isEmpty() ? 0 : 1;
            ledNanosMax = Math.max(ledNanosMax, report.ledNanos());
            recoveredNanosMax = Math.max(recoveredNanosMax, report.recoveredNanos());
        }

        private long sum(ToLongFunction<Report> count) {
            return reports.stream().mapToLong(count).sum();
        }

        @Override
        public synchronized String toString() {
            return String.format(
                    "%d seeds: %d writes acknowledged, %d sent in batches, %d early confirmations, %d transactions checked, %d keys expired, %d changes watched, %d nodes compared by checks, %d reads answered (%d by lease, %d of"
                            + " those before the leader's first commit; %d by read lease), %d leaders elected, %d crashes, %d compactions, %d snapshots installed,"
                            + " in each seed %d writes and %d reads by lease at least,"
                            + " %d writes refused for full disks, %d corruptions, %d repairs, %d corruptions found while running, %s, %s, %s, %s, %d bytes lost,"
                            + " members changed in %d seeds %s, etcd %s,"
                            + " had a leader after %d ms at the latest, slowest recovery %d ms, %d events, %.1f s, fingerprint %016x",
                    reports.size(),
                    sum(Report::writes),
                    sum(Report::batchedWrites),
                    sum(Report::earlyConfirmations),
                    sum(Report::transactions),
                    sum(Report::expired),
                    sum(Report::watched),
                    sum(Report::checks),
                    sum(Report::reads),
                    sum(Report::leaseReads),
                    sum(Report::earlyLeaseReads),
                    sum(Report::holderReads),
                    sum(Report::leaderships),
                    sum(Report::crashes),
                    sum(Report::compactions),
                    sum(Report::installs),
                    writesMin,
                    leaseReadsMin,
                    sum(Report::refusals),
                    sum(Report::corruptions),
                    sum(Report::repairs),
                    sum(Report::foundRunning),
                    stateLosses,
                    copies,
                    earlyCommits,
                    past,
                    sum(Report::bytesLost),
                    runsWithChanges,
                    changes,
                    etcd,
                    ledNanosMax / 1_000_000,
                    recoveredNanosMax / 1_000_000,
                    sum(Report::events),
                    (System.nanoTime() - begin) / 1e9,
                    sum(Report::digest));
        }
    }
}
