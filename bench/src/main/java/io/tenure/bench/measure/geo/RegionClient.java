package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ReadLeases;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The load client on one real host. It measures round trips, transfers leadership and runs loads. */
final class RegionClient {
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int SAMPLES = 21;

    private final String region;
    private final List<String> regions;
    private final List<String> addresses;

    /** Both lists are indexed by node ID. */
    RegionClient(String region, List<String> regions, List<String> addresses) {
        this.region = region;
        this.regions = regions;
        this.addresses = addresses;
    }

    String region() {
        return region;
    }

    List<String> regions() {
        return regions;
    }

    /**
     * Gives read leases to exactly these regions. Reused machines may still have other read leases from an earlier run.
     */
    void grantReadLeases(List<String> holders, List<String> prefixes) throws InterruptedException {
        try (TenureClient client = connect()) {
            for (Member member : client.members()) {
                var update = MemberChange.update(member.id());
                if (holders.contains(regions.get(member.id()))) {
                    client.changeMembers(
                            prefixes.isEmpty() ? update.withReadLease(true) : update.withReadLeasePrefixes(prefixes));
                } else if (member.readLease()) {
                    client.changeMembers(update.withReadLease(false));
                }
            }
            ReadLeases.awaitGranted(client);
        }
    }

    /** Returns the candidate region that is farthest from this host. At least one must be remote. */
    String farthest(List<String> candidates) throws IOException {
        List<Double> trips = roundTrips();
        return candidates.stream()
                .filter(other -> !other.equals(region))
                .max(Comparator.comparing(other -> trips.get(regions.indexOf(other))))
                .orElseThrow();
    }

    /** Returns the median milliseconds to connect to each node, which takes one round trip. */
    List<Double> roundTrips() throws IOException {
        List<Double> medians = new ArrayList<>();
        for (String address : addresses) {
            long[] nanos = new long[SAMPLES];
            for (int i = 0; i < SAMPLES; i++) {
                var target = HostPort.parse(address).resolve();
                long start = System.nanoTime();
                try (Socket socket = new Socket()) {
                    socket.connect(target, CONNECT_MILLIS_MAX);
                    nanos[i] = System.nanoTime() - start;
                } catch (IOException e) {
                    throw new IOException(address + ": " + e.getMessage(), e);
                }
            }
            Arrays.sort(nanos);
            medians.add(Math.round(nanos[SAMPLES / 2] / 1e3) / 1e3);
        }
        return medians;
    }

    /** Transfers leadership to this region. Even if it leads already, that keeps latency from moving the leader. */
    void lead(String wanted) throws InterruptedException {
        try (TenureClient client = connect()) {
            Transfers.retry(() -> client.transfer(regions.indexOf(wanted)));
        }
    }

    TenureClient connect() {
        return TenureClient.connect(ClientOptions.of(String.join(",", addresses)));
    }

    /** Waits for a leader and returns its region. */
    String leader() throws InterruptedException {
        try (TenureClient client = connect()) {
            return leader(client);
        }
    }

    String settledLeader() throws InterruptedException {
        try (TenureClient client = connect()) {
            return regions.get(SettledLeader.await(client));
        }
    }

    /** Records reads and writes during a fault. */
    ClientRecording watch(double opsPerSecond, Path file, double secondsMax) throws IOException, InterruptedException {
        try (Target target = TenureTarget.of(connect(), GeoLoadSpec.SET.reads())) {
            return ClientRecording.run(region, target, opsPerSecond, file, secondsMax);
        }
    }

    /** Polls for the leader's region, because a busy node may not respond in time. */
    String leader(TenureClient client) throws InterruptedException {
        int leader = Await.await(
                Await.TIMEOUT,
                () -> client.status().leader().stream().boxed().findFirst().orElse(null),
                () -> "a leader that is visible from " + region);
        return regions.get(leader);
    }

    /** Warms up and measures all loads. The clients of all regions do so at roughly the same time. */
    ClientResults load(double warmupSeconds, double seconds) throws IOException, InterruptedException {
        List<RegionFigures> figures = new ArrayList<>();
        Set<String> leaders = new LinkedHashSet<>();
        // Early commit serves a client only once it has measured its round trips, so all loads share one.
        try (TenureClient client = connect()) {
            // The first window writes every key many times over, so that reads find something.
            for (GeoLoadSpec spec : GeoPlan.WARMUP) {
                new LoadRun(GeoPlan.of(spec), List.of(new SharedClient(client, spec))).run(0, warmupSeconds + seconds);
            }
            for (GeoLoadSpec spec : GeoLoadSpec.TENURE) {
                leaders.add(leader(client));
                LoadRun run = new LoadRun(GeoPlan.of(spec), List.of(new SharedClient(client, spec)));
                LoadReport report = run.run(warmupSeconds, seconds);
                leaders.add(leader(client));
                figures.add(RegionFigures.of(region, spec, report, run.firstError()));
            }
        }
        return results(figures, leaders);
    }

    ClientResults results(List<RegionFigures> measured, Set<String> leaders) throws IOException {
        List<RegionFigures> figures = new ArrayList<>();
        List<String> troubles = new ArrayList<>();
        for (RegionFigures each : measured) {
            if (each.operations() == 0) {
                troubles.add(each.line() + ": no operation of clients in " + region + " succeeded; the first failure: "
                        + each.firstError());
            } else {
                figures.add(each);
            }
        }
        if (leaders.size() > 1) {
            troubles.add("clients in " + region + " saw the leader change: " + leaders);
        }
        return new ClientResults(
                region,
                regions,
                roundTrips(),
                leaders.size() == 1 ? leaders.iterator().next() : "",
                host(),
                figures,
                troubles);
    }

    static String host() {
        return Runtime.getRuntime().availableProcessors() + " cores, " + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + ", JVM " + Runtime.version();
    }
}
