package io.tenure.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The program behind {@code node/sim.sh}, which documents its arguments and exit codes. */
public final class Simulate {
    private static final String USAGE =
            "usage: sim.sh [--seeds N] [--from SEED] [--nodes N] [--threads N] [--keep-going 1] [--copies 1 | --geo-writes 1] | --seed SEED [--nodes N] [--lines N] [--messages 1] [--beyond-bound 1 | --copies 1 | --geo-writes 1]"
                    + " | --script NAME [--lines N] [--messages 1]";
    private static final int STORY_LINES = 120;
    /** Progress is printed after this many seeds, in case the run is interrupted. */
    private static final int PROGRESS_SEEDS = 500;

    private long seeds = 100;
    private long from;
    private long only = -1;
    private Script script;
    private int nodes;
    private int threads = Runtime.getRuntime().availableProcessors();
    private int lines = STORY_LINES;
    private boolean messages;
    private boolean beyondBound;
    private boolean keepsGoing;
    private boolean withCopies;
    private boolean withGeoWrites;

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
                case "--copies" -> withCopies = value != 0;
                case "--geo-writes" -> withGeoWrites = value != 0;
                case "--keep-going" -> keepsGoing = value != 0;
                case "--beyond-bound" -> beyondBound = value != 0;
                default -> throw new IllegalArgumentException("unknown option " + args[i]);
            }
        }
        if ((withCopies && beyondBound) || (withGeoWrites && (withCopies || beyondBound))) {
            throw new IllegalArgumentException("--copies, --geo-writes and --beyond-bound cannot be combined");
        }
    }

    private static Script script(String name) {
        for (Script each : Script.values()) {
            if (each.name().equalsIgnoreCase(name.replace('-', '_'))) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown script " + name);
    }

    private Story story() {
        return new Story(lines, messages);
    }

    private Simulation.Result run(long seed, Story story) {
        if (withGeoWrites) {
            return Simulation.runWithGeoWrites(seed, nodes, story);
        }
        if (withCopies) {
            return Simulation.runWithCopies(seed, nodes, story);
        }
        return beyondBound ? Simulation.runBeyondClockBound(seed, nodes, story) : Simulation.run(seed, nodes, story);
    }

    private int replay(PrintStream out) {
        Simulation.Result result = script != null ? Simulation.run(script, story()) : run(only, story());
        String name = script != null ? "script " + script : "seed " + only;
        out.println(result.story());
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
                + (beyondBound ? " --beyond-bound 1" : "")
                + (withGeoWrites ? " --geo-writes 1" : "")
                + (withCopies ? " --copies 1" : "");
        if (lines > 0) {
            out.println(run(bad.seed(), story()).story());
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
            Simulation.Result result = run(seed, new Story(0, false));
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
        private long runs;
        private long writes;
        private long transactions;
        private long expired;
        private long checks;
        private long watched;
        private long reads;
        private long leaseReads;
        private long writesMin = Long.MAX_VALUE;
        private long leaseReadsMin = Long.MAX_VALUE;
        private long earlyLeaseReads;
        private long holderReads;
        private long batchedWrites;
        private long earlyConfirmations;
        private long leaderships;
        private long crashes;
        private long compactions;
        private long installs;
        private long refusals;
        private long bitsTurned;
        private long repairs;
        private long foundRunning;
        private Forgetting.Tally forgotten = new Forgetting.Tally(0, 0, 0);
        private final Map<Operators.Deed, Long> changes = new EnumMap<>(Operators.Deed.class);
        private Copies.Tally copies = new Copies.Tally(0, 0, 0);
        private PastIsExact.Tally past = new PastIsExact.Tally(0, 0);
        private EarlyCommits.Tally earlyCommits = EarlyCommits.Tally.NONE;
        private long runsWithChanges;
        private long bytesLost;
        private long events;
        private long ledNanosMax;
        private long recoveredNanosMax;
        private long digest;

        synchronized void add(Report report) {
            runs++;
            writes += report.writes();
            transactions += report.transactions();
            expired += report.expired();
            checks += report.checks();
            watched += report.watched();
            reads += report.reads();
            leaseReads += report.leaseReads();
            writesMin = Math.min(writesMin, report.writes());
            leaseReadsMin = Math.min(leaseReadsMin, report.leaseReads());
            earlyLeaseReads += report.earlyLeaseReads();
            holderReads += report.holderReads();
            batchedWrites += report.batchedWrites();
            earlyConfirmations += report.earlyConfirmations();
            leaderships += report.leaderships();
            crashes += report.crashes();
            compactions += report.compactions();
            installs += report.installs();
            refusals += report.refusals();
            bitsTurned += report.bitsTurned();
            repairs += report.repairs();
            foundRunning += report.foundRunning();
            forgotten = forgotten.plus(report.forgotten());
            copies = copies.plus(report.copies());
            earlyCommits = earlyCommits.plus(report.earlyCommits());
            past = past.plus(report.past());
            report.changes().forEach((deed, count) -> changes.merge(deed, count, Long::sum));
            runsWithChanges += report.changes().containsKey(Operators.Deed.FROM_FORMAT_1)
                            || report.changes().containsKey(Operators.Deed.FROM_FORMAT_2)
                    ? 1
                    : 0;
            bytesLost += report.bytesLost();
            events += report.events();
            ledNanosMax = Math.max(ledNanosMax, report.ledNanos());
            recoveredNanosMax = Math.max(recoveredNanosMax, report.recoveredNanos());
            digest += report.digest();
        }

        @Override
        public synchronized String toString() {
            return String.format(
                    "%d seeds: %d writes acknowledged, %d sent in batches, %d early confirmations, %d transactions judged, %d keys expired, %d changes watched, %d nodes compared by checks, %d reads answered (%d by lease, %d of"
                            + " those before the leader's first commit; %d by read lease), %d leaders elected, %d crashes, %d compactions, %d snapshots installed,"
                            + " in each seed %d writes and %d reads by lease at least,"
                            + " %d writes refused for full disks, %d bits turned, %d repairs, %d of damage found while running, %s, %s, %s, %s, %d bytes lost,"
                            + " members changed in %d seeds %s,"
                            + " led again after %d ms at the latest, slowest recovery %d ms, %d events, %.1f s, stories %016x",
                    runs,
                    writes,
                    batchedWrites,
                    earlyConfirmations,
                    transactions,
                    expired,
                    watched,
                    checks,
                    reads,
                    leaseReads,
                    earlyLeaseReads,
                    holderReads,
                    leaderships,
                    crashes,
                    compactions,
                    installs,
                    writesMin,
                    leaseReadsMin,
                    refusals,
                    bitsTurned,
                    repairs,
                    foundRunning,
                    forgotten,
                    copies,
                    earlyCommits,
                    past,
                    bytesLost,
                    runsWithChanges,
                    changes,
                    ledNanosMax / 1_000_000,
                    recoveredNanosMax / 1_000_000,
                    events,
                    (System.nanoTime() - begin) / 1e9,
                    digest);
        }
    }
}
