package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs all loads and faults against one system, with its leader in a fixed region. */
final class SystemRun {
    private static final int ATTEMPTS_MAX = 3;

    /** The warm-up grows with the cluster, because the JIT compilers of all nodes share the machine's cores. */
    private static final int WARMUP_WINDOWS_PER_FOLLOWER = 2;

    /** The warm-up ends at a total rate that is this multiple of one region's measured rate. */
    private static final double WARMUP_FACTOR = 12;

    private final GeoSystem system;
    private final Wan wan;
    private final GeoPlan plan;
    private final String home;
    private final Consumer<String> progress;
    private final List<String> troubles = new ArrayList<>();

    /** {@code home} is the region in which the leader is kept. */
    SystemRun(GeoSystem system, Wan wan, GeoPlan plan, String home, Consumer<String> progress) {
        this.system = system;
        this.wan = wan;
        this.plan = plan;
        this.home = home;
        this.progress = progress;
    }

    SystemResults run() throws IOException, InterruptedException {
        String name = system.note().name();
        restoreLeader();
        progress.accept(name + ": the leader is in " + home);
        try (Target target = system.connect(home, GeoLoadSpec.SET)) {
            Preload.run(GeoPlan.of(GeoLoadSpec.SET), List.of(target));
        }
        progress.accept(name + ": warming up");
        warmUp();
        List<RegionFigures> figures = new ArrayList<>();
        for (List<GeoLoadSpec> specs : windows()) {
            progress.accept(name + ": " + names(specs));
            figures.addAll(measureAtHome(plan.fastWrites().inUse() ? scaled(specs) : specs));
        }
        List<FaultTimeline> timelines = new ArrayList<>();
        for (Fault fault : plan.faults()) {
            progress.accept(name + ": " + LeaderFault.label(fault) + ", " + fault.description());
            timelines.add(new TimelineRun(system, wan, plan).run(fault));
            restoreLeader();
        }
        return new SystemResults(
                system.note(), home, figures, timelines, troubles, system.holders(), system.fastWrites());
    }

    private List<GeoLoadSpec> scaled(List<GeoLoadSpec> specs) {
        int regions = wan.matrix().regions().size();
        return specs.stream().map(spec -> spec.scaledTo(regions)).toList();
    }

    private void warmUp() throws IOException, InterruptedException {
        if (system.fastWrites().inUse()) {
            warmUpFastWrites();
        } else if (plan.fastWrites().inUse()) {
            measure(system.specs());
        } else {
            for (GeoLoadSpec spec : system.holders().isEmpty() ? GeoPlan.WARMUP : GeoPlan.WARMUP_WITH_READ_LEASES) {
                measure(measuredWith(spec));
            }
        }
    }

    /**
     * Warms up at rising rates, because the measured rates are too low to trigger JIT compilation. Meanwhile, clients
     * measure their round trips.
     */
    private void warmUpFastWrites() throws IOException, InterruptedException {
        List<GeoLoadSpec> specs =
                system.fastWriteWindows().stream().flatMap(List::stream).toList();
        try (Target target = system.connect(home, GeoLoadSpec.SET)) {
            for (GeoLoadSpec spec : specs) {
                if (spec.workload() == Workload.GET) {
                    Preload.run(GeoPlan.of(spec), List.of(target));
                }
            }
        }
        int regions = wan.matrix().regions().size();
        int windows = WARMUP_WINDOWS_PER_FOLLOWER * (regions - 1);
        for (int window = 1; window <= windows; window++) {
            // The pace rises gradually, because cold nodes that share the machine's cores miss their heartbeats at the
            // full pace.
            double factor = WARMUP_FACTOR / regions * window / windows;
            measure(specs.stream()
                    .map(spec -> spec.withRate(spec.opsPerSecond() * factor))
                    .toList());
            // Move leadership back, or the measured leader would have JIT-compiled only a follower's code.
            if (!system.leader().equals(home)) {
                troubles.add("the leader changed in window " + window + " of the warm-up, and was moved back");
                restoreLeader();
            }
        }
    }

    private List<List<GeoLoadSpec>> windows() {
        return system.fastWrites().inUse()
                ? system.fastWriteWindows()
                : system.specs().stream().map(this::measuredWith).distinct().toList();
    }

    /**
     * Returns the loads that run together with this load. The p99 of a local read mostly shows the machine's pauses.
     * Reads whose p99 is compared must therefore share one window.
     */
    private List<GeoLoadSpec> measuredWith(GeoLoadSpec spec) {
        return !system.holders().isEmpty() && GeoLoadSpec.LOCAL_READS.contains(spec)
                ? GeoLoadSpec.LOCAL_READS
                : List.of(spec);
    }

    private static String names(List<GeoLoadSpec> specs) {
        return specs.stream().map(GeoLoadSpec::name).collect(Collectors.joining("; "));
    }

    private void restoreLeader() throws IOException, InterruptedException {
        system.awaitRecovered();
        system.lead(home);
        system.awaitRecovered();
    }

    /** Repeats the measurement if the leader changes, because results for different leaders are not comparable. */
    private List<RegionFigures> measureAtHome(List<GeoLoadSpec> specs) throws IOException, InterruptedException {
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            List<RegionFigures> figures = plan.holders().isEmpty() ? measure(specs) : measureWithReadLeases(specs);
            figures.forEach(SystemRun::checkAnySucceeded);
            String leader = system.leader();
            if (leader.equals(home)) {
                return figures;
            }
            String trouble = names(specs) + ": the leader went from " + home + " to " + leader + " meanwhile; "
                    + (attempt < ATTEMPTS_MAX ? "measured again" : "left out");
            troubles.add(trouble);
            progress.accept(trouble);
            restoreLeader();
        }
        return List.of();
    }

    /**
     * A short window of the warm-up may pass without a success while the nodes are cold, but a measured one may not.
     */
    private static void checkAnySucceeded(RegionFigures figures) {
        if (figures.operations() == 0) {
            throw new IllegalStateException(figures.line() + ": no operation of clients in " + figures.region()
                    + " succeeded; the first failure: "
                    + (figures.firstError().isEmpty() ? "none" : figures.firstError()));
        }
    }

    /**
     * Reads at a read-lease holder are slower while their key is being written, so they are measured with a few
     * background writes.
     */
    private List<RegionFigures> measureWithReadLeases(List<GeoLoadSpec> specs)
            throws IOException, InterruptedException {
        // A follower may have lost its read lease during the previous load.
        system.awaitRecovered();
        if (specs.get(0).workload() != Workload.GET || plan.fastWrites().inUse()) {
            return measure(specs);
        }
        try (Target writer = system.connect(home, GeoLoadSpec.SET)) {
            Load writes = new Load(GeoPlan.backgroundWrites(), List.of(writer), new Latencies(), operation -> {});
            writes.start();
            try {
                return measure(specs);
            } finally {
                if (!writes.stop(Await.TIMEOUT) || writes.firstError() != null) {
                    troubles.add(names(specs) + ": a write in the background did not succeed: " + writes.firstError());
                }
            }
        }
    }

    /** Runs all these loads in all regions at the same time. */
    private List<RegionFigures> measure(List<GeoLoadSpec> specs) throws IOException, InterruptedException {
        List<Target> targets = new ArrayList<>();

        try {
            List<Callable<RegionFigures>> loads = new ArrayList<>();
            for (GeoLoadSpec spec : specs) {
                for (String region : spec.regions(wan.matrix().regions(), home)) {
                    Target target = system.connect(region, spec);
                    targets.add(target);
                    loads.add(() -> measure(region, spec, target));
                }
            }
            if (specs.contains(GeoLoadSpec.DEFAULT_GET)) {
                awaitNearestHolders(specs, targets);
            }
            return RegionFigures.measureAll(loads);
        } finally {
            targets.forEach(Target::close);
        }
    }

    /**
     * Waits until each client reads from its nearest read-lease holder. {@code targets} has a client per load and
     * region, ordered by load.
     */
    private void awaitNearestHolders(List<GeoLoadSpec> specs, List<Target> targets) throws InterruptedException {
        List<String> regions = wan.matrix().regions();
        for (int i = 0; i < targets.size(); i++) {
            if (specs.get(i / regions.size()).equals(GeoLoadSpec.DEFAULT_GET)) {
                system.awaitNearestHolder(regions.get(i % regions.size()), home, targets.get(i));
            }
        }
    }

    private RegionFigures measure(String region, GeoLoadSpec spec, Target target)
            throws IOException, InterruptedException {
        // The rates differ slightly, because loads with identical rates would collide either always or never.
        double detuning =
                system.fastWrites().inUse() ? ThreadLocalRandom.current().nextDouble(1, 1.05) : 1;
        LoadRun run = new LoadRun(GeoPlan.of(spec.withRate(spec.opsPerSecond() * detuning)), List.of(target));
        LoadReport report = run.run(plan.warmupSeconds(), plan.seconds());
        return RegionFigures.of(region, spec, report, run.firstError());
    }
}
