package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.transactions.MixedLoad;
import io.tenure.bench.process.LogArchive;
import io.tenure.client.ClientOptions;
import io.tenure.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Injects one fault after the other under load, and judges what clients and disks tell of it. */
public final class Chaos {
    private static final String HOT_KEY_PREFIX = "hot";

    /** Writes, and as many reads, that must be acknowledged between two faults. */
    private static final long EACH_BETWEEN = 60;
    /** Operations that must be acknowledged around each fault. */
    private static final long AROUND_MIN = 100;

    /** Makes about 400 requests a second. */
    private static final Duration MIXED_PAUSE = Duration.ofMillis(150);

    private final ChaosPlan plan;
    private final Arena arena;
    private final Faults faults;
    private final Holders holders;
    private final ChaosLoads loads;
    private final ChaosSetup setup;
    private final FaultTable table = new FaultTable();
    private final List<String> violations = new ArrayList<>();
    private final Consumer<String> progress;
    /** Acknowledged operations when the last fault had been recovered from. */
    private long recoveredAt;

    /**
     * What came of it.
     *
     * @param violations a sentence each; empty if everything is as it should be
     * @param holderReads reads that followers served under a read lease, at least
     */
    public record Result(
            FaultTable table, History history, List<String> violations, ChaosLoads.Counts counts, long holderReads) {}

    /**
     * Prepares; the nodes are running.
     *
     * @param progress takes a line for each fault
     */
    private Chaos(ChaosPlan plan, ChaosCluster cluster, LogArchive archive, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
        this.arena = new Arena(
                cluster.processes(),
                archive,
                cluster.net(),
                cluster,
                new Tally(),
                // Small seeds give java.util.Random much the same beginnings.
                new Random(new SplittableRandom(plan.seed()).nextLong()),
                plan.lease(),
                plan.hotKeys(),
                HOT_KEY_PREFIX);
        this.faults = new Faults(arena);
        this.holders = new Holders(arena);
        this.loads = new ChaosLoads(plan, arena);
        this.setup = cluster.setup();
    }

    /**
     * Does it all, on a cluster that is running.
     *
     * @param progress takes a line for each fault
     * @throws IllegalStateException if the cluster has no leader, or serves nobody, before the first fault
     */
    public static Result run(ChaosPlan plan, ChaosCluster cluster, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (LogArchive archive = new LogArchive(cluster.processes());
                MixedLoad mixed = new MixedLoad(cluster.processes(), MIXED_PAUSE, Arena.PATIENCE)) {
            return new Chaos(plan, cluster, archive, progress).run(mixed);
        }
    }

    private Result run(MixedLoad mixed) throws IOException, InterruptedException {
        arena.cluster().awaitLeader(Arena.PATIENCE);
        try (loads;
                holders) {
            prepare(mixed);
            injectAll();
            holders.close();
            if (plan.mixed()) {
                mixed.stop();
                mixed.summary().forEach(progress);
            }
            violations.addAll(loads.stop());
        }
        if (plan.readLeases() && holders.served() == 0) {
            violations.add("no read was served under a read lease, so this run has not checked read leases");
        }
        violations.addAll(arena.machines().relayBypasses());
        History history = arena.tally().history();
        violations.addAll(mixed.problems(arena.archive(), history));
        return new Result(table, history, violations, loads.counts(), holders.served());
    }

    private void prepare(MixedLoad mixed) throws IOException, InterruptedException {
        arena.cluster().awaitFormat(Arena.PATIENCE);
        if (setup.regions().isPresent() || setup.prefixLeases()) {
            // Before any client can learn an address that leads past the delays.
            arena.awaitRecovered();
            faults.useRelays();
        }
        if (setup.prefixLeases()) {
            faults.addLearner();
            arena.awaitRecovered();
        }
        loads.start();
        arena.awaitServed(EACH_BETWEEN);
        if (plan.mixed()) {
            // This starts late, so that some keys are older than the format upgrade.
            AtomicInteger clients = new AtomicInteger();
            mixed.start(() -> ClientOptions.of(arena.machines().addressesFor(clients.getAndIncrement())));
        }
        if (plan.readLeases()) {
            faults.useRelays();
        }
        restoreHolders();
    }

    private void restoreHolders() throws InterruptedException {
        if (plan.readLeases()) {
            holders.restore();
        }
        if (plan.readLeases() || setup.earlyCommit()) {
            holders.readAtEachMember();
        }
    }

    private void injectAll() throws IOException, InterruptedException {
        long start = System.nanoTime();
        Deque<FaultKind> next = new ArrayDeque<>();
        for (int injected = 0;
                injected < plan.faultsMin()
                        || System.nanoTime() - start < plan.time().toNanos();
                injected++) {
            if (next.isEmpty()) {
                List<FaultKind> shuffled = new ArrayList<>(plan.faults());
                Collections.shuffle(shuffled, arena.random());
                next.addAll(shuffled);
            }
            if (!inject(next.poll(), seconds(start))) {
                return;
            }
        }
    }

    /**
     * One fault, and the recovery.
     *
     * @return whether the cluster recovered
     */
    private boolean inject(FaultKind kind, double at) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        arena.tally().resetGaps();
        long before = recoveredAt;
        String whom;
        try {
            whom = faults.inject(kind);
            arena.awaitRecovered();
            recoveredAt = arena.tally().acknowledged();
            restoreHolders();
            if (kind.changesMembers() && setup.regions().isPresent()) {
                loads.reconnect();
            }
            arena.awaitServed(EACH_BETWEEN);
            if (plan.readLeases()) {
                holders.count();
            }
        } catch (IllegalStateException e) {
            progress.accept(kind.label() + " was not recovered from, so the run ends: " + e.getMessage());
            table.addViolation(kind);
            violations.add(kind.label() + ": " + e.getMessage());
            return false;
        }
        long around = arena.tally().acknowledged() - before;
        long writeGap = arena.tally().longestWriteGapNanos();
        long readGap = arena.tally().longestReadGapNanos();
        table.add(kind, around, writeGap, readGap);
        if (around < AROUND_MIN) {
            violations.add(kind.label() + ": only " + around + " operations were acknowledged around it");
        }
        progress.accept(String.format(
                Locale.ROOT,
                "%7.1f s  %-18s over after %5.1f s, gaps %5d / %5d ms  %s",
                at,
                kind.label(),
                seconds(begin),
                TimeUnit.NANOSECONDS.toMillis(writeGap),
                TimeUnit.NANOSECONDS.toMillis(readGap),
                whom));
        return true;
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }
}
