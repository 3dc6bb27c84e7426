package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.redis.Cell.Endpoint;
import io.tenure.bench.measure.redis.RedisTraffic.Verb;
import io.tenure.bench.measure.redis.RedisTraffic.Wait;
import io.tenure.bench.measure.redis.RespLoad.Sample;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ThreadState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts both systems once, fills and warms them, and has them take turns under the same loads. */
final class RedisComparison {
    static final int CONNECTIONS = 50;

    private static final int PRELOAD_PIPELINE = 16;
    private static final int PRELOAD_ATTEMPTS = 5;

    /** The warm-up switches loads this often, so that the JIT compilers do not specialize on one. */
    private static final double SETTLE_SLICE_SECONDS = 0.5;

    /** Redis needs no JIT warm-up. Its loads run briefly, only to warm up the load generator. */
    private static final double SETTLE_SHARE_OF_REDIS = 0.1;

    /**
     * The parameters of the comparison.
     *
     * @param redisServer the Redis executable
     * @param settleSeconds the initial warm-up with all loads
     * @param warmupSeconds the warm-up before each window
     */
    record Plan(
            ClusterPlan tenure,
            String redisServer,
            RedisServers.Fsync replicaFsync,
            int keys,
            int rounds,
            double settleSeconds,
            double warmupSeconds,
            double seconds) {}

    /**
     * The results of the comparison.
     *
     * @param redisVersion empty if Redis was skipped
     * @param samples one sample per round for each cell
     * @param remarks the problems during the run
     */
    record Results(String redisVersion, Map<Cell, List<Sample>> samples, List<String> remarks) {}

    private final Plan plan;
    private final Consumer<String> progress;
    private final RedisPorts ports;
    private final ProcessCluster cluster;
    private final RedisServers redis;
    private final List<String> remarks = new ArrayList<>();

    private RedisComparison(
            Plan plan, Consumer<String> progress, RedisPorts ports, ProcessCluster cluster, RedisServers redis) {
        this.plan = plan;
        this.progress = progress;
        this.ports = ports;
        this.cluster = cluster;
        this.redis = redis;
    }

    static Results run(Plan plan, Consumer<String> progress) throws IOException, InterruptedException {
        RedisPorts ports = new RedisPorts(plan.tenure().nodes());
        try (ProcessCluster cluster = new ProcessCluster(plan.tenure(), ports);
                RedisServers redis = new RedisServers()) {
            return new RedisComparison(plan, progress, ports, cluster, redis).compare();
        }
    }

    private Results compare() throws IOException, InterruptedException {
        cluster.startAll();
        String version = startRedis();
        List<Endpoint> endpoints =
                version.isEmpty() ? List.of(Endpoint.LEADER, Endpoint.FOLLOWER) : List.of(Endpoint.values());
        preload(Endpoint.LEADER);
        if (endpoints.contains(Endpoint.REDIS)) {
            preload(Endpoint.REDIS);
        }
        settle(cells(endpoints, 0));
        Map<Cell, List<Sample>> samples = new LinkedHashMap<>();
        for (int round = 1; round <= plan.rounds(); round++) {
            for (Cell cell : cells(endpoints, round - 1)) {
                samples.computeIfAbsent(cell, first -> new ArrayList<>()).add(measure(cell, round));
            }
        }
        return new Results(version, samples, remarks);
    }

    private String startRedis() throws InterruptedException {
        try {
            return redis.start(
                    plan.redisServer(), plan.replicaFsync(), plan.tenure().folder());
        } catch (IOException e) {
            redis.close();
            remark("Redis is left out: " + e.getMessage());
            return "";
        }
    }

    /**
     * Orders the cells by row, so that compared values are measured close in time. The first server changes with each
     * round.
     */
    private static List<Cell> cells(List<Endpoint> endpoints, int firstEndpoint) {
        List<Cell> cells = new ArrayList<>();
        for (RedisTraffic row : Cell.ROWS) {
            for (int i = 0; i < endpoints.size(); i++) {
                cells.add(Cell.of(endpoints.get((firstEndpoint + i) % endpoints.size()), row));
            }
        }
        return cells.stream().distinct().toList();
    }

    private void preload(Endpoint endpoint) throws IOException, InterruptedException {
        Cell cell = Cell.of(endpoint, new RedisTraffic(Verb.SET, PRELOAD_PIPELINE, Wait.AFTER_PIPELINE));
        for (int attempt = 0; attempt < PRELOAD_ATTEMPTS; attempt++) {
            try (RespLoad load = connect(cell, cluster.awaitLeader(Await.TIMEOUT))) {
                if (load.coverAllKeys()) {
                    return;
                }
            }
        }
        throw new IOException("the keys could not be written without an error: " + name(cell));
    }

    private void settle(List<Cell> cells) throws IOException, InterruptedException {
        progress.accept("all loads in turn for " + plan.settleSeconds() + " s");
        long start = System.nanoTime();
        for (int turn = 0; (System.nanoTime() - start) / 1e9 < plan.settleSeconds(); turn++) {
            Cell cell = cells.get(turn % cells.size());
            try (RespLoad load = connect(cell, cluster.awaitLeader(Await.TIMEOUT))) {
                load.measure(0, SETTLE_SLICE_SECONDS * (cell.endpoint() == Endpoint.REDIS ? SETTLE_SHARE_OF_REDIS : 1));
            }
        }
    }

    private Sample measure(Cell cell, int round) throws IOException, InterruptedException {
        ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT);
        String what = "round " + round + ", " + name(cell);
        Optional<ThreadState> networkThread = cell.endpoint() == Endpoint.REDIS
                ? Optional.empty()
                : ThreadState.of(cluster.pid(leader.id()), ThreadState.NETWORK);
        Sample sample;
        try (RespLoad load = connect(cell, leader)) {
            sample = load.measure(plan.warmupSeconds(), plan.seconds(), networkThread);
        }
        progress.accept(String.format(Locale.ROOT, "%s: %,.0f/s", what, sample.perSecond()));
        if (sample.errors() > 0) {
            remark(what + ": " + sample.errors() + " errors, which are not counted; the first: " + sample.firstError());
        }
        if (!cluster.awaitLeader(Await.TIMEOUT).equals(leader)) {
            remark(what + ": Tenure had an election meanwhile");
        }
        return sample;
    }

    private RespLoad connect(Cell cell, ProcessCluster.Leader leader) throws IOException {
        int port = switch (cell.endpoint()) {
            case REDIS -> redis.port();
            case LEADER -> ports.of(leader.id());
            case FOLLOWER -> ports.of((leader.id() + 1) % plan.tenure().nodes());
        };
        return new RespLoad(port, CONNECTIONS, plan.keys(), cell.traffic());
    }

    private static String name(Cell cell) {
        return RedisReport.name(cell.endpoint()) + ", " + RedisReport.name(cell.traffic());
    }

    private void remark(String text) {
        remarks.add(text);
        progress.accept(text);
    }
}
