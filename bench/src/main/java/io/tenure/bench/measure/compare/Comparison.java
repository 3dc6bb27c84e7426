package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.OtherProcesses;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.bench.harness.process.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Measures rows on several systems. All keep running, and take short turns, because a machine's speed can change by far
 * more within minutes than the systems differ. Every turn counts. A system that fails in a row gets no figure for it.
 */
final class Comparison {
    private static final double WARM_UP_TURN_SECONDS_MAX = 0.7;
    private static final double SETTLED_COMPILER_SHARE_MAX = 0.1;
    private static final double WARM_COMPILER_SHARE_MAX = 0.2;
    private static final double OTHER_CORES_MAX = 0.05;

    /** Aeron's shortest timeout is 5 s. */
    private static final double SUSPENDED_SECONDS_MAX = 3;

    /**
     * How long and how often a comparison measures.
     *
     * @param settleSeconds the time after which a JVM's cluster begins no further pass of warm-up through all loads
     * @param warmupSeconds the time after which the warm-up of one load ends
     * @param countsCompilers whether the CPU time of loads includes the JIT compilers
     * @param profiles the directory for a flight recording of each load and node, or null
     */
    record Plan(
            int turns,
            double seconds,
            double settleSeconds,
            double warmupSeconds,
            boolean countsCompilers,
            Path profiles) {}

    private interface Step {
        void run(Contender system) throws Exception;
    }

    private record Prepared(Traffic traffic, Optional<Leader> leader) {}

    private final List<Contender> systems;
    private final Plan plan;
    private final Report report;
    private final Map<Contender, Servers> running = new LinkedHashMap<>();

    Comparison(List<Contender> systems, Plan plan, Report report) {
        this.systems = systems;
        this.plan = plan;
        this.report = report;
    }

    void run(List<Row> rows) throws IOException, InterruptedException {
        for (Setup setup : rows.stream().map(Row::setup).distinct().toList()) {
            List<Row> group =
                    rows.stream().filter(row -> row.setup().equals(setup)).toList();
            try {
                if (setup.lifetime() == Setup.Lifetime.ALL_ROWS) {
                    startAll(setup, group);
                }
                for (Row row : group) {
                    measure(row);
                }
            } finally {
                for (Servers servers : running.values()) {
                    servers.close();
                }
                running.clear();
            }
        }
    }

    private void startAll(Setup setup, List<Row> rows) throws InterruptedException {
        for (Contender system : systems) {
            Progress.print(system.name() + ": starting and warming up");
            attempt(rows, system, _ -> {
                Servers servers = system.starter().start(setup.ports());
                running.put(system, servers);
                setup.filling().fill(servers);
                if (servers.isJava() && rows.stream().anyMatch(Row.Load.class::isInstance)) {
                    settle(system, rows);
                }
            });
        }
        for (Contender system : running.keySet()) {
            attempt(rows, system, this::remarkOnRest);
        }
    }

    /** Runs all loads again and again, so that the JIT compilers have seen all code before the first is measured. */
    private void settle(Contender system, List<Row> rows) throws IOException, InterruptedException {
        List<Long> pids = running.get(system).pids();
        long startNanos = System.nanoTime();
        double share = 1;
        while (share > SETTLED_COMPILER_SHARE_MAX && secondsSince(startNanos) < plan.settleSeconds) {
            CpuReading before = CpuReading.of(pids);
            // The order is reversed, so that the first measurement does not follow the large values.
            for (Row row : rows.reversed()) {
                if (row instanceof Row.Load load) {
                    attempt(List.of(row), system, _ -> {
                        try (Clients clients = new Clients(running.get(system), load.callers(), load.connections())) {
                            warmUp(clients, load.preparation().prepare(clients));
                        }
                    });
                }
            }
            boolean isKnown = !before.compilerNanos().isEmpty();
            share = isKnown ? CpuReading.of(pids).since(before).compilerShare() : 1;
        }
    }

    private void warmUp(Clients clients, Traffic traffic) throws Exception {
        long startNanos = System.nanoTime();
        Turn turn;
        do {
            turn = Turn.run(clients, traffic, Math.min(plan.seconds, WARM_UP_TURN_SECONDS_MAX));
        } while (turn.servers().compilerShare() > WARM_COMPILER_SHARE_MAX
                && secondsSince(startNanos) < plan.warmupSeconds);
    }

    /** A system that waits takes this CPU time from the one whose turn it is, unless it is suspended. */
    private void remarkOnRest(Contender system) throws IOException, InterruptedException {
        List<Long> pids = running.get(system).pids();
        CpuReading before = CpuReading.of(pids);
        long startNanos = System.nanoTime();
        Await.pause(Duration.ofMillis((long) (1e3 * Math.min(1, plan.seconds))));
        double cores = CpuReading.of(pids).since(before).workNanos() / 1e9 / secondsSince(startNanos);
        if (cores > OTHER_CORES_MAX && systems.size() > 1) {
            report.remark(system.name() + " used " + Math.round(100 * cores) + " % of a core without any load");
        }
    }

    private void measure(Row row) throws InterruptedException {
        OtherProcesses others = OtherProcesses.onThisMachine();
        double otherSeconds = others.cpuSeconds().orElse(0);
        long startNanos = System.nanoTime();
        switch (row) {
            case Row.Load load -> measureLoad(load);
            case Row.Procedure procedure ->
                inTurns(row, Math.min(plan.turns, procedure.turnsMax()), system -> runOnce(procedure, system));
        }
        double otherCores = (others.cpuSeconds().orElse(0) - otherSeconds) / secondsSince(startNanos);
        report.summary(row.name()).forEach(Progress::print);
        if (otherCores > OTHER_CORES_MAX) {
            report.remark(row.name() + ": other processes used " + Math.round(100 * otherCores) + " % of a core");
        }
    }

    private void runOnce(Row.Procedure row, Contender system) throws Exception {
        Row.Figures figures = report.figures(row.name(), system.name());
        if (row.setup().lifetime() == Setup.Lifetime.ALL_ROWS) {
            row.steps().run(running.get(system), figures);
            return;
        }
        try (Servers servers = system.starter().start(row.setup().ports())) {
            row.setup().filling().fill(servers);
            row.steps().run(servers, figures);
        }
    }

    private void measureLoad(Row.Load row) throws InterruptedException {
        Map<Contender, Clients> clients = new HashMap<>();
        Map<Contender, Prepared> prepared = new HashMap<>();
        Map<Contender, CpuReading.Used> used = new HashMap<>();
        inTurns(row, 1, system -> {
            Servers servers = running.get(system);
            Clients own = new Clients(servers, row.callers(), row.connections());
            clients.put(system, own);
            Traffic traffic = row.preparation().prepare(own);
            FlightRecordings.start(servers, plan.profiles);
            warmUp(own, traffic);
            prepared.put(system, new Prepared(traffic, servers.leader()));
        });
        inTurns(row, plan.turns, system -> {
            Turn turn = alone(system, () -> Turn.run(clients.get(system), prepared.get(system).traffic, plan.seconds));
            turn.addTo(report.figures(row.name(), system.name()), row.title(), plan.countsCompilers);
            used.merge(system, turn.servers(), CpuReading.Used::plus);
        });
        inTurns(row, 1, system -> {
            String where = system.name() + ", " + row.name();
            FlightRecordings.stop(running.get(system), plan.profiles, where);
            if (!running.get(system).leader().equals(prepared.get(system).leader)) {
                report.remark(where + ": there was an election");
            }
            double share = used.get(system).compilerShare();
            if (plan.countsCompilers && share > SETTLED_COMPILER_SHARE_MAX) {
                report.remark(where + ": " + Math.round(100 * share) + " % of the CPU time was JIT compilation");
            }
        });
        for (Map.Entry<Contender, Clients> own : clients.entrySet()) {
            try {
                own.getValue().close();
            } catch (IOException e) {
                report.fail(row.name(), own.getKey().name(), e.getMessage());
            }
        }
    }

    /** Runs a system's turn while the others wait. */
    private Turn alone(Contender system, Callable<Turn> turn) throws Exception {
        List<Servers> others = running.keySet().stream()
                .filter(other -> !other.equals(system) && plan.seconds <= SUSPENDED_SECONDS_MAX)
                .map(running::get)
                .toList();
        try {
            for (Servers other : others) {
                other.setWaiting(true);
            }
            return turn.call();
        } finally {
            for (Servers other : others) {
                other.setWaiting(false);
            }
        }
    }

    /**
     * Reverses the order after each turn, so that no system always inherits another's background work. The first system
     * is the last to begin, so that this JVM has compiled its client before it competes with Tenure's new nodes.
     */
    private void inTurns(Row row, int turns, Step step) throws InterruptedException {
        for (int turn = 0; turn < turns; turn++) {
            for (Contender system : turn % 2 == 0 ? systems.reversed() : systems) {
                attempt(List.of(row), system, step);
            }
        }
    }

    /** Runs a step that these rows need, unless the system has failed in all of them. */
    private void attempt(List<Row> rows, Contender system, Step step) throws InterruptedException {
        if (rows.stream().allMatch(row -> report.hasFailed(row.name(), system.name()))) {
            return;
        }
        try {
            step.run(system);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            rows.forEach(row ->
                    report.fail(row.name(), system.name(), Objects.requireNonNullElse(e.getMessage(), e.toString())));
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
