package io.tenure.bench.measure.stalls;

import io.tenure.bench.process.AllPorts;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.NodeStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A cluster whose nodes run with a {@link StallProbe}, and the measurement of one load after another. One thread. */
public final class Stalls implements AutoCloseable {
    /**
     * How long the measurement waits for anything, and a caller for a response. A node works on all requests in turns,
     * so they finish at about the same time. With a shorter timeout, all callers on a slow machine would give up
     * together, and none would ever succeed.
     */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * What one load did to the cluster. Stalls are CPU time of the network thread, in milliseconds.
     *
     * @param coldMillis the longest stall on any node while the load warmed up
     * @param leaderMillis the longest stall of the leader after that
     * @param followerMillis the same for the followers
     * @param done requests that succeeded
     * @param refused requests that were refused, or whose connection was closed
     * @param elections how far the term has risen
     */
    public record Row(
            String name,
            int connections,
            double coldMillis,
            double leaderMillis,
            double followerMillis,
            long done,
            long refused,
            long elections) {}

    private final AllPorts ports;
    private final ProcessCluster cluster;

    /** For each node, the number of lines of its output that were read. */
    private final int[] linesRead;

    /** Prepares a cluster of at least two nodes; {@link #start} starts it. */
    public Stalls(ClusterPlan plan) throws IOException {
        ports = new AllPorts(plan.nodes());
        linesRead = new int[plan.nodes()];
        cluster = new ProcessCluster(
                new ClusterPlan(
                        plan.nodes(),
                        StallProbe.writeJar(plan.nodeJar(), plan.folder()),
                        plan.folder(),
                        plan.settings(),
                        plan.jvmOptions()),
                ports);
    }

    /** Returns the names of all loads. */
    public static List<String> names() {
        return Loads.all().stream().map(Loads.Load::name).toList();
    }

    /** Starts the nodes, and writes the keys that the loads read. */
    public void start() throws IOException, InterruptedException {
        cluster.startAll();
        cluster.awaitLeader(TIMEOUT);
        try (TenureClient client =
                TenureClient.connect(ClientOptions.of(cluster.addresses()).withTimeout(TIMEOUT))) {
            Loads.writeKeys(client);
        }
    }

    /** Runs the load of this name. */
    public Row measure(String name, Duration warmup, Duration time) throws IOException, InterruptedException {
        Loads.Load load = Loads.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        awaitAllApplied();
        ProcessCluster.Leader leader = cluster.awaitLeader(TIMEOUT);
        SenderGroup senders = new SenderGroup();
        List<Double> cold;
        try {
            takeLongestStalls();
            for (Loads.Group group : load.groups()) {
                int id = group.isAtFollower() ? (leader.id() + 1) % linesRead.length : leader.id();
                senders.add(
                        group.source(),
                        new RequestSender.Ports(cluster.clientPort(id), ports.redis(id), ports.http(id)),
                        group.connections());
            }
            senders.start();
            Await.pause(warmup);
            cold = takeLongestStalls();
            Await.pause(time);
            Await.await(
                    TIMEOUT,
                    () -> senders.done() > 0 ? Boolean.TRUE : null,
                    () -> "no request of " + name + " succeeded");
        } finally {
            senders.stop();
        }
        awaitAllApplied();
        List<Double> warm = takeLongestStalls();
        double leaderMillis = warm.remove(leader.id());
        long elections = cluster.awaitLeader(TIMEOUT).term() - leader.term();
        return new Row(
                name,
                load.connections(),
                longest(cold),
                leaderMillis,
                longest(warm),
                senders.done(),
                senders.refused(),
                elections);
    }

    private void awaitAllApplied() throws InterruptedException {
        Await.await(TIMEOUT, () -> isAllApplied() ? Boolean.TRUE : null, cluster::describe);
    }

    private boolean isAllApplied() {
        List<NodeStatus> reports = cluster.ids().stream()
                .flatMap(id -> cluster.report(id).stream())
                .toList();
        long lastIndex =
                reports.stream().mapToLong(NodeStatus::getLastIndex).max().orElse(0);
        return reports.size() == linesRead.length
                && reports.stream().allMatch(node -> node.getAppliedIndex() == lastIndex);
    }

    private static double longest(List<Double> stalls) {
        return stalls.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    }

    /** For each node, its longest stall since the last call, in milliseconds. */
    private List<Double> takeLongestStalls() throws IOException {
        List<Double> longest = new ArrayList<>();
        for (int id : cluster.ids()) {
            if (!cluster.isRunning(id)) {
                throw new IOException(
                        "node " + id + " has stopped: " + cluster.process(id).lastWords());
            }
            String output = Files.readString(cluster.output(id), StandardCharsets.ISO_8859_1);
            List<String> lines =
                    output.substring(0, output.lastIndexOf('\n') + 1).lines().toList();
            long micros = lines.subList(linesRead[id], lines.size()).stream()
                    .filter(line -> line.startsWith(StallProbe.LINE_START))
                    .mapToLong(line -> Long.parseLong(line.substring(StallProbe.LINE_START.length())))
                    .max()
                    .orElse(StallProbe.STALL_MICROS_MIN);
            linesRead[id] = lines.size();
            longest.add((double) micros / TimeUnit.MILLISECONDS.toMicros(1));
        }
        return longest;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
