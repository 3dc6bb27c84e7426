package io.tenure.bench.fault.failover;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The node processes of a failover run, with their log archive and optional relays. */
public final class FailoverCluster implements AutoCloseable {

    private final RelayNet net;
    private final ProcessCluster cluster;
    private final LogArchive archive;

    private FailoverCluster(RelayNet net, ProcessCluster cluster) {
        this.net = net;
        this.cluster = cluster;
        this.archive = new LogArchive(cluster);
    }

    /**
     * Starts all nodes.
     *
     * @param relayed whether the nodes connect through relays, which {@link #isolate} needs
     */
    public static FailoverCluster start(ClusterPlan plan, boolean relayed) throws IOException {
        RelayNet net = relayed ? new RelayNet(1) : null;
        ProcessCluster cluster = null;
        try {
            cluster = new ProcessCluster(plan, relayed ? relays(net) : NodeEnvironment.PLAIN);
            cluster.startAll();
            return new FailoverCluster(net, cluster);
        } catch (IOException | RuntimeException e) {
            if (cluster != null) {
                cluster.close();
            }
            if (net != null) {
                net.close();
            }
            throw e;
        }
    }

    private static NodeEnvironment relays(RelayNet net) {
        return new NodeEnvironment() {
            @Override
            public int peerPort(int from, int to, int peerPort) throws IOException {
                return net.open(place(from), place(to), peerPort);
            }
        };
    }

    private static String place(int id) {
        return "node " + id;
    }

    /** Runs the {@link ClusterCheck}. The history must contain every write that the cluster has received. */
    public List<String> problems(History history, Duration timeout) throws IOException, InterruptedException {
        return ClusterCheck.problems(cluster, archive, history, timeout);
    }

    ProcessCluster processes() {
        return cluster;
    }

    /** Partitions a node from all other nodes. Clients can still reach it. */
    void isolate(int id) {
        if (net == null) {
            throw new IllegalStateException("nodes that reach each other directly can't be cut off");
        }
        LinkConditions cut = LinkConditions.FREE.with(Cut.HOLD);
        for (int other : cluster.ids()) {
            if (other != id) {
                net.set(place(id), place(other), cut);
                net.set(place(other), place(id), cut);
            }
        }
    }

    void heal() {
        net.heal();
    }

    /** Kills the running nodes. Their files are kept. */
    @Override
    public void close() {
        archive.close();
        cluster.close();
        if (net != null) {
            net.close();
        }
    }
}
