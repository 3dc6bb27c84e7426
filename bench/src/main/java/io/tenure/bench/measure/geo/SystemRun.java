package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Latencies;
import io.tenure.bench.load.Load;
import io.tenure.bench.load.LoadReport;
import io.tenure.bench.load.LoadRun;
import io.tenure.bench.load.Preload;
import io.tenure.bench.load.Target;
import io.tenure.bench.load.Workload;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Everything that is measured of one system, with its leader in one region. */
final class SystemRun {
    private static final int ATTEMPTS_MAX = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final GeoSystem system;
    private final Wan wan;
    private final GeoPlan plan;
    private final String home;
    private final Consumer<String> progress;
    private final List<String> troubles = new ArrayList<>();

    /** Prepares; {@code home} is where the leader is to be. */
    SystemRun(GeoSystem system, Wan wan, GeoPlan plan, String home, Consumer<String> progress) {
        this.system = system;
        this.wan = wan;
        this.plan = plan;
        this.home = home;
        this.progress = progress;
    }

    SystemResults run() throws IOException, InterruptedException {
        String name = system.note().name();
        comeHome();
        progress.accept(name + ": the leader is in " + home);
        try (Target target = system.connect(home, Line.SET)) {
            Preload.run(GeoPlan.of(Line.SET), List.of(target));
        }
        progress.accept(name + ": warming up");
        for (Line line : system.holders().isEmpty() ? GeoPlan.WARMUP : GeoPlan.WARMUP_WITH_READ_LEASES) {
            measure(line);
        }
        List<RegionFigures> figures = new ArrayList<>();
        for (Line line : system.lines()) {
            progress.accept(name + ": " + line.name());
            figures.addAll(measureAtHome(line));
        }
        List<Timeline> timelines = new ArrayList<>();
        for (Fault fault : plan.faults()) {
            progress.accept(name + ": " + Faults.label(fault) + ", " + fault.description());
            timelines.add(new TimelineRun(system, wan, plan).run(fault));
            comeHome();
        }
        return new SystemResults(system.note(), home, figures, timelines, troubles, system.holders());
    }

    private void comeHome() throws IOException, InterruptedException {
        system.awaitWhole();
        system.lead(home);
        system.awaitWhole();
    }

    /** Figures of two leaders in one table would mean nothing: it is done again if the leader changes, and told. */
    private List<RegionFigures> measureAtHome(Line line) throws IOException, InterruptedException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            List<RegionFigures> figures = plan.holders().isEmpty() ? measure(line) : measureWithReadLeases(line);
            figures.forEach(SystemRun::checkAnySucceeded);
            String leader = system.leader();
            if (leader.equals(home)) {
                return figures;
            }
            String trouble = line.name() + ": the leader went from " + home + " to " + leader + " meanwhile; "
                    + (attempt < ATTEMPTS_MAX ? "measured again" : "left out");
            troubles.add(trouble);
            progress.accept(trouble);
            comeHome();
        }
        return List.of();
    }

    /** A short window of the warm-up may pass without a success while the nodes are cold, but a measured one may not. */
    private static void checkAnySucceeded(RegionFigures figures) {
        if (figures.operations() == 0) {
            throw new IllegalStateException(figures.line() + ": no operation of clients in " + figures.region()
                    + " succeeded; the first failure: "
                    + (figures.firstError().isEmpty() ? "none" : figures.firstError()));
        }
    }

    /** Reads at a holder are slower while their key is being written, so they are measured beside a trickle of writes. */
    private List<RegionFigures> measureWithReadLeases(Line line) throws IOException, InterruptedException {
        // The load before may have cost a holder its lease.
        system.awaitWhole();
        if (line.workload() != Workload.GET) {
            return measure(line);
        }
        try (Target writer = system.connect(home, Line.SET)) {
            Load writes = new Load(GeoPlan.backgroundWrites(), List.of(writer), new Latencies(), operation -> {});
            writes.start();
            try {
                return measure(line);
            } finally {
                if (!writes.stop(PATIENCE) || writes.firstError() != null) {
                    troubles.add(line.name() + ": a write in the background did not succeed: " + writes.firstError());
                }
            }
        }
    }

    private List<RegionFigures> measure(Line line) throws IOException, InterruptedException {
        List<String> regions = wan.matrix().regions();
        List<Target> targets = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(regions.size());
        try {
            List<Future<RegionFigures>> running = new ArrayList<>();
            for (String region : regions) {
                targets.add(system.connect(region, line));
            }
            for (int i = 0; i < regions.size(); i++) {
                String region = regions.get(i);
                Target target = targets.get(i);
                running.add(threads.submit(() -> measure(region, line, target)));
            }
            List<RegionFigures> figures = new ArrayList<>();
            for (Future<RegionFigures> each : running) {
                figures.add(each.get());
            }
            return figures;
        } catch (ExecutionException e) {
            throw new IllegalStateException(line.name() + ": " + e.getCause().getMessage(), e);
        } finally {
            threads.shutdownNow();
            targets.forEach(Target::close);
        }
    }

    private RegionFigures measure(String region, Line line, Target target) throws IOException, InterruptedException {
        if (line.equals(Line.DEFAULT_GET)) {
            system.awaitNearestHolder(region, home, target);
        }
        LoadRun run = new LoadRun(GeoPlan.of(line), List.of(target));
        LoadReport report = run.run(plan.warmupSeconds(), plan.seconds());
        return RegionFigures.of(region, line, report, run.firstError());
    }
}
