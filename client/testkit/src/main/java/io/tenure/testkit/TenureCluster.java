package io.tenure.testkit;

import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A cluster of one or three real nodes for a test. Each node is a child process that listens on free ports of
 * 127.0.0.1, without TLS or authentication. The nodes exit when the cluster is closed or this JVM ends, even if it is
 * killed. This class is thread-safe.
 *
 * <pre>{@code
 * try (TenureCluster cluster = TenureCluster.start(3)) {
 *     cluster.client().set("greeting", "hello");
 *     cluster.killLeader();
 *     assertEquals(Optional.of("hello"), cluster.client().get("greeting"));
 * }
 * }</pre>
 */
public final class TenureCluster implements AutoCloseable {
    private static final Duration WAIT_TIME_MAX = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final Set<TenureCluster> OPEN = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> OPEN.forEach(TenureCluster::close), "tenure-testkit-close"));
    }

    private final ClusterDirectory directory;
    private final boolean hasEtcdPort;
    private final List<ClusterNode> nodes = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;
    private TenureClient client;

    private TenureCluster(ClusterDirectory directory, boolean hasEtcdPort) {
        this.directory = directory;
        this.hasEtcdPort = hasEtcdPort;
    }

    /** Like {@link #start(int, Map)}, with the default settings. */
    public static TenureCluster start(int nodes) {
        return start(nodes, Map.of());
    }

    /**
     * Starts an empty cluster, and waits until every node is ready. If that fails, it leaves nothing behind.
     *
     * @param nodes 1 or 3
     * @param settings the settings of every node, with values in YAML, such as {@code Map.of("limits.valueBytesMax", "4
     *     MiB")}; {@code "etcd.port"} with the value {@code "none"} closes the port for etcd's clients
     * @throws IllegalArgumentException if the number of nodes is wrong, or a setting concerns addresses, directories or
     *     security
     * @throws IllegalStateException if a node refuses its settings or is not ready within two minutes, or the thread is
     *     interrupted
     * @throws UncheckedIOException if the temporary directory cannot be written, or no ports are free
     */
    public static TenureCluster start(int nodes, Map<String, String> settings) {
        return start(new ClusterSettings(nodes, settings));
    }

    static TenureCluster start(ClusterSettings settings) {
        try {
            TenureCluster cluster = new TenureCluster(ClusterDirectory.create(), settings.hasEtcdPort());
            OPEN.add(cluster);
            try {
                cluster.addNodes(settings);
                cluster.startStoppedNodes();
                return cluster;
            } catch (IOException | RuntimeException | Error e) {
                try (cluster) { // A failure to close must not hide the cause.
                    throw e;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create a test cluster in " + System.getProperty("java.io.tmpdir") + " (java.io.tmpdir): "
                            + e,
                    e);
        }
    }

    private void addNodes(ClusterSettings settings) throws IOException {
        directory.unpackJar();
        List<NodePorts> ports = new ArrayList<>();
        for (int id = 0; id < settings.nodes(); id++) {
            ports.add(NodePorts.find());
        }
        for (int id = 0; id < settings.nodes(); id++) {
            NodeProcess process = directory.prepareNode(id, settings.yaml(id, ports));
            nodes.add(new ClusterNode(this, id, ports.get(id), process, directory.output(id)));
        }
    }

    void startStoppedNodes() {
        List<ClusterNode> stopped =
                nodes.stream().filter(node -> !node.isRunning()).toList();
        stopped.forEach(ClusterNode::launch);
        stopped.forEach(ClusterNode::awaitReady);
    }

    /**
     * Returns a shared client with the default options, which is closed with the cluster. If you close it, the next
     * call returns a new one.
     *
     * @throws IllegalStateException if the cluster is closed
     */
    public synchronized TenureClient client() {
        checkOpen();
        if (client == null || client.isClosed()) {
            client = TenureClient.connect(addresses(), Credentials.NONE);
        }
        return client;
    }

    /** Returns the client addresses of all nodes, in the form that {@link TenureClient#connect(String)} accepts. */
    public String addresses() {
        return nodes.stream().map(ClusterNode::clientAddress).collect(Collectors.joining(","));
    }

    /**
     * Returns the {@linkplain ClusterNode#etcdUri() addresses for etcd's clients} of all nodes.
     *
     * @throws IllegalStateException if the setting {@code etcd.port} is {@code none}
     */
    public List<URI> etcdUris() {
        return nodes.stream().map(ClusterNode::etcdUri).toList();
    }

    boolean hasEtcdPort() {
        return hasEtcdPort;
    }

    /** Returns all nodes in the order of their IDs, including those that are down. */
    public List<ClusterNode> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns a node by its ID. The first ID is 0.
     *
     * @throws IllegalArgumentException if there is no such node
     */
    public ClusterNode node(int id) {
        if (id < 0 || id >= nodes.size()) {
            throw new IllegalArgumentException("there is no node " + id + "; the IDs are "
                    + nodes.stream().map(ClusterNode::id).toList());
        }
        return nodes.get(id);
    }

    /**
     * Waits until the cluster has a leader, and returns it.
     *
     * @throws IllegalStateException if a majority of the nodes is down, no leader is elected within two minutes, or the
     *     thread is interrupted
     */
    public ClusterNode leader() {
        checkOpen();
        if (!hasMajority()) {
            throw new IllegalStateException(
                    "there is no leader, because a majority of the nodes is down; restart a node first");
        }
        return await("a leader", nodes, ClusterNode::leads);
    }

    /**
     * Kills the {@link #leader} and returns it. It does not wait for the next leader, so the test runs through the
     * failover.
     */
    public ClusterNode killLeader() {
        ClusterNode leader = leader();
        leader.kill();
        return leader;
    }

    boolean hasMajority() {
        return nodes.stream().filter(ClusterNode::isRunning).count() > nodes.size() / 2;
    }

    /** Waits until one of the candidates meets the condition, and returns it. */
    ClusterNode await(String goal, List<ClusterNode> candidates, Predicate<ClusterNode> condition) {
        long deadline = System.nanoTime() + WAIT_TIME_MAX.toNanos();
        while (System.nanoTime() - deadline < 0) {
            checkOpen();
            nodes.forEach(ClusterNode::checkNotCrashed);
            for (ClusterNode node : candidates) {
                if (condition.test(node)) {
                    return node;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for " + goal);
            }
        }
        throw new IllegalStateException("timed out after waiting " + WAIT_TIME_MAX.toSeconds() + " s for " + goal + "."
                + nodes.stream().map(ClusterNode::endOfLog).collect(Collectors.joining()));
    }

    void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("the test cluster is closed");
        }
    }

    /**
     * Closes the shared client, kills the nodes, and deletes their files. It works on an interrupted thread. A second
     * call does nothing.
     */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (client != null) {
            client.close();
        }
        nodes.forEach(ClusterNode::kill);
        try {
            directory.delete();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory.path() + ": " + e, e);
        } finally {
            OPEN.remove(this);
        }
    }
}
