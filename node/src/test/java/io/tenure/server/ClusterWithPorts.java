package io.tenure.server;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.client.ClientOptions;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.server.cli.TenureRun;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The fixture for tests that run real nodes in this JVM, on a real disk and with all their ports on 127.0.0.1. Unless a
 * test names a profile, the leader stays the same through a pause of a second. {@link #steady} tolerates more.
 * {@link SecuredCluster} adds TLS. A test that needs a settings file, or chooses its own ports, uses {@link #yaml}.
 */
public class ClusterWithPorts implements AutoCloseable {
    private static final int PORTS_PER_NODE = 6;
    private static final String FIXED_LEADER = "profile: geo\nplacement: {byHealth: false}\n";
    public static final String DATABASES = "databases: {2: app/db2/, 3: other/db3/}";
    public static final String PATIENT_REDIS = DATABASES + ", timeoutMillis: 60000, scriptMillisMax: 60000";

    private String clusterId;
    private int restoreCount;
    private final Path dataDir;
    private final int nodes;
    private final List<Integer> ports;
    private final Map<Integer, TenureNode> running = new TreeMap<>();
    private String moreSettings = "";
    private String redisSettings = DATABASES;
    private IntPredicate hasEtcdPort = id -> false;
    private String etcdSettings = "";
    private TenureClient client;

    /** Chooses the ports, but starts no node. */
    public ClusterWithPorts(String clusterId, Path dataDir, int nodes) throws IOException {
        this.clusterId = clusterId;
        this.dataDir = dataDir;
        this.nodes = nodes;
        ports = FreePorts.find(PORTS_PER_NODE * nodes);
    }

    /** Starts the nodes with these further lines of the settings file, and waits for a leader. */
    public ClusterWithPorts(Path dataDir, int nodes, String moreSettings) throws IOException {
        this(dataDir, nodes, moreSettings, DATABASES);
    }

    /** Starts the nodes with additional settings in the group {@code redis} too, and waits for a leader. */
    @SuppressWarnings("this-escape") // The subclass uses the constructor that starts nothing.
    public ClusterWithPorts(Path dataDir, int nodes, String moreSettings, String redisSettings) throws IOException {
        this("ports", dataDir, nodes);
        this.moreSettings = moreSettings;
        this.redisSettings = redisSettings;
        startAndAwaitLeader();
    }

    /**
     * Returns the text of a settings file. The members are on line 4, and {@code more} begins on line 5.
     *
     * @param ports the peer port and the client port of member 0, then those of member 1, and so on
     */
    public static String yaml(int id, String clusterId, Path dataDir, List<Integer> ports, String more) {
        String members = IntStream.range(0, ports.size() / 2)
                .mapToObj(each -> "{id: %d, peer: '127.0.0.1:%d', client: '127.0.0.1:%d'}"
                        .formatted(each, ports.get(2 * each), ports.get(2 * each + 1)))
                .collect(Collectors.joining(", "));
        String text = "nodeId: %d\nclusterId: %s\ndataDir: '%s'\nmembers: [%s]\n%s\n"
                .formatted(id, clusterId, dataDir, members, more);
        if (more.contains("profile:")) {
            return text;
        }
        // A single member has no rival, so a long election timeout would only delay its start. For more members, an
        // explicit timeout turns fast failover off.
        String election = ports.size() == 2 ? "{min: 400, max: 700}" : "{min: 1400, max: 2200}";
        return text + FIXED_LEADER + "electionTimeoutMillis: " + election + "\n";
    }

    /**
     * Starts nodes for a test that expects neither an election nor a timeout. The first election takes five seconds.
     */
    public static ClusterWithPorts steady(Path dataDir, int nodes, String moreSettings) throws IOException {
        String timing =
                nodes == 1 ? "" : FIXED_LEADER + "leaseMillis: 4800\nelectionTimeoutMillis: {min: 5000, max: 6000}\n";
        return new ClusterWithPorts(dataDir, nodes, timing + moreSettings, PATIENT_REDIS);
    }

    /** Starts nodes that also have the etcd port, and waits until all serve it . */
    public static ClusterWithPorts withEtcd(Path dataDir, int nodes, String moreSettings) throws IOException {
        ClusterWithPorts cluster = new ClusterWithPorts("ports", dataDir, nodes);
        cluster.setSettings(moreSettings);
        cluster.setEtcdPorts(id -> true, "");
        cluster.startAndAwaitLeader();
        try {
            IntStream.range(0, nodes).forEach(cluster::awaitEtcdPort);
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private int port(int id, int kind) {
        return ports.get(PORTS_PER_NODE * id + kind);
    }

    public int peerPort(int id) {
        return port(id, 0);
    }

    public int clientPort(int id) {
        return port(id, 1);
    }

    public int redisPort(int id) {
        return port(id, 2);
    }

    public int clusterPort(int id) {
        return port(id, 3);
    }

    public int httpPort(int id) {
        return port(id, 4);
    }

    /** The port for etcd's clients, which only {@link #withEtcd} and {@link #setEtcdPorts} turn on. */
    public int etcdPort(int id) {
        return port(id, 5);
    }

    public String etcdAddress(int id) {
        return "127.0.0.1:" + etcdPort(id);
    }

    /** Returns a new plaintext client of a node's etcd port. The caller closes it. */
    public GrpcClient connectEtcd(int id) {
        return GrpcClient.to(etcdAddress(id));
    }

    /** Waits until a node's etcd port serves a read, which needs a leader. */
    public void awaitEtcdPort(int id) {
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("health"))
                .build();
        try (GrpcClient etcd = connectEtcd(id)) {
            Await.until(
                    "the etcd port of node " + id + " serves",
                    () -> etcd.call(Rpc.RANGE, read, CallOptions.NONE.withTimeout(Await.TIMEOUT))
                            .handle((response, failure) -> failure == null)
                            .join());
        }
    }

    /** Returns the body of a successful plaintext GET request to a node's HTTP port. */
    public String httpGet(int id, String target) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + httpPort(id) + target);
        try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The client addresses of all nodes, separated by commas. */
    public String addresses() {
        return IntStream.range(0, nodes)
                .mapToObj(id -> "127.0.0.1:" + clientPort(id))
                .collect(Collectors.joining(","));
    }

    /** Returns a new plaintext client with a long timeout. The caller closes it. */
    public TenureClient connect() {
        return TenureClient.connect(ClientOptions.of(addresses()).withTimeout(Await.TIMEOUT));
    }

    /** A plaintext client with a long timeout, which is closed with the cluster. */
    public synchronized TenureClient client() {
        if (client == null) {
            client = connect();
        }
        return client;
    }

    /** Waits for a leader, and returns its ID. */
    public int leader() {
        return client().read("", ReadOptions.of(ReadMode.QUORUM)).node();
    }

    public int follower() {
        return (leader() + 1) % nodes;
    }

    /** Returns whether a running node has applied anything after this entry. It sends no request. */
    public boolean hasAppliedMoreThan(long index) {
        return running.values().stream().anyMatch(node -> node.appliedIndex() > index);
    }

    /** The nodes that were started and not stopped, by ID. */
    public Map<Integer, TenureNode> running() {
        return Collections.unmodifiableMap(running);
    }

    /** Replaces the further lines of the settings file for the nodes that start from now on. */
    public void setSettings(String lines) {
        moreSettings = lines;
    }

    /** Chooses which of the nodes that start from now on have the etcd port, and the other settings of that group. */
    public void setEtcdPorts(IntPredicate ids, String settings) {
        hasEtcdPort = ids;
        etcdSettings = settings;
    }

    final void setRedisSettings(String keys) {
        redisSettings = keys;
    }

    public void start(int id) {
        running.put(id, TenureNode.start(settings(id)));
    }

    /** Starts a node on threads that the caller has, and closes after the node. */
    public void start(int id, ProcessResources process) {
        running.put(id, TenureNode.start(settings(id), process));
    }

    /** Replaces a cluster of one node with a new one that has the data of a backup, and the same ports. */
    public void restore(Path backup) throws IOException {
        stopAll();
        Files.move(directory(0), dataDir.resolve("data-of-" + clusterId));
        clusterId = "restored-" + ++restoreCount;
        Path file = Files.writeString(dataDir.resolve("node0.yaml"), settingsText(0));
        TenureRun.succeed("restore", "--conf", file.toString(), backup.toString());
        startAndAwaitLeader();
    }

    private Settings settings(int id) {
        return Settings.parse(dataDir.resolve("node" + id + ".yaml").toString(), settingsText(id));
    }

    private String settingsText(int id) {
        List<Integer> members = IntStream.range(0, nodes)
                .flatMap(each -> IntStream.of(peerPort(each), clientPort(each)))
                .boxed()
                .toList();
        boolean hasTimeout = redisSettings.contains("timeoutMillis") || moreSettings.contains("profile: auto");
        String redis = (hasTimeout ? "" : "timeoutMillis: 4000, ") + redisSettings;
        String more = """
                redis: {port: %d, clusterPort: %d, readOnlyStalenessMillis: 60000, %s}
                http: {port: %d}
                %s""".formatted(redisPort(id), clusterPort(id), redis, httpPort(id), moreSettings);
        if (hasEtcdPort.test(id)) {
            more += "\netcd: {port: " + etcdPort(id) + ", " + etcdSettings + "}";
        }
        return yaml(id, clusterId, dataDir, members, more);
    }

    public void startAll() {
        IntStream.range(0, nodes).forEach(this::start);
    }

    /** Leaves nothing running if it fails, because a constructor's caller has nothing to close then. */
    final void startAndAwaitLeader() {
        try {
            startAll();
            leader();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    public void stop(int id) {
        running.remove(id).close();
    }

    public void stopAll() {
        running.values().forEach(TenureNode::close);
        running.clear();
    }

    /** Restarts the nodes as a cluster that version 0.11.0 has founded, and replaces {@link #client}. */
    public synchronized void removeFoundingId() throws IOException {
        leader();
        if (client != null) {
            client.close();
            client = null;
        }
        stopAll();
        for (int id = 0; id < nodes; id++) {
            Files.deleteIfExists(directory(id).resolve("founding.txt"));
        }
        startAll();
    }

    /** The data directory of a node. */
    public Path directory(int id) {
        return dataDir.resolve("logs_node_" + id);
    }

    /** The lines of a node's {@code logs.txt}. */
    public List<String> log(int id) throws IOException {
        return Files.readAllLines(directory(id).resolve("logs.txt"));
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
        stopAll();
    }
}
