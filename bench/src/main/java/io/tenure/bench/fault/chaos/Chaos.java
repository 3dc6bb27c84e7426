package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.fault.etcd.EtcdClients;
import io.tenure.bench.fault.transactions.MixedLoad;
import io.tenure.bench.harness.process.LogArchive;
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

/** Injects one fault after another under load, and then checks the clients' history and the nodes' files. */
public final class Chaos {
    private static final String HOT_KEY_PREFIX = "hot";

    /** Writes, and as many reads, that must be acknowledged between two faults. */
    private static final long OPERATIONS_BETWEEN_FAULTS = 60;
    /** The minimum number of operations that must be acknowledged before, during and after each fault, in total. */
    private static final long AROUND_MIN = 100;

    /** With this pause, the {@link MixedLoad} sends about 400 requests per second. */
    private static final Duration MIXED_PAUSE = Duration.ofMillis(150);

    private final ChaosPlan plan;
    private final ChaosEnvironment context;
    private final FaultInjector faults;
    private final ReadLeaseHolders holders;
    private final ChaosLoads loads;
    private final ChaosSetup setup;
    private final FaultTable table = new FaultTable();
    private final List<String> violations = new ArrayList<>();
    private final Consumer<String> progress;
    /** The number of acknowledged operations at the end of the last recovery. */
    private long recoveredAt;

    /**
     * The result of a run. {@code holderReads} is a lower bound of the reads that followers served under a read lease.
     */
    public record Result(
            FaultTable table, History history, List<String> violations, ChaosLoads.Counts counts, long holderReads) {}

    private Chaos(ChaosPlan plan, ChaosCluster cluster, LogArchive archive, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
        this.context = new ChaosEnvironment(
                cluster.processes(),
                archive,
                cluster.net(),
                cluster,
                new OperationRecorder(),
                // Small seeds would give java.util.Random similar first values.
                new Random(new SplittableRandom(plan.seed()).nextLong()),
                plan.lease(),
                plan.hotKeys(),
                HOT_KEY_PREFIX);
        this.faults = new FaultInjector(context);
        this.holders = new ReadLeaseHolders(context);
        this.loads = new ChaosLoads(plan, context);
        this.setup = cluster.setup();
    }

    /**
     * Runs the plan on a cluster whose nodes have been started.
     *
     * @param progress receives a line for each fault
     * @throws IllegalStateException if the cluster is unavailable before the first fault
     */
    public static Result run(ChaosPlan plan, ChaosCluster cluster, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (LogArchive archive = new LogArchive(cluster.processes());
                MixedLoad mixed = new MixedLoad(cluster.processes(), MIXED_PAUSE, ChaosEnvironment.RECOVERY_TIME_MAX)) {
            return new Chaos(plan, cluster, archive, progress).run(mixed);
        }
    }

    private Result run(MixedLoad mixed) throws IOException, InterruptedException {
        context.cluster().awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX);
        try (loads;
                holders) {
            prepare(mixed);
            injectAll();
            holders.close();
            if (plan.mixed()) {
                mixed.stop();
                mixed.summary().forEach(progress);
            }
            violations.addAll(loads.stop(progress));
        }
        if (plan.readLeases() && holders.served() == 0) {
            violations.add("no read was served under a read lease, so this run has not checked read leases");
        }
        violations.addAll(faults.members().relayBypasses());
        History history = context.recorder().history();
        violations.addAll(mixed.problems(context.archive(), history, EtcdClients::isOwnKey, loads::verifyEtcd));
        return new Result(table, history, violations, loads.counts(), holders.served());
    }

    private void prepare(MixedLoad mixed) throws IOException, InterruptedException {
        if (setup.regions().isPresent() || setup.prefixLeases()) {
            // Advertise the relay addresses before a client can learn an address that bypasses the relays.
            context.awaitRecovered();
            faults.members().useRelays();
        }
        if (setup.prefixLeases()) {
            faults.members().addLearner();
            context.awaitRecovered();
        }
        loads.start();
        context.awaitServed(OPERATIONS_BETWEEN_FAULTS);
        if (plan.mixed()) {
            AtomicInteger clients = new AtomicInteger();
            mixed.start(() -> ClientOptions.of(context.machines().addressesFor(clients.getAndIncrement())));
        }
        if (plan.readLeases()) {
            faults.members().useRelays();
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
                Collections.shuffle(shuffled, context.random());
                next.addAll(shuffled);
            }
            if (!inject(next.poll(), seconds(start))) {
                return;
            }
        }
    }

    /** Injects one fault, and returns whether the cluster recovered from it. */
    private boolean inject(FaultKind kind, double at) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        context.recorder().resetGaps();
        long before = recoveredAt;
        String affected;
        try {
            affected = faults.inject(kind);
            context.awaitRecovered();
            recoveredAt = context.recorder().acknowledged();
            restoreHolders();
            if (kind.changesMembers() && setup.regions().isPresent()) {
                loads.reconnect();
            }
            context.awaitServed(OPERATIONS_BETWEEN_FAULTS);
            if (plan.readLeases()) {
                holders.count();
            }
        } catch (IllegalStateException e) {
            progress.accept(kind.label() + " was not recovered from, so the run ends: " + e.getMessage());
            table.addViolation(kind);
            violations.add(kind.label() + ": " + e.getMessage());
            return false;
        }
        long around = context.recorder().acknowledged() - before;
        long writeGap = context.recorder().longestWriteGapNanos();
        long readGap = context.recorder().longestReadGapNanos();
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
                affected));
        return true;
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }
}
