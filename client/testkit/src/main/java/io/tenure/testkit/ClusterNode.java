package io.tenure.testkit;

import io.tenure.bench.harness.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** One node of a {@link TenureCluster}. It keeps its addresses and data across restarts. It is thread-safe. */
public final class ClusterNode {
    /** A node gives up its own shutdown after 10 s. */
    private static final Duration STOP_TIME_MAX = Duration.ofSeconds(30);

    private static final int HTTP_TIMEOUT_MILLIS = 5_000;

    private final TenureCluster cluster;
    private final int id;
    private final NodePorts ports;
    private final NodeProcess process;
    private final Path logFile;
    private boolean isMeantToRun;

    ClusterNode(TenureCluster cluster, int id, NodePorts ports, NodeProcess process, Path logFile) {
        this.cluster = cluster;
        this.id = id;
        this.ports = ports;
        this.process = process;
        this.logFile = logFile;
    }

    /** Returns the node's ID, which is 0, 1 or 2. */
    public int id() {
        return id;
    }

    /** Returns the address for the SDK and {@code kv}, as {@code 127.0.0.1:PORT}. */
    public String clientAddress() {
        return NodePorts.address(ports.client());
    }

    /** Returns the address for ordinary Redis clients, as {@code redis://127.0.0.1:PORT}. */
    public URI redisUri() {
        return URI.create("redis://" + NodePorts.address(ports.redis()));
    }

    /** Returns the address for Redis Cluster clients, as {@code redis://127.0.0.1:PORT}. */
    public URI redisClusterUri() {
        return URI.create("redis://" + NodePorts.address(ports.redisCluster()));
    }

    /** Returns the address of the HTTP API, as {@code http://127.0.0.1:PORT}. */
    public URI httpUri() {
        return URI.create("http://" + NodePorts.address(ports.http()));
    }

    /**
     * Returns the address for etcd's clients, as {@code http://127.0.0.1:PORT}.
     *
     * @throws IllegalStateException if the setting {@code etcd.port} is {@code none}
     */
    public URI etcdUri() {
        if (!cluster.hasEtcdPort()) {
            throw new IllegalStateException(
                    "the etcd port is off; start the test cluster without the setting etcd.port");
        }
        return URI.create("http://" + NodePorts.address(ports.etcd()));
    }

    /** Returns the file with the node's log messages. Closing the cluster deletes it. */
    public Path logFile() {
        return logFile;
    }

    /** Returns whether the node's process is alive. */
    public synchronized boolean isRunning() {
        return process.isRunning();
    }

    /** Kills the node as {@code kill -9} does, and waits until it has exited. It does nothing if the node is down. */
    public synchronized void kill() {
        isMeantToRun = false;
        if (!process.isRunning()) {
            return;
        }
        List<ProcessHandle> scriptWorkers = ProcessHandle.of(process.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .toList();
        // A test that has timed out is interrupted, and must still clean up.
        boolean wasInterrupted = false;
        while (process.isRunning()) {
            try {
                process.kill();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        scriptWorkers.forEach(ProcessHandle::destroyForcibly);
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Stops the node gracefully with SIGTERM, and waits until it has exited. A leader transfers its leadership first.
     * It does nothing if the node is down.
     *
     * @throws IllegalStateException if the node does not exit within 30 seconds, or the thread is interrupted
     */
    public synchronized void stop() {
        isMeantToRun = false;
        try {
            process.terminate(STOP_TIME_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for node " + id + " to stop", e);
        }
    }

    /**
     * Stops the node if it is running, starts it again, and waits until it is ready. While a majority of the nodes is
     * down, it waits only until the node's ports are open, except for the etcd port, which needs a leader.
     *
     * @throws IllegalStateException if the node exits or is not ready within two minutes, the cluster is closed, or the
     *     thread is interrupted
     */
    public void restart() {
        synchronized (this) {
            stop();
            launch();
        }
        awaitReady();
    }

    synchronized void launch() {
        cluster.checkOpen();
        try {
            process.start();
            isMeantToRun = true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start node " + id + ": " + e.getMessage(), e);
        }
    }

    void awaitReady() {
        cluster.await("node " + id + " to be ready", List.of(this), ClusterNode::isReady);
    }

    private boolean isReady() {
        if (!cluster.hasMajority()) {
            return responds("/status");
        }
        return responds("/readyz") && (!cluster.hasEtcdPort() || servesEtcdClients());
    }

    /** The port opens once the node has caught up. */
    private boolean servesEtcdClients() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(etcdUri().getHost(), ports.etcd()), HTTP_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false; // The node does not listen yet.
        }
    }

    /** Returns whether the node is the leader and has a valid lease. */
    boolean leads() {
        return responds("/leader");
    }

    synchronized void checkNotCrashed() {
        if (isMeantToRun && !process.isRunning()) {
            throw new IllegalStateException("node " + id + " exited unexpectedly." + endOfLog());
        }
    }

    String endOfLog() {
        return "\nThe log of node " + id + " ends with:\n" + process.lastWords();
    }

    /** Returns whether the response has the status 200. */
    private boolean responds(String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) httpUri().resolve(path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
            connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false; // The node does not listen yet, or is too busy to respond.
        }
    }

    @Override
    public String toString() {
        return "node " + id + " at " + clientAddress();
    }
}
