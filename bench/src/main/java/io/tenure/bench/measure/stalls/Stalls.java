package io.tenure.bench.measure.stalls;

import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.NodeStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
     * @param etcdMillis the longest stall of any etcd port's own loop after the warm-up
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
            double etcdMillis,
            long done,
            long refused,
            long elections) {}

    /** The longest stalls of one node's network thread and etcd port, in milliseconds. */
    private record Longest(double networkMillis, double etcdMillis) {}

    /** One round of a load may write a million keys. */
    private static final Duration ROUND_TIMEOUT = Duration.ofMinutes(10);

    private final AllPorts ports;
    private final ProcessCluster cluster;

    /** For each node, the number of lines of its output that were read. */
    private final int[] linesRead;

    /** Prepares a cluster of at least two nodes; {@link #start} starts it. Some loads {@link #needsEtcdPort}. */
    public Stalls(ClusterPlan plan, boolean hasEtcdPort) throws IOException {
        ports = hasEtcdPort ? AllPorts.withEtcd(plan.nodes()) : new AllPorts(plan.nodes());
        linesRead = new int[plan.nodes()];
        cluster = new ProcessCluster(plan.withNodeJar(StallProbe.writeJar(plan.nodeJar(), plan.folder())), ports);
    }

    /** Returns the names of all loads. */
    public static List<String> names() {
        return Loads.all().stream().map(Loads.Load::name).toList();
    }

    static boolean needsEtcdPort(String load) {
        return load.startsWith("etcd-");
    }

    /** Starts the nodes, and writes the keys that the loads read. */
    public void start() throws IOException, InterruptedException {
        cluster.startAndAwaitLeader();
        for (int id = 0; ports.hasEtcd() && id < linesRead.length; id++) {
            ports.awaitEtcd(id);
        }
        write(Loads::writeKeys);
    }

    private void write(Consumer<TenureClient> keys) {
        try (TenureClient client = cluster.connect()) {
            keys.accept(client);
        }
    }

    /** Runs the load of this name. */
    public Row measure(String name, Duration warmup, Duration time) throws IOException, InterruptedException {
        Loads.Load load = Loads.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        write(load.prepare());
        awaitAllApplied();
        ProcessCluster.Leader leader = cluster.awaitLeader(TIMEOUT);
        SenderGroup senders = new SenderGroup();
        List<Longest> cold;
        try {
            takeLongestStalls();
            for (Loads.Group group : load.groups()) {
                int id = group.isAtFollower() ? (leader.id() + 1) % linesRead.length : leader.id();
                senders.add(
                        group.source(),
                        new RequestSender.Ports(
                                cluster.clientPort(id), ports.redis(id), ports.http(id), ports.etcd(id)),
                        group.connections());
            }
            senders.start();
            runFor(warmup, senders, name);
            cold = takeLongestStalls();
            runFor(time, senders, name);
        } finally {
            senders.stop();
        }
        awaitAllApplied();
        List<Longest> warm = takeLongestStalls();
        double etcdMillis = warm.stream().mapToDouble(Longest::etcdMillis).max().orElseThrow();
        double leaderMillis = warm.remove(leader.id()).networkMillis();
        long elections = cluster.awaitLeader(TIMEOUT).term() - leader.term();
        return new Row(
                name,
                load.connections(),
                longest(cold),
                leaderMillis,
                longest(warm),
                etcdMillis,
                senders.done(),
                senders.refused(),
                elections);
    }

    /** Waits for that time, and then until a further request has succeeded. */
    private static void runFor(Duration time, SenderGroup senders, String name) throws InterruptedException {
        long before = senders.done();
        Await.pause(time);
        Await.until(ROUND_TIMEOUT, () -> senders.done() > before, () -> "no request of " + name + " succeeded");
    }

    private void awaitAllApplied() throws InterruptedException {
        Await.until(TIMEOUT, () -> isAllApplied(), cluster::describe);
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

    private static double longest(List<Longest> stalls) {
        return stalls.stream().mapToDouble(Longest::networkMillis).max().orElseThrow();
    }

    /** For each node, its longest stalls since the last call. */
    private List<Longest> takeLongestStalls() throws IOException {
        List<Longest> longest = new ArrayList<>();
        for (int id : cluster.ids()) {
            if (!cluster.isRunning(id)) {
                throw new IOException(
                        "node " + id + " has stopped: " + cluster.process(id).lastWords());
            }
            String output = Files.readString(cluster.output(id), StandardCharsets.ISO_8859_1);
            List<String> lines =
                    output.substring(0, output.lastIndexOf('\n') + 1).lines().toList();
            List<String> fresh = lines.subList(linesRead[id], lines.size());
            linesRead[id] = lines.size();
            longest.add(new Longest(
                    longestMillis(fresh, StallProbe.LINE_START), longestMillis(fresh, StallProbe.ETCD_LINE_START)));
        }
        return longest;
    }

    private static double longestMillis(List<String> lines, String start) {
        long micros = lines.stream()
                .filter(line -> line.startsWith(start))
                .mapToLong(line -> Long.parseLong(line.substring(start.length())))
                .max()
                .orElse(StallProbe.STALL_MICROS_MIN);
        return (double) micros / TimeUnit.MILLISECONDS.toMicros(1);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
