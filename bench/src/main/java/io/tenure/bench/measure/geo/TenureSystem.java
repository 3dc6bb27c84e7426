package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ReadLeases;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.client.ClusterStatus;
import io.tenure.client.TenureClient;
import io.tenure.client.members.MemberChange;
import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.HostNames;
import io.tenure.protocol.TenureVersion;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A Tenure cluster on the emulated network, with one process per region. */
final class TenureSystem implements GeoSystem {
    static final String NAME = "Tenure";

    private static final String SDK_CLIENTS = "one SDK client in each region, which knows all nodes";

    /** The settings that every report lists. */
    static final List<String> SETTINGS = List.of(
            "default settings except as listed; data is synced on a majority before a write is acknowledged",
            "dump.txt on",
            SDK_CLIENTS);

    private static final String FORWARDING_CAVEAT =
            "A Redis port that forwards a read to the leader pays the round trip of the"
                    + " region that is farthest from the leader, so its figures are too high in other regions"
                    + " without a read lease.";

    /**
     * The least latency that a read-lease holder must save over the leader, because less cannot be distinguished from
     * noise.
     */
    private static final double HOLDER_GAIN_MILLIS_MIN = 5;

    private final Wan wan;
    private final List<String> holders;
    private final FastWrites fastWrites;
    private final boolean quorumReads;
    private final Map<String, TenureClient> sharedClients = new HashMap<>();
    private final AllPorts ports;
    /** Null unless all loads use the etcd port. */
    private final EtcdRoutes etcdRoutes;

    private final List<String> regions;
    private final ProcessCluster cluster;
    /** Null without TLS. */
    private final ClusterCertificates certificates;

    private final List<String> chosen = new ArrayList<>(SETTINGS);
    /** Maps each region to the relay addresses that its clients use. */
    private final Map<String, String> addresses = new HashMap<>();

    private final Map<Integer, Integer> peerRelayPorts = new HashMap<>();

    /**
     * Starts the nodes. {@link #configure} gives read leases to those in the regions {@code holders}. With
     * {@code usesEtcdApi}, all loads use the etcd port.
     */
    TenureSystem(
            Wan wan,
            ClusterPlan plan,
            List<String> holders,
            FastWrites fastWrites,
            boolean usesTls,
            boolean usesEtcdApi)
            throws IOException, InterruptedException {
        this.fastWrites = fastWrites;
        this.wan = wan;
        this.holders = holders;
        regions = wan.matrix().regions();
        ports = new AllPorts(regions.size());
        quorumReads = plan.settings().contains(ClusterPlan.QUORUM_READS);
        if (quorumReads) {
            chosen.add("quorumReads");
        }
        List<Integer> etcdPorts = FreePorts.find(regions.size());
        etcdRoutes = usesEtcdApi ? new EtcdRoutes(wan, etcdPorts) : null;
        if (etcdRoutes != null) {
            chosen.set(chosen.indexOf(SDK_CLIENTS), EtcdRoutes.DESCRIPTION);
        }
        cluster = new ProcessCluster(plan, new NodeEnvironment() {
            @Override
            public int peerPort(int from, int to, int peerPort) throws IOException {
                return changesMembers() ? peerRelayPort(to, peerPort) : wan.peerPort(from, to, peerPort);
            }

            @Override
            public boolean hidesClientPorts() {
                return !changesMembers();
            }

            @Override
            public List<String> settings(int id) {
                if (etcdRoutes != null) {
                    return List.of("etcd: {port: " + etcdPorts.get(id) + "}");
                }
                return changesMembers() ? ports.settings(id) : List.of();
            }

            @Override
            public ClusterPlan planOf(int id, ClusterPlan all) {
                return delaysForwarding() ? all.withJvmOption("-Djdk.net.hosts.file=" + hostsFile(all, id)) : all;
            }
        });
        for (int id : cluster.ids()) {
            Files.writeString(hostsFile(plan, id), hostsOf(id));
        }
        certificates = usesTls ? new ClusterCertificates(plan) : null;
        if (usesTls) {
            certificates.secure(cluster);
            chosen.add("TLS between all nodes and clients");
        }
        cluster.startAll();
    }

    private TenureClient connectTo(String nodes) {
        return certificates == null ? TenureClient.connect(nodes) : TenureClient.connect(nodes, certificates.root());
    }

    /**
     * Returns a hosts file with every spelling of localhost. Nodes vary the case of a name, and the JVM would resolve a
     * missing spelling to 127.0.0.1, whose relay has another route and stays open during a partition.
     */
    static String hostsOf(int id) {
        return IntStream.range(0, 1 << "localhost".length())
                .mapToObj(variant -> Wan.loopbackOf(id) + " " + HostNames.spelled("localhost", variant) + "\n")
                .collect(Collectors.joining());
    }

    private static Path hostsFile(ClusterPlan plan, int id) {
        return plan.folder().resolve("hosts" + id);
    }

    private boolean changesMembers() {
        return !holders.isEmpty() || delaysForwarding();
    }

    /** Whether a request that a Redis or etcd port forwards to another node gets the delay of its own route. */
    private boolean delaysForwarding() {
        return fastWrites.inUse() || quorumReads || etcdRoutes != null;
    }

    private int peerRelayPort(int id, int peerPort) throws IOException {
        if (!peerRelayPorts.containsKey(id)) {
            peerRelayPorts.put(id, wan.openForPeers(id, peerPort));
        }
        return peerRelayPorts.get(id);
    }

    /**
     * Puts relay addresses into the member list, which nodes and clients use after any membership change. A node has
     * only one client address there, so it gets the delay of the farthest region and is never a shortcut. Nodes that
     * forward Redis writes to that address each get the delay of their own route.
     */
    private void advertiseRelays() throws IOException {
        try (TenureClient client = cluster.connect()) {
            for (int id : cluster.ids()) {
                String region = regions.get(id);
                String farthest = Collections.max(
                        regions,
                        Comparator.comparingDouble(other -> wan.matrix().roundTripMillis(other, region)));
                int port = wan.openForClients(farthest, region, cluster.clientPort(id));
                if (delaysForwarding()) {
                    wan.openForEachNode(port, region, cluster.clientPort(id));
                }
                client.changeMembers(MemberChange.update(id)
                        .withPeerAddress("127.0.0.1:" + peerRelayPort(id, cluster.peerPort(id)))
                        .withClientAddress((delaysForwarding() ? "localhost:" : "127.0.0.1:") + port));
            }
        }
    }

    void configure() throws IOException, InterruptedException {
        if (changesMembers()) {
            awaitRecovered();
            advertiseRelays();
        }
        if (!holders.isEmpty()) {
            List<String> prefixes = fastWrites.prefixes();
            ReadLeases.setPrefixes(
                    cluster, holders.stream().map(regions::indexOf).toList(), prefixes);
            chosen.add("read leases in " + String.join(", ", holders)
                    + (prefixes.isEmpty() ? "" : " for " + String.join(", ", prefixes)));
        }
        if (fastWrites.earlyCommit()) {
            chosen.add("early commit");
        }
    }

    /** Waits until the cluster has placed its leader, and returns that region. */
    String awaitPlacement() throws InterruptedException {
        try (TenureClient client = connectTo(cluster.addresses())) {
            String region = regions.get(SettledLeader.await(client));
            chosen.add("the cluster has placed its leader in " + region + " by itself");
            return region;
        }
    }

    @Override
    public FastWrites fastWrites() {
        return fastWrites;
    }

    @Override
    public List<List<GeoLoadSpec>> fastWriteWindows() {
        return etcdRoutes == null ? fastWrites.windows() : fastWrites.etcdWindows();
    }

    @Override
    public List<String> holders() {
        return holders;
    }

    /**
     * Waits until the client reads from a read-lease holder. The SDK does not report that, so this looks for a read
     * that is faster than a round trip to the leader.
     */
    @Override
    public void awaitNearestHolder(String region, String leader, Target client) throws InterruptedException {
        double leaderMillis = wan.matrix().roundTripMillis(region, leader);
        if (fastWrites.prefixes().isEmpty()
                && holders.stream()
                        .anyMatch(holder ->
                                wan.matrix().roundTripMillis(region, holder) < leaderMillis - HOLDER_GAIN_MILLIS_MIN)) {
            Await.until(() -> readsWithin(client, leaderMillis), () -> "a read at a holder by the client in " + region);
        }
    }

    private static boolean readsWithin(Target client, double millis) {
        long begin = System.nanoTime();
        return client.get("any")
                .handle((value, error) -> error == null && System.nanoTime() - begin < millis * 1e6)
                .join();
    }

    @Override
    public SystemNote note() {
        return new SystemNote(
                NAME,
                version(),
                chosen,
                holders.isEmpty() || delaysForwarding() ? List.of() : List.of(FORWARDING_CAVEAT));
    }

    static String version() {
        return TenureVersion.current();
    }

    @Override
    public List<GeoLoadSpec> specs() {
        if (etcdRoutes != null) {
            return List.of(GeoLoadSpec.SET, quorumReads ? GeoLoadSpec.QUORUM_RANGE : GeoLoadSpec.RANGE);
        }
        if (quorumReads) {
            return GeoLoadSpec.WITH_QUORUM_READS;
        }
        return holders.isEmpty() ? GeoLoadSpec.TENURE : GeoLoadSpec.WITH_READ_LEASES;
    }

    @Override
    public Optional<String> leaderNow() {
        return cluster.leader().map(leader -> regions.get(leader.id()));
    }

    @Override
    public String leader() throws InterruptedException {
        return regions.get(cluster.awaitLeader(Await.TIMEOUT).id());
    }

    @Override
    public long term() throws InterruptedException {
        return cluster.awaitLeader(Await.TIMEOUT).term();
    }

    @Override
    public void lead(String region) throws InterruptedException {
        try (TenureClient client = connectTo(cluster.addresses())) {
            // Wait until no link is reported as flapping, or leadership would move away again during the measurement.
            Await.until(() -> !hasFlappingLink(client.status()), () -> "steady links. " + cluster.describe());
            // Even a transfer to the present leader keeps latency from moving it during the measurement.
            Transfers.retry(() -> client.transfer(regions.indexOf(region)));
        }
    }

    private static boolean hasFlappingLink(ClusterStatus status) {
        Map<Integer, Map<String, Long>> numbers = new HashMap<>();
        status.nodes()
                .forEach(node ->
                        node.report().ifPresent(report -> numbers.put(node.id().orElseThrow(), report.numbers())));
        return new HealthFindings(numbers)
                .among(numbers.keySet()).stream()
                        .anyMatch(finding -> finding.code().equals("link_flapping"));
    }

    /** The client learns all node IDs before it is used, so that it needs no advertised address. */
    @Override
    public Target connect(String region, GeoLoadSpec spec) throws IOException, InterruptedException {
        if (etcdRoutes != null) {
            return etcdRoutes.connect(region);
        }
        if (spec.access().client() == GeoLoadSpec.Client.REDIS) {
            Target redis = new RedisTarget(wan.openForClients(region, region, ports.redis(regions.indexOf(region))));
            Await.until(
                    () -> readsWithin(redis, (double) Await.TIMEOUT.toMillis()),
                    () -> "an answer of the Redis port in " + region + ". " + cluster.describe());
            return redis;
        }
        if (!sharedClients.containsKey(region)) {
            sharedClients.put(region, connectSdk(region));
        }
        return new SharedClient(sharedClients.get(region), spec);
    }

    @Override
    public Target connectApart(String region, GeoLoadSpec spec) throws IOException, InterruptedException {
        return etcdRoutes == null ? TenureTarget.of(connectSdk(region), spec.reads()) : connect(region, spec);
    }

    private TenureClient connectSdk(String region) throws IOException, InterruptedException {
        TenureClient client = connectTo(addressesFrom(region));
        Await.until(
                () -> isComplete(client.status()),
                () -> "an answer of every node to clients in " + region + ". " + cluster.describe());
        return client;
    }

    private boolean isComplete(ClusterStatus status) {
        return status.nodes().size() == regions.size()
                && status.nodes().stream().allMatch(node -> node.report().isPresent());
    }

    private String addressesFrom(String region) throws IOException {
        if (!addresses.containsKey(region)) {
            List<String> all = new ArrayList<>();
            for (int id : cluster.ids()) {
                all.add("127.0.0.1:" + wan.openForClients(region, regions.get(id), cluster.clientPort(id)));
            }
            addresses.put(region, String.join(",", all));
        }
        return addresses.get(region);
    }

    @Override
    public void kill(String region) throws InterruptedException {
        cluster.kill(regions.indexOf(region));
    }

    @Override
    public void stop(String region) throws InterruptedException {
        cluster.terminate(regions.indexOf(region));
    }

    @Override
    public void start(String region) throws IOException {
        cluster.start(regions.indexOf(region));
    }

    @Override
    public void awaitRecovered() throws InterruptedException {
        for (int id : cluster.ids()) {
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
        if (!holders.isEmpty()) {
            ReadLeases.awaitGranted(cluster);
        }
    }

    @Override
    public void close() {
        sharedClients.values().forEach(TenureClient::close);
        cluster.close();
    }
}
