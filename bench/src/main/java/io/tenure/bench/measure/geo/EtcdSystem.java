package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tenure.bench.load.EtcdTarget;
import io.tenure.bench.load.Target;
import io.tenure.bench.measure.ProcessGroup;
import io.tenure.bench.measure.Programs;
import io.tenure.bench.measure.geo.network.RttTable;
import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.bench.process.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An etcd cluster on the emulated network. All members must use the same peer addresses, so each gets a placeholder
 * address from the documentation range, and reaches its peers through its own SOCKS proxy.
 */
final class EtcdSystem implements GeoSystem {
    private static final String NAME = "etcd";
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    /** etcd's tuning guide recommends a heartbeat interval of one round trip, and an election timeout of ten. */
    private static final int HEARTBEATS_OF_AN_ELECTION = 10;

    private static final int DEFAULT_HEARTBEAT_MILLIS = 100;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Wan wan;
    private final RttTable trips;
    private final List<String> regions;
    private final String version;
    private final boolean hasDefaultTiming;
    private final long heartbeatMillis;
    private final List<Integer> ports;
    private final ProcessGroup processes = new ProcessGroup();
    private final List<EtcdTarget> nodes = new ArrayList<>();
    private final Map<String, List<String>> endpoints = new HashMap<>();

    /**
     * Starts the nodes, with files below {@code directory}.
     *
     * @throws IllegalStateException if there is no etcd on this machine
     */
    static EtcdSystem start(Wan wan, RttTable trips, boolean hasDefaultTiming, Path directory) throws IOException {
        String version = Programs.etcdVersion()
                .orElseThrow(() -> new IllegalStateException(
                        "etcd is left out: it is not installed; it is in the package etcd-server"));
        return new EtcdSystem(wan, trips, hasDefaultTiming, version, directory);
    }

    private EtcdSystem(Wan wan, RttTable trips, boolean hasDefaultTiming, String version, Path directory)
            throws IOException {
        this.hasDefaultTiming = hasDefaultTiming;
        this.wan = wan;
        this.trips = trips;
        this.version = version;
        regions = wan.matrix().regions();
        double longest = regions.stream()
                .flatMapToDouble(from -> regions.stream().mapToDouble(to -> trips.between(from, to)))
                .max()
                .orElseThrow();
        heartbeatMillis = hasDefaultTiming ? DEFAULT_HEARTBEAT_MILLIS : (long) Math.ceil(longest / 10) * 10;
        ports = FreePorts.find(2 * regions.size());
        Files.createDirectories(directory);
        List<String> peers = new ArrayList<>();
        for (int id = 0; id < regions.size(); id++) {
            peers.add("192.0.2." + (id + 1) + ":2380");
        }
        for (int id = 0; id < regions.size(); id++) {
            int proxy = wan.openProxy(regions.get(id), peers, ports.subList(regions.size(), ports.size()));
            processes.start(command(id, peers, proxy, directory), directory.resolve("etcd_" + id + ".out"));
            nodes.add(new EtcdTarget(List.of(address(ports.get(id)))));
        }
    }

    private List<String> command(int id, List<String> peers, int proxy, Path directory) {
        List<String> members = new ArrayList<>();
        for (int member = 0; member < peers.size(); member++) {
            members.add("n" + member + "=http://" + peers.get(member));
        }
        String client = "http://" + address(ports.get(id));
        return List.of(
                "env",
                "HTTP_PROXY=socks5://" + address(proxy),
                "NO_PROXY=",
                NAME,
                "--name=n" + id,
                "--data-dir=" + directory.resolve("n" + id),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=http://" + address(ports.get(regions.size() + id)),
                "--initial-advertise-peer-urls=http://" + peers.get(id),
                "--initial-cluster=" + String.join(",", members),
                "--initial-cluster-state=new",
                "--heartbeat-interval=" + heartbeatMillis,
                "--election-timeout=" + HEARTBEATS_OF_AN_ELECTION * heartbeatMillis,
                "--logger=zap",
                "--log-level=error");
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    @Override
    public SystemNote note() {
        return new SystemNote(
                hasDefaultTiming ? "etcd, default timing" : NAME,
                version,
                List.of(
                        "heartbeat interval " + heartbeatMillis + " ms, election timeout "
                                + HEARTBEATS_OF_AN_ELECTION * heartbeatMillis
                                + (hasDefaultTiming
                                        ? " ms; all settings are the defaults"
                                        : " ms, as its tuning guide recommends; otherwise default settings"),
                        "linearizable range, its default",
                        "clients in a region ask the node there, and after a failure the quickest node that knows a leader"),
                List.of(
                        "Clients use its JSON gateway, which adds latency under load. Use bench/compare.sh"
                                + " to compare throughput.",
                        "It returns an error when the leader changes. Clients could retry, but here such"
                                + " requests count as failed."));
    }

    @Override
    public List<GeoLoadSpec> specs() {
        return GeoLoadSpec.QUORUM_READS;
    }

    private Optional<JsonNode> status(int id) throws InterruptedException {
        CompletableFuture<JsonNode> response = nodes.get(id).call(EtcdTarget.STATUS_PATH, JSON.createObjectNode(), 1);
        try {
            return Optional.of(response.get(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty(); // The node is down, starting or busy.
        }
    }

    private static String memberId(JsonNode status) {
        return status.path("header").path("member_id").asText();
    }

    @Override
    public Optional<String> leaderNow() throws InterruptedException {
        Map<String, Integer> followers = new HashMap<>();
        Map<String, String> regionOf = new HashMap<>();
        for (int id = 0; id < regions.size(); id++) {
            Optional<JsonNode> status = processes.get(id).isRunning() ? status(id) : Optional.empty();
            if (status.isPresent()) {
                regionOf.put(memberId(status.get()), regions.get(id));
                followers.merge(status.get().path("leader").asText(), 1, Integer::sum);
            }
        }
        return followers.entrySet().stream()
                .filter(each -> each.getValue() > regions.size() / 2 && regionOf.containsKey(each.getKey()))
                .map(each -> regionOf.get(each.getKey()))
                .findFirst();
    }

    @Override
    public String leader() throws InterruptedException {
        return await(() -> leaderNow().orElse(null), "a leader");
    }

    @Override
    public long term() throws InterruptedException {
        int id = regions.indexOf(leader());
        return await(() -> status(id).orElse(null), "the leader's status")
                .required("raftTerm")
                .asLong();
    }

    @Override
    public void lead(String region) throws InterruptedException {
        await(
                () -> {
                    String leader = leader();
                    if (leader.equals(region)) {
                        return Boolean.TRUE;
                    }
                    Optional<JsonNode> target = status(regions.indexOf(region));
                    if (target.isPresent()) {
                        ObjectNode request = JSON.createObjectNode().put("targetID", memberId(target.get()));
                        EtcdTarget old = nodes.get(regions.indexOf(leader));
                        CompletableFuture<JsonNode> done = old.call("/v3/maintenance/transfer-leadership", request, 1);
                        var unused = done.handle((response, error) -> error == null)
                                .get(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                    }
                    return null;
                },
                "a leader in " + region);
    }

    @Override
    public Target connect(String region, GeoLoadSpec spec) throws IOException, InterruptedException {
        if (!endpoints.containsKey(region)) {
            List<String> byDistance = new ArrayList<>(regions);
            byDistance.sort(Comparator.comparingDouble(other -> trips.between(region, other)));
            List<String> all = new ArrayList<>();
            for (String other : byDistance) {
                all.add(address(wan.openForClients(region, other, ports.get(regions.indexOf(other)))));
            }
            endpoints.put(region, all);
        }
        EtcdTarget target = new EtcdTarget(endpoints.get(region));
        await(
                () -> target.set("ready", "yes")
                                .handle((done, error) -> error == null)
                                .get()
                        ? Boolean.TRUE
                        : null,
                "an answer to clients in " + region);
        return target;
    }

    @Override
    public void kill(String region) throws InterruptedException {
        processes.get(regions.indexOf(region)).kill();
    }

    @Override
    public void stop(String region) throws InterruptedException {
        processes.get(regions.indexOf(region)).terminate(Await.TIMEOUT);
    }

    @Override
    public void start(String region) throws IOException {
        processes.get(regions.indexOf(region)).start();
    }

    @Override
    public void awaitRecovered() throws InterruptedException {
        String leader = leader();
        long index = await(
                () -> status(regions.indexOf(leader))
                        .map(status -> status.path("raftIndex").asLong())
                        .orElse(null),
                "an answer of the leader");
        for (int id = 0; id < regions.size(); id++) {
            int node = id;
            await(
                    () -> status(node)
                            .filter(status -> status.path("raftAppliedIndex").asLong() >= index)
                            .orElse(null),
                    "the node in " + regions.get(id) + " at index " + index);
        }
    }

    private interface Probe<T> {
        T poll() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Polls until the result is not null. */
    private <T> T await(Probe<T> probe, String what) throws InterruptedException {
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            try {
                T response = probe.poll();
                if (response != null) {
                    return response;
                }
            } catch (ExecutionException | TimeoutException e) {
                throw new IllegalStateException("etcd: " + what + ": " + e, e);
            }
            Await.pause(Duration.ofMillis(100));
        }
        StringBuilder output = new StringBuilder();
        for (int id = 0; id < regions.size(); id++) {
            output.append(System.lineSeparator()).append(processes.get(id).lastWords());
        }
        throw new IllegalStateException(
                "etcd: not within " + Await.TIMEOUT.toSeconds() + " s: " + what + "; the nodes' output:" + output);
    }

    @Override
    public void close() {
        nodes.forEach(EtcdTarget::close);
        processes.close();
    }
}
