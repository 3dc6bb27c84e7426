package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Whole nodes in this JVM, on a real disk and real sockets, each with its listeners for Redis clients and for HTTP. */
public final class ClusterWithPorts implements AutoCloseable {
    private static final int PORTS_A_NODE = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path folder;
    private final int nodes;
    private final String moreSettings;
    private final String redisSettings;
    private final List<Integer> ports;
    private final Map<Integer, TenureNode> running = new TreeMap<>();
    private final TenureClient client;

    /** Starts them, and waits for a leader. Its timing is slow, so that it stays the same on a busy machine. */
    public ClusterWithPorts(Path folder, int nodes, String moreSettings) throws IOException {
        this(folder, nodes, moreSettings, "databases: {2: app/db2/, 3: other/db3/}");
    }

    /** The same, with these further settings in the group {@code redis}. */
    public ClusterWithPorts(Path folder, int nodes, String moreSettings, String redisSettings) throws IOException {
        this.redisSettings = redisSettings;
        this.folder = folder;
        this.nodes = nodes;
        this.moreSettings = moreSettings;
        ports = FreePorts.find(PORTS_A_NODE * nodes);
        IntStream.range(0, nodes).forEach(this::start);
        client = TenureClient.connect(ClientOptions.of(IntStream.range(0, nodes)
                        .mapToObj(id -> "127.0.0.1:" + port(id, 1))
                        .collect(Collectors.joining(",")))
                .withTimeout(PATIENCE));
        leader();
    }

    /** Returns once the condition holds; fails if it does not in time. */
    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime() - endNanos).as("not in time: " + what).isNegative();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private int port(int id, int kind) {
        return ports.get(PORTS_A_NODE * id + kind);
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

    public TenureClient client() {
        return client;
    }

    /** Waits for one. */
    public int leader() {
        return client.read("", ReadOptions.of(ReadMode.QUORUM)).node();
    }

    public int follower() {
        return (leader() + 1) % nodes;
    }

    public void start(int id) {
        String members = IntStream.range(0, nodes)
                .mapToObj(each -> "  - {id: %d, peer: '127.0.0.1:%d', client: '127.0.0.1:%d'}\n"
                        .formatted(each, port(each, 0), port(each, 1)))
                .collect(Collectors.joining());
        String text = """
                nodeId: %d
                clusterId: ports
                dataDir: '%s'
                profile: geo
                redis: {port: %d, clusterPort: %d, timeoutMillis: 4000, readOnlyStalenessMillis: 60000, %s}
                http: {port: %d}
                %s
                members:
                %s""".formatted(
                        id, folder, redisPort(id), clusterPort(id), redisSettings, httpPort(id), moreSettings, members);
        running.put(id, TenureNode.start(Settings.parse("node" + id + ".yaml", text)));
    }

    public void stop(int id) {
        running.remove(id).close();
    }

    /** The lines of a node's {@code logs.txt}. */
    public List<String> log(int id) throws IOException {
        return Files.readAllLines(folder.resolve("logs_node_" + id).resolve("logs.txt"));
    }

    @Override
    public void close() {
        client.close();
        running.values().forEach(TenureNode::close);
        running.clear();
    }
}
