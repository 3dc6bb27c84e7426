package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** A Tenure cluster in a comparison. */
final class ComparedTenure implements ComparedCluster {
    private final ProcessCluster cluster;
    private final Function<String, List<String>> driverCommand;

    /**
     * Takes a cluster that has not started yet.
     *
     * @param driverCommand how its client is started, given the addresses of the nodes
     */
    ComparedTenure(ProcessCluster cluster, Function<String, List<String>> driverCommand) {
        this.cluster = cluster;
        this.driverCommand = driverCommand;
    }

    @Override
    public void startAll() throws IOException {
        cluster.startAll();
    }

    @Override
    public List<Integer> ids() {
        return cluster.ids();
    }

    @Override
    public NodeProcess node(int id) {
        return cluster.process(id);
    }

    @Override
    public OptionalInt leader() {
        return cluster.leader().stream().mapToInt(ProcessCluster.Leader::id).findFirst();
    }

    @Override
    public OptionalLong term() throws InterruptedException {
        return OptionalLong.of(cluster.awaitLeader(Await.TIMEOUT).term());
    }

    @Override
    public List<String> driverCommand() {
        return driverCommand.apply(cluster.addresses());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
