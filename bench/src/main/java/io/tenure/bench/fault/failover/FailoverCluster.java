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

    private final RelayNet net = new RelayNet(1);
    private final ProcessCluster cluster;
    private final LogArchive archive;

    /**
     * Writes the settings files, but starts no node.
     *
     * @param isRelayed whether the nodes connect through relays, which {@link #isolate} needs
     */
    public FailoverCluster(ClusterPlan plan, boolean isRelayed) throws IOException {
        cluster = new ProcessCluster(plan, new NodeEnvironment() {
            @Override
            public int peerPort(int from, int to, int peerPort) throws IOException {
                return isRelayed ? net.open(place(from), place(to), peerPort) : peerPort;
            }
        });
        archive = new LogArchive(cluster);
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
        net.close();
    }
}
