package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ReadLeases;
import io.tenure.client.TenureClient;
import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** One host's share of the loads that measure early commit and read leases. All hosts begin each window together. */
final class RegionLoad {
    private static final int WARMUP_WINDOWS = 4;

    /**
     * Reads at a read-lease holder are slower while their key is being written, so they are measured with a few
     * background writes.
     */
    private static final GeoLoadSpec BACKGROUND_WRITES = new GeoLoadSpec(
            "SET in the background",
            Workload.SET,
            GeoLoadSpec.SET.reads(),
            1,
            GeoLoadSpec.SET.outstanding(),
            GeoLoadSpec.SET.lowerBound(),
            GeoLoadSpec.Access.DEFAULT.atLeader());

    private final RegionClient host;
    private final TenureClient client;
    private final GeoPlan plan;
    private final String redisAddress;
    private final String runId;
    private final Set<String> leaders = new LinkedHashSet<>();

    /** {@code runId} is the same on all hosts, and differs from that of every earlier run on this cluster. */
    RegionLoad(RegionClient host, TenureClient client, GeoPlan plan, String redisAddress, String runId) {
        this.host = host;
        this.client = client;
        this.plan = plan;
        this.redisAddress = redisAddress;
        this.runId = runId;
    }

    ClientResults run() throws IOException, InterruptedException {
        String leader = host.leader(client);
        leaders.add(leader);
        List<List<GeoLoadSpec>> windows = windows().stream()
                .map(specs -> specs.stream()
                        .filter(spec -> spec.regions(host.regions(), leader).contains(host.region()))
                        .toList())
                .toList();
        warmUp(windows.stream().flatMap(List::stream).toList());
        List<RegionFigures> figures = new ArrayList<>();
        for (int window = 0; window < windows.size(); window++) {
            ReadLeases.awaitGranted(client);
            awaitOtherHosts(window);
            figures.addAll(measure(windows.get(window)));
            leaders.add(host.leader(client));
        }
        figures.removeIf(each -> each.line().equals(BACKGROUND_WRITES.name()));
        return host.results(figures, leaders);
    }

    private List<List<GeoLoadSpec>> windows() {
        if (plan.fastWrites().inUse()) {
            return plan.fastWrites().windows();
        }
        return List.of(
                List.of(GeoLoadSpec.SET),
                Stream.concat(GeoLoadSpec.LOCAL_READS.stream(), Stream.of(BACKGROUND_WRITES))
                        .toList(),
                List.of(GeoLoadSpec.QUORUM_GET, BACKGROUND_WRITES));
    }

    /**
     * Warms up at rising rates, because the measured rates are too low to trigger JIT compilation. Meanwhile, clients
     * measure their round trips.
     */
    private void warmUp(List<GeoLoadSpec> specs) throws IOException, InterruptedException {
        for (GeoLoadSpec spec : specs) {
            if (spec.workload() == Workload.GET) {
                Preload.run(GeoPlan.of(spec), List.of(new SharedClient(client, GeoLoadSpec.SET)));
            }
        }
        for (int window = 1; window <= WARMUP_WINDOWS; window++) {
            int factor = window;
            measure(specs.stream()
                    .map(spec -> spec.withRate(spec.opsPerSecond() * factor))
                    .toList());
        }
    }

    /** Synchronizes the hosts, so that a late host's writes do not fall into a window that should have none. */
    private void awaitOtherHosts(int window) throws InterruptedException {
        String key = "window-" + runId + "-" + window;
        String all = Integer.toString(host.regions().size());
        client.add(key, 1);
        Await.await(
                Await.TIMEOUT,
                () -> client.get(key).filter(all::equals).orElse(null),
                () -> "the load clients of the other regions");
    }

    private List<RegionFigures> measure(List<GeoLoadSpec> specs) throws InterruptedException {

        List<Callable<RegionFigures>> loads = new ArrayList<>();
        specs.forEach(spec -> loads.add(() -> measure(spec)));
        return RegionFigures.measureAll(loads);
    }

    private RegionFigures measure(GeoLoadSpec spec) throws IOException, InterruptedException {
        // The rates differ slightly, because loads with identical rates would collide either always or never.
        double pace = spec.opsPerSecond() * ThreadLocalRandom.current().nextDouble(1, 1.05);
        try (Target target = spec.access().client() == GeoLoadSpec.Client.REDIS
                ? new RedisTarget(HostPort.parse(redisAddress).resolve())
                : new SharedClient(client, spec)) {
            LoadRun run = new LoadRun(GeoPlan.of(spec.withRate(pace)), List.of(target));
            LoadReport report = run.run(plan.warmupSeconds(), plan.seconds());
            return RegionFigures.of(host.region(), spec, report, run.firstError());
        }
    }
}
