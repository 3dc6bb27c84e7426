package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeOutput;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.protocol.proto.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Corrupts the files of one node at a time. A killed node's files are corrupted only after the other nodes have
 * committed all entries, so the cluster must not lose any data.
 */
final class FileFaults {
    private final ChaosEnvironment context;
    private final ProcessCluster cluster;

    private interface Corruption {
        String on(FileCorrupter corrupter) throws IOException;
    }

    FileFaults(ChaosEnvironment context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    String tornTail() throws IOException, InterruptedException {
        return corruptLog(FileCorrupter.Target.LOG, FileCorrupter::tearTail);
    }

    String cutLog() throws IOException, InterruptedException {
        return corruptLog(FileCorrupter.Target.LOG, FileCorrupter::cutLog);
    }

    String cutIndex() throws IOException, InterruptedException {
        return corruptLog(FileCorrupter.Target.INDEX, cutOf(FileCorrupter.Target.INDEX));
    }

    String cutRolled() throws IOException, InterruptedException {
        return corrupt(FileCorrupter.Target.ROLLED, cutOf(FileCorrupter.Target.ROLLED));
    }

    String cutSnapshot() throws IOException, InterruptedException {
        return corrupt(FileCorrupter.Target.SNAPSHOT, cutOf(FileCorrupter.Target.SNAPSHOT));
    }

    String flipLog() throws IOException, InterruptedException {
        return corruptLog(FileCorrupter.Target.LOG, flipOf(FileCorrupter.Target.LOG));
    }

    String flipIndex() throws IOException, InterruptedException {
        return corruptLog(FileCorrupter.Target.INDEX, flipOf(FileCorrupter.Target.INDEX));
    }

    String flipMetadata() throws IOException, InterruptedException {
        return corrupt(FileCorrupter.Target.METADATA, flipOf(FileCorrupter.Target.METADATA));
    }

    String flipSnapshot() throws IOException, InterruptedException {
        return corrupt(FileCorrupter.Target.SNAPSHOT, flipOf(FileCorrupter.Target.SNAPSHOT));
    }

    private static Corruption flipOf(FileCorrupter.Target target) {
        return corrupter -> corrupter.flip(target).toString();
    }

    private static Corruption cutOf(FileCorrupter.Target target) {
        return corrupter -> corrupter.cut(target);
    }

    private String corrupt(FileCorrupter.Target target, Corruption corruption)
            throws IOException, InterruptedException {
        int id = awaitFile(target);
        String what = killAndCorrupt(id, corruption);
        cluster.start(id);
        cluster.awaitCaughtUp(id, ChaosEnvironment.RECOVERY_TIME_MAX);
        return what;
    }

    /**
     * Corrupts the log of a killed node. Nothing on disk proves that its last entries were synced, so corruption there
     * looks like a torn write, and the node restarts without them. The cluster must then refuse the node, and this
     * method runs {@code tenure rejoin} as an operator would. A node that detects the loss rejoins by itself.
     */
    private String corruptLog(FileCorrupter.Target target, Corruption corruption)
            throws IOException, InterruptedException {
        int id = awaitFile(target);
        String what = killAndCorrupt(id, corruption);
        NodeOutput output = NodeOutput.fromNow(cluster, id);
        cluster.start(id);
        if (awaitCaughtUpOrRefused(id, output)) {
            if (!output.hasLine("node " + id + " is rejoining, because")) {
                return what;
            }
            awaitRejoined(id, output);
            return what + ", rejoined by itself";
        }
        cluster.terminate(id);
        ClusterPlan.CommandResult rejoin = cluster.rejoin(id);
        if (rejoin.exitCode() != 0) {
            throw new IllegalStateException(String.join("; ", rejoin.output()));
        }
        cluster.start(id);
        awaitRejoined(id, output);
        return what + ", refused until it rejoined";
    }

    /**
     * Waits until the node has rejoined. The next fault must wait for the rejoin, because only a minority of the nodes
     * may have lost their state at a time.
     */
    private void awaitRejoined(int id, NodeOutput output) throws InterruptedException {
        Await.await(
                ChaosEnvironment.RECOVERY_TIME_MAX,
                () -> output.hasLine("node " + id + " has rejoined") ? Boolean.TRUE : null,
                () -> "node " + id + " to have rejoined. " + cluster.describe());
    }

    private String killAndCorrupt(int id, Corruption corruption) throws IOException, InterruptedException {
        cluster.kill(id);
        cluster.awaitCommittedWithout(id, ChaosEnvironment.RECOVERY_TIME_MAX);
        return "node " + id + ", " + corruption.on(corrupter(id));
    }

    /** Waits until the node has caught up (true), or has been refused because it lost entries (false). */
    private boolean awaitCaughtUpOrRefused(int id, NodeOutput output) throws InterruptedException {
        Await.await(ChaosEnvironment.RECOVERY_TIME_MAX, () -> committed(id), cluster::describe);
        int leader = cluster.awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX).id();
        long target = Await.await(ChaosEnvironment.RECOVERY_TIME_MAX, () -> committed(leader), cluster::describe);
        return Await.await(
                ChaosEnvironment.RECOVERY_TIME_MAX,
                () -> output.hasLine("node " + id + " has lost entries that it had acknowledged")
                        ? Boolean.FALSE
                        : hasCommitted(id, target) ? Boolean.TRUE : null,
                () -> "node " + id + " at index " + target + ", or refused. " + cluster.describe());
    }

    /** Returns the node's commit index, or null if the node does not respond. */
    private Long committed(int id) {
        return cluster.report(id).map(NodeStatus::getCommitIndex).orElse(null);
    }

    private boolean hasCommitted(int id, long index) {
        Long committed = committed(id);
        return committed != null && committed >= index;
    }

    /** Flips a bit in the log of a running node, which must detect and repair it. */
    String flipLive() throws IOException, InterruptedException {
        int id = awaitFile(FileCorrupter.Target.ROLLED);
        FileCorrupter.Flip flip = corrupter(id).flip(FileCorrupter.Target.ROLLED);
        Await.await(
                ChaosEnvironment.RECOVERY_TIME_MAX,
                () -> isRepaired(flip) ? Boolean.TRUE : null,
                () -> "node " + id + " to repair " + flip);
        return "node " + id + ", " + flip;
    }

    /** Waits until a node has a file of this kind, and returns that node. */
    private int awaitFile(FileCorrupter.Target target) throws InterruptedException {
        return Await.await(
                ChaosEnvironment.RECOVERY_TIME_MAX,
                () -> context.others(-1).stream()
                        .filter(id -> has(id, target))
                        .findFirst()
                        .orElse(null),
                () -> "a file of kind " + target + " at any node");
    }

    private boolean has(int id, FileCorrupter.Target target) {
        try {
            return !corrupter(id).files(target).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isRepaired(FileCorrupter.Flip flip) {
        try {
            return flip.isRepaired();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private FileCorrupter corrupter(int id) {
        Path folder = cluster.dataFolder(id);
        return new FileCorrupter(folder, context.random(), context.archive()::beforeCorruption);
    }
}
