package io.tenure.bench.measure.geo;

import com.google.protobuf.UInt64Value;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.HeaderResponse;
import io.tenure.api.etcd.proto.StatusResponse;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessGroup;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.measure.geo.network.RttTable;
import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An etcd cluster on the emulated network. All members must use the same peer addresses, so each gets a placeholder
 * address from the documentation range, and reaches its peers through its own SOCKS proxy.
 */
final class EtcdSystem implements GeoSystem {
    private static final String NAME = "etcd";
    private static final CallOptions STATUS_CALL = CallOptions.NONE.withTimeout(Duration.ofSeconds(1));
    /** etcd's tuning guide recommends a heartbeat interval of one round trip, and an election timeout of ten. */
    private static final int HEARTBEATS_OF_AN_ELECTION = 10;

    private static final int DEFAULT_HEARTBEAT_MILLIS = 100;
    private static final Rpc<UInt64Value, HeaderResponse> MOVE_LEADER =
            Rpc.of("/etcdserverpb.Maintenance/MoveLeader", HeaderResponse.parser());

    private final List<String> regions;
    private final String version;
    private final boolean hasDefaultTiming;
    private final long heartbeatMillis;
    private final List<Integer> ports;
    private final ProcessGroup processes = new ProcessGroup();
    private final List<GrpcClient> nodes = new ArrayList<>();
    private final EtcdRoutes routes;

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
        this.version = version;
        regions = wan.matrix().regions();
        double longest = regions.stream()
                .flatMapToDouble(from -> regions.stream().mapToDouble(to -> trips.between(from, to)))
                .max()
                .orElseThrow();
        heartbeatMillis = hasDefaultTiming ? DEFAULT_HEARTBEAT_MILLIS : (long) Math.ceil(longest / 10) * 10;
        ports = FreePorts.find(2 * regions.size());
        routes = new EtcdRoutes(wan, ports);
        Files.createDirectories(directory);
        List<String> peers = new ArrayList<>();
        for (int id = 0; id < regions.size(); id++) {
            peers.add("192.0.2." + (id + 1) + ":2380");
        }
        for (int id = 0; id < regions.size(); id++) {
            int proxy = wan.openProxy(regions.get(id), peers, ports.subList(regions.size(), ports.size()));
            processes.start(command(id, peers, proxy, directory), directory.resolve("etcd_" + id + ".out"));
            nodes.add(GrpcClient.to(address(ports.get(id))));
        }
    }

    private List<String> command(int id, List<String> peers, int proxy, Path directory) {
        List<String> command = new ArrayList<>(List.of("env", "HTTP_PROXY=socks5://" + address(proxy), "NO_PROXY="));
        command.addAll(Programs.etcd(
                id,
                directory,
                "http://" + address(ports.get(id)),
                "http://" + address(ports.get(regions.size() + id)),
                peers.stream().map(peer -> "http://" + peer).toList()));
        command.add("--heartbeat-interval=" + heartbeatMillis);
        command.add("--election-timeout=" + HEARTBEATS_OF_AN_ELECTION * heartbeatMillis);
        return command;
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
                        EtcdRoutes.DESCRIPTION),
                List.of("It returns an error when the leader changes. Clients could retry, but here such"
                        + " requests count as failed."));
    }

    @Override
    public List<GeoLoadSpec> specs() {
        return GeoLoadSpec.QUORUM_READS;
    }

    private Optional<StatusResponse> status(int id) {
        try {
            return Optional.of(nodes.get(id).await(Rpc.STATUS, EmptyRequest.getDefaultInstance(), STATUS_CALL));
        } catch (GrpcException e) {
            return Optional.empty(); // The node is down, starting or busy.
        }
    }

    @Override
    public Optional<String> leaderNow() {
        Map<Long, Integer> followers = new HashMap<>();
        Map<Long, String> regionOf = new HashMap<>();
        for (int id = 0; id < regions.size(); id++) {
            Optional<StatusResponse> status = processes.get(id).isRunning() ? status(id) : Optional.empty();
            if (status.isPresent()) {
                regionOf.put(status.get().getHeader().getMemberId(), regions.get(id));
                followers.merge(status.get().getLeader(), 1, Integer::sum);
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
        return await(() -> status(id).orElse(null), "the leader's status").getRaftTerm();
    }

    @Override
    public void lead(String region) throws InterruptedException {
        await(() -> leaderNow().filter(leader -> leads(region, leader)).orElse(null), "a leader in " + region);
    }

    /** Returns whether the region leads already, and otherwise asks the leader to hand over. */
    private boolean leads(String region, String leader) {
        if (!leader.equals(region)) {
            // A failure shows in the next poll.
            status(regions.indexOf(region))
                    .ifPresent(target -> nodes.get(regions.indexOf(leader))
                            .call(
                                    MOVE_LEADER,
                                    UInt64Value.of(target.getHeader().getMemberId()),
                                    CallOptions.NONE.withTimeout(Await.TIMEOUT))
                            .handle((response, error) -> error == null)
                            .join());
        }
        return leader.equals(region);
    }

    @Override
    public Target connect(String region, GeoLoadSpec spec) throws IOException, InterruptedException {
        return routes.connect(region);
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
                        .map(StatusResponse::getRaftIndex)
                        .orElse(null),
                "an answer of the leader");
        for (int id = 0; id < regions.size(); id++) {
            int node = id;
            await(
                    () -> status(node)
                            .filter(status -> status.getRaftAppliedIndex() >= index)
                            .orElse(null),
                    "the node in " + regions.get(id) + " at index " + index);
        }
    }

    /** Polls until the result is not null. */
    private <T> T await(Supplier<T> poll, String what) throws InterruptedException {
        Supplier<String> output = () -> IntStream.range(0, regions.size())
                .mapToObj(id -> System.lineSeparator() + processes.get(id).lastWords())
                .collect(Collectors.joining());
        return Await.await(
                Await.TIMEOUT,
                Duration.ofMillis(100),
                poll,
                () -> "etcd: " + what + "; the nodes' output:" + output.get());
    }

    @Override
    public void close() {
        nodes.forEach(GrpcClient::close);
        processes.close();
    }
}
