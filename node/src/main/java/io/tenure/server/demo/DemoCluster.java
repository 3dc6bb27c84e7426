package io.tenure.server.demo;

import io.tenure.protocol.HostPort;
import io.tenure.server.demo.DemoPorts.Use;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** The node processes of a demo. One thread starts and supervises them, and any thread may call {@link #stop}. */
final class DemoCluster {
    static final Duration START_TIME_MAX = Duration.ofMinutes(5);
    static final long POLL_MILLIS = 100;

    /** How long to wait for nodes to exit. It exceeds their own shutdown limit of 10 s. */
    private static final Duration STOP_TIME_MAX = Duration.ofSeconds(15);

    /** Limits the wait for a restarted node to catch up, which it never does if the other nodes are paused. */
    private static final Duration CATCH_UP_TIME_MAX = Duration.ofSeconds(15);

    private static final int HTTP_TIMEOUT_MILLIS = 5_000;

    private final List<String> nodeCommand;
    private final DemoDirectory directory;
    private final DemoPorts ports;
    private final Optional<SSLSocketFactory> rootSockets;
    private final PrintWriter out;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** {@code rootSockets} is empty unless the demo is secured. */
    DemoCluster(
            List<String> nodeCommand,
            DemoDirectory directory,
            DemoPorts ports,
            Optional<SSLSocketFactory> rootSockets,
            PrintWriter out) {
        this.nodeCommand = List.copyOf(nodeCommand);
        this.directory = directory;
        this.ports = ports;
        this.rootSockets = rootSockets;
        this.out = out;
    }

    /** Starts all nodes and waits until each of them serves reads. Returns false if the demo was stopped meanwhile. */
    boolean start() throws DemoException, IOException, InterruptedException {
        for (int node = 0; node < DemoPorts.NODES; node++) {
            Files.deleteIfExists(directory.restartRequest(node));
            launch(node);
        }
        long deadline = System.nanoTime() + START_TIME_MAX.toNanos();
        for (int node = 0; node < DemoPorts.NODES; node++) {
            while (!responds(node, "/readyz") || !hasOpenedEtcdPort(node)) {
                if (pauseOrStop()) {
                    return false;
                }
                checkAllAlive();
                if (System.nanoTime() - deadline > 0) {
                    throw new DemoException("node " + node + " is not ready after " + START_TIME_MAX.toSeconds()
                            + " s. " + directory.lastLines(node));
                }
            }
        }
        return true;
    }

    private void checkAllAlive() throws DemoException, IOException, InterruptedException {
        for (Map.Entry<Integer, Process> node : processes.entrySet()) {
            if (!node.getValue().isAlive() && !pauseOrStop()) {
                throw new DemoException(
                        "node " + node.getKey() + " exited during startup. " + directory.lastLines(node.getKey()));
            }
        }
    }

    /** Returns the process ID, or a dash if the node is not running. */
    String pid(int node) {
        Process process = processes.get(node);
        return process == null ? "-" : Long.toString(process.pid());
    }

    /** Reports nodes that exit and serves restart requests, until the demo is stopped. */
    void supervise(IntConsumer afterExit) throws IOException, InterruptedException {
        while (!pauseOrStop()) {
            for (int node = 0; node < DemoPorts.NODES; node++) {
                Process process = processes.get(node);
                // Ctrl-C reaches the nodes and this process together. The pause keeps that from looking like a failure.
                if (process != null && !process.isAlive() && !pauseOrStop()) {
                    forget(node);
                    out.println("Node " + node + " exited with code " + process.exitValue() + ". Its log is in "
                            + directory.output(node) + ".");
                    afterExit.accept(node);
                }
                if (Files.exists(directory.restartRequest(node))) {
                    restart(node);
                    Files.deleteIfExists(directory.restartRequest(node));
                }
            }
        }
    }

    private void restart(int node) throws IOException, InterruptedException {
        terminate(List.of(node));
        launch(node);
        // Poll /status, because /livez succeeds before the node has opened its other ports.
        if (!await(node, "/status", START_TIME_MAX)) {
            terminate(List.of(node));
            if (!pauseOrStop()) {
                out.println("Node " + node + " did not start. " + directory.lastLines(node));
            }
            return;
        }
        if (processes.size() > DemoPorts.NODES / 2) {
            await(node, "/readyz", CATCH_UP_TIME_MAX);
        }
        out.println("Node " + node + " was restarted.");
    }

    private boolean await(int node, String path, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        Process process = processes.get(node);
        while (process != null && process.isAlive() && System.nanoTime() - deadline < 0 && !pauseOrStop()) {
            if (responds(node, path)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the response has the status 200. */
    private boolean responds(int node, String path) {
        String scheme = rootSockets.isPresent() ? "https://" : "http://";
        try {
            HttpURLConnection connection = (HttpURLConnection) URI.create(scheme + ports.address(Use.HTTP, node) + path)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            rootSockets.ifPresent(sockets -> ((HttpsURLConnection) connection).setSSLSocketFactory(sockets));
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

    /** A node opens that port only once it has caught up with the leader. */
    private boolean hasOpenedEtcdPort(int node) {
        if (!ports.hasEtcd()) {
            return true;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new HostPort(DemoPorts.HOST, ports.port(Use.ETCD, node)).resolve(), HTTP_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false; // The node does not listen yet.
        }
    }

    /** Waits briefly, and returns whether the demo is stopping. */
    private boolean pauseOrStop() throws InterruptedException {
        return stopping.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Synchronized with {@link #stop}, so that no node starts after the others were stopped. */
    private synchronized void launch(int node) throws IOException {
        if (stopping.getCount() == 0) {
            return;
        }
        List<String> command = new ArrayList<>(nodeCommand);
        command.addAll(List.of("--conf", directory.settings(node).toString()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(directory.output(node).toFile()))
                .start();
        processes.put(node, process);
        Files.writeString(directory.pid(node), process.pid() + "\n");
    }

    /** Stops all nodes and waits until they have exited. Returns false if another call has already done so. */
    synchronized boolean stop() throws IOException, InterruptedException {
        boolean isFirst = stopping.getCount() > 0;
        stopping.countDown();
        terminate(List.copyOf(processes.keySet()));
        return isFirst;
    }

    private synchronized void terminate(List<Integer> nodes) throws IOException, InterruptedException {
        List<Process> running = nodes.stream()
                .filter(processes::containsKey)
                .map(processes::get)
                .toList();
        running.forEach(Process::destroy);
        long deadline = System.nanoTime() + STOP_TIME_MAX.toNanos();
        for (Process process : running) {
            if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
        for (int node : nodes) {
            forget(node);
        }
    }

    private synchronized void forget(int node) throws IOException {
        processes.remove(node);
        Files.deleteIfExists(directory.pid(node));
    }
}
