package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.NodeConnection;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.ReadMode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Suspends a real leader together with one or both of its clocks, changes the data elsewhere, and asks every port of
 * that leader when it resumes. {@code -Dtrials=N} repeats the trial.
 */
@EnabledOnOs(OS.LINUX)
final class SuspendedLeaderIT {
    private static final String OLD = "old-value";
    private static final String PAUSED_CLIENT = "a client on another machine that pauses too";
    private static final int CONTROL_TRIALS_MAX = 10;
    private static final int PINGS_TO_MEASURE = 5;
    /** The lease is long, so that even a busy machine serves the requests before it ends. */
    private static final List<String> TIMING =
            List.of("heartbeatMillis: 100", "leaseMillis: 2000", "electionTimeoutMillis: {min: 2100, max: 2600}");

    /** A request, and a text that only a stale response contains. */
    private record Probe(String name, Callable<String> request, String staleText) {}

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Hypervisor hypervisor;
    private ProcessCluster cluster;
    private boolean pausesAClientToo;
    private final Map<String, ConnectedClient> clients = new LinkedHashMap<>();

    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v cc").start().waitFor() == 0, "needs a C compiler");
        hypervisor = new Hypervisor(directory);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        CloseHelper.closeAll(clients.values());
        CloseHelper.closeAll(cluster, hypervisor);
    }

    @Test
    @Tag("long")
    void nothingIsStaleAfterASleepThatTheWallClockShows() throws Exception {
        hypervisor.moveApart();
        start();
        assertNoPortIsStale();
    }

    @Test
    void nothingIsStaleAfterAPauseOfAllClocksInANewClusterOnLoopback() throws Exception {
        hypervisor.stopWallClocksToo();
        start();
        assertNoPortIsStale();
    }

    @Test
    void nothingIsStaleAfterAPauseOfAllClocksFarFromTheMajority() throws Exception {
        hypervisor.stopWallClocksToo();
        hypervisor.moveApart();
        start();
        awaitPings();
        assertNoPortIsStale();
    }

    @Test
    @Tag("long")
    void quorumReadsAlsoCoverTwoMachinesThatPauseTogether() throws Exception {
        hypervisor.stopWallClocksToo();
        pausesAClientToo = true;
        start("quorumReads: true");
        assertNoPortIsStale();
    }

    /** The assumption that remains. It is also the negative control, which shows that a trial can find a stale read. */
    @Test
    @Tag("long")
    void otherwiseAClientThatPausesTogetherWithTheLeaderGetsAStaleRead() throws Exception {
        hypervisor.stopWallClocksToo();
        pausesAClientToo = true;
        start();
        List<String> stale = List.of();
        for (int trial = 0; trial < CONTROL_TRIALS_MAX && stale.isEmpty(); trial++) {
            stale = staleProbes();
        }
        assertThat(stale).containsExactly(PAUSED_CLIENT);
    }

    private void assertNoPortIsStale() throws Exception {
        for (int trial = 0; trial < Integer.getInteger("trials", 1); trial++) {
            assertThat(staleProbes()).isEmpty();
        }
    }

    /** Waits until each node has measured its distance to a peer. */
    private void awaitPings() throws InterruptedException {
        Pattern bucket = Pattern.compile("peer_round_trip_time_seconds_bucket\\{.*le=\"[+]Inf\"} (\\d+)");
        for (int id : cluster.ids()) {
            Await.until(
                    () -> bucket.matcher(Assertions.assertDoesNotThrow(() -> http(id, "/metrics")))
                            .results()
                            .anyMatch(found -> Long.parseLong(found.group(1)) > PINGS_TO_MEASURE),
                    () -> "node " + id + " has not measured its peers");
        }
    }

    private void start(String... moreSettings) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(TIMING);
        settings.addAll(List.of(moreSettings));
        cluster = new ProcessCluster(ClassArchive.plan(Hypervisor.NODES, directory, settings), hypervisor);
        cluster.startAll();
        cluster.awaitEqual(Await.TIMEOUT);
    }

    private List<String> staleProbes() throws Exception {
        try (TenureClient client = connect(cluster.ids().stream())) {
            client.set("key", OLD);
            client.set("lock", OLD);
        }
        int leader = Await.await(Await.TIMEOUT, this::leaderThatServesAllProbes, cluster::describe);

        hypervisor.suspend(cluster, leader);
        try (TenureClient client = connect(cluster.ids().stream().filter(id -> id != leader))) {
            client.set("key", "new");
            client.delete("lock");
        }
        hypervisor.resume(cluster, leader);
        List<String> stale = showingOldState(leader);

        hypervisor.reconnect();
        cluster.awaitEqual(Await.TIMEOUT);
        return stale;
    }

    private Integer leaderThatServesAllProbes() {
        Integer id = cluster.leader().map(ProcessCluster.Leader::id).orElse(null);
        if (id == null) {
            return null;
        }
        Assertions.assertDoesNotThrow(() -> connectClients(id));
        // A connection's first reads make a majority confirm its time, so that the next ones can use the lease.
        boolean servesAll = IntStream.range(0, 3)
                .allMatch(_ -> showingOldState(id).size() == probes(id).size());
        return servesAll ? id : null;
    }

    private void connectClients(int id) throws IOException {
        CloseHelper.closeAll(clients.values());
        LongSupplier stopping = () -> hypervisor.stoppingClockMillis(id);
        clients.put("a client with the right time", new ConnectedClient(id, "other", System::currentTimeMillis));
        clients.put(
                "a client that is a minute behind",
                new ConnectedClient(id, "other", () -> System.currentTimeMillis() - 60_000));
        if (hypervisor.stopsWallClocks()) {
            clients.put("a client on the same machine", new ConnectedClient(id, Hypervisor.machineOf(id), stopping));
        }
        if (pausesAClientToo) {
            clients.put(PAUSED_CLIENT, new ConnectedClient(id, "other", stopping));
        }
    }

    /** Sends what the SDK sends, but stays with its node. */
    private final class ConnectedClient implements AutoCloseable {
        private final NodeConnection node;
        private final LongSupplier timeMillis;

        ConnectedClient(int id, String machine, LongSupplier timeMillis) throws IOException {
            this.timeMillis = timeMillis;
            node = new NodeConnection(
                    HostPort.parse(cluster.address(id)),
                    Await.TIMEOUT,
                    SocketFactory.getDefault(),
                    MachineId.of(machine));
        }

        String read() throws IOException {
            return get(node, ReadMode.LEASE, timeMillis.getAsLong());
        }

        @Override
        public void close() throws IOException {
            node.close();
        }
    }

    /**
     * Sends all probes at once, and returns the names of those whose response shows the state before the suspension.
     */
    private List<String> showingOldState(int id) {
        Map<Probe, CompletableFuture<String>> responses = new LinkedHashMap<>();
        probes(id)
                .forEach(probe -> responses.put(
                        probe,
                        CompletableFuture.supplyAsync(
                                () -> Assertions.assertDoesNotThrow(probe.request()::call), threads)));
        return responses.keySet().stream()
                .filter(probe -> responses.get(probe).join().contains(probe.staleText()))
                .map(Probe::name)
                .toList();
    }

    private List<Probe> probes(int id) {
        int redis = hypervisor.redisPort(id);
        List<Probe> probes = new ArrayList<>(List.of(
                new Probe("client port, LEASE", () -> get(id, ReadMode.LEASE, 0), OLD),
                new Probe("client port, with the time", () -> get(id, ReadMode.LEASE, System.currentTimeMillis()), OLD),
                new Probe("client port, FOLLOWER", () -> get(id, ReadMode.FOLLOWER, 0), OLD),
                new Probe("etcd Range", () -> range(id), base64(OLD)),
                new Probe("GET", () -> redis(redis, "GET", "key"), OLD),
                new Probe("MGET", () -> redis(redis, "MGET", "key", "other"), OLD),
                new Probe("SET NX", () -> redis(redis, "SET", "lock", "mine", "NX"), "nil"),
                new Probe("EVAL", () -> redis(redis, "EVAL", "return redis.call('GET', KEYS[1])", "1", "key"), OLD),
                new Probe("GET at the cluster port", () -> redis(hypervisor.redisClusterPort(id), "GET", "key"), OLD),
                new Probe("HTTP key", () -> http(id, "/keys/key"), OLD),
                new Probe("HTTP listing", () -> http(id, "/keys?prefix=key"), OLD),
                new Probe("HTTP leader", () -> http(id, "/leader"), "this node leads")));
        clients.forEach((name, client) -> probes.add(new Probe(name, client::read, OLD)));
        return probes;
    }

    private TenureClient connect(Stream<Integer> ids) {
        return TenureClient.connect(ClientOptions.of(ids.map(cluster::address).collect(Collectors.joining(",")))
                .withTimeout(Await.TIMEOUT));
    }

    private String get(int id, ReadMode mode, long sentMillis) throws IOException {
        try (NodeConnection node = new NodeConnection(cluster.clientPort(id), Await.TIMEOUT)) {
            return get(node, mode, sentMillis);
        }
    }

    private static String get(NodeConnection node, ReadMode mode, long sentMillis) throws IOException {
        node.send(ClientRequest.newBuilder()
                .setId(1)
                .setSentMillis(sentMillis)
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key"))
                        .setMode(mode))
                .build());
        return node.receive().getValue().toStringUtf8();
    }

    private String range(int id) throws IOException {
        try (JsonClient client = JsonClient.to(hypervisor.etcdPort(id))) {
            return client.post("/v3/kv/range", "{\"key\": \"" + base64("key") + "\"}")
                    .body();
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String redis(int port, String... command) throws IOException {
        try (RespClient client = new RespClient(port)) {
            return client.call(command);
        }
    }

    private String http(int id, String target) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + hypervisor.httpPort(id) + target)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        try (InputStream body =
                connection.getResponseCode() == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
