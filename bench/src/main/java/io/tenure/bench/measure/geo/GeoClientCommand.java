package io.tenure.bench.measure.geo;

import io.tenure.client.TenureClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** {@code bench.jar geo-client}: what {@code bench/run-geo.sh --inventory} runs on each host. */
@Command(
        name = "geo-client",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs one region's load client for bench/run-geo.sh.",
            "settle: waits until the cluster has placed its leader, and prints that region.",
            "load: measures the cluster and prints JSON.",
            "watch: creates the file --while, records operations until it is removed, and prints JSON.",
            "lead: transfers leadership to --region, and prints the start and end in epoch milliseconds.",
            "lease: transfers leadership to --region and grants the read leases.",
            "leader, holder: print the region of the leader, or of the farthest read lease holder.",
            "check: only validates the options."
        })
public final class GeoClientCommand implements Callable<Integer> {
    private enum Action {
        SETTLE,
        LEAD,
        LOAD,
        WATCH,
        LEADER,
        CHECK,
        LEASE,
        HOLDER
    }

    @Parameters(paramLabel = "ACTION", description = "settle, lead, load, watch, leader, check, lease or holder")
    private Action action;

    @Option(names = "--cluster", paramLabel = "H:P,...", required = true, split = ",", description = "nodes, by id")
    private List<String> cluster;

    @Option(names = "--regions", paramLabel = "A,B,...", required = true, split = ",", description = "their regions")
    private List<String> regions;

    @Option(names = "--region", paramLabel = "R", required = true, description = "this client's region")
    private String region;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds to measure each load (${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "seconds of warm-up before each measurement (${DEFAULT-VALUE})")
    private double warmupSeconds = 2;

    @Option(names = "--while", paramLabel = "FILE", description = "watch runs until this file is removed")
    private Path file = Path.of("watching");

    @Option(names = "--seconds-max", paramLabel = "S", description = "time limit of watch (${DEFAULT-VALUE})")
    private double secondsMax = 600;

    @Option(names = "--rate", paramLabel = "R", description = "operations per second of watch (${DEFAULT-VALUE})")
    private double opsPerSecond = 200;

    @Option(names = "--leader", paramLabel = "REGION", description = "for check: where the leader will be")
    private String leader = "";

    @Option(names = "--redis", paramLabel = "H:P", description = "the Redis port of this region's node")
    private String redisAddress;

    @Option(names = "--run", paramLabel = "ID", description = "the same for all clients of one load, and new each time")
    private String runId;

    @Mixin
    private LayoutOptions layout;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (cluster.size() != regions.size() || !regions.contains(region)) {
            throw new ParameterException(
                    spec.commandLine(), "--regions names one for each node of --cluster, and --region is one of them");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0) || !(opsPerSecond > 0)) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds and --rate must be greater than 0, and --warmup not negative");
        }
        layout.checkPrefixes(seconds);
        List<String> holders = layout.holders(regions, action == Action.LEASE ? region : leader);
        RegionClient client = new RegionClient(region, regions, cluster);
        switch (action) {
            case SETTLE -> System.out.println(client.settledLeader());
            case LEAD -> {
                System.out.println(System.currentTimeMillis());
                client.lead(region);
                System.out.println(System.currentTimeMillis());
            }
            case CHECK -> {}
            case LEASE -> {
                client.lead(region);
                client.grantReadLeases(holders, layout.fastWrites().prefixes());
            }
            case HOLDER -> System.out.println(client.farthest(holders));
            case LOAD -> print(load(client, holders));
            case WATCH -> print(client.watch(opsPerSecond, file, secondsMax));
            case LEADER -> System.out.println(client.leader());
        }
        return 0;
    }

    private ClientResults load(RegionClient host, List<String> holders) throws IOException, InterruptedException {
        if (holders.isEmpty() && !layout.fastWrites().inUse()) {
            return host.load(warmupSeconds, seconds);
        }
        if (redisAddress == null || runId == null) {
            throw new ParameterException(
                    spec.commandLine(), "with early commit or read leases, load needs --redis and --run");
        }
        GeoPlan plan = new GeoPlan(warmupSeconds, seconds, List.of(), 0, 0, holders, layout.fastWrites());
        try (TenureClient client = host.connect()) {
            return new RegionLoad(host, client, plan, redisAddress, runId).run();
        }
    }

    private static void print(Object results) {
        System.out.println(JsonMapper.builderWithJackson2Defaults().build().writeValueAsString(results));
    }
}
