package io.tenure.bench.fault.chaos;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.NodeOutput;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.protocol.proto.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Damage to files. A node that is damaged has been killed, and whatever it had told the others is on theirs before: a fault
 * hits one disk at a time, so nothing may be lost.
 */
final class FileFaults {
    private final Arena arena;
    private final ProcessCluster cluster;

    private interface Work {
        String on(Damage damage) throws IOException;
    }

    FileFaults(Arena arena) {
        this.arena = arena;
        this.cluster = arena.cluster();
    }

    String tornTail() throws IOException, InterruptedException {
        return damagedLog(Damage.Target.LOG, Damage::tearTail);
    }

    String cutLog() throws IOException, InterruptedException {
        return damagedLog(Damage.Target.LOG, Damage::cutLog);
    }

    String cutIndex() throws IOException, InterruptedException {
        return damagedLog(Damage.Target.INDEX, cutOf(Damage.Target.INDEX));
    }

    String cutRolled() throws IOException, InterruptedException {
        return damaged(Damage.Target.ROLLED, cutOf(Damage.Target.ROLLED));
    }

    String cutSnapshot() throws IOException, InterruptedException {
        return damaged(Damage.Target.SNAPSHOT, cutOf(Damage.Target.SNAPSHOT));
    }

    String flipLog() throws IOException, InterruptedException {
        return damagedLog(Damage.Target.LOG, flipOf(Damage.Target.LOG));
    }

    String flipIndex() throws IOException, InterruptedException {
        return damagedLog(Damage.Target.INDEX, flipOf(Damage.Target.INDEX));
    }

    String flipMetadata() throws IOException, InterruptedException {
        return damaged(Damage.Target.METADATA, flipOf(Damage.Target.METADATA));
    }

    String flipSnapshot() throws IOException, InterruptedException {
        return damaged(Damage.Target.SNAPSHOT, flipOf(Damage.Target.SNAPSHOT));
    }

    private static Work flipOf(Damage.Target target) {
        return damage -> damage.flip(target).toString();
    }

    private static Work cutOf(Damage.Target target) {
        return damage -> damage.cut(target);
    }

    private String damaged(Damage.Target target, Work work) throws IOException, InterruptedException {
        int id = awaitFile(target);
        String what = damageStopped(id, work);
        cluster.start(id);
        cluster.awaitCaughtUp(id, Arena.PATIENCE);
        return what;
    }

    /**
     * Of what a node wrote last before it was killed nothing that is left proves that it was forced: damage there looks like a
     * torn end, and the node comes back without. Then it must be refused, and is told to rejoin, as its operator would. If it can
     * tell that something is missing, it rejoins by itself.
     */
    private String damagedLog(Damage.Target target, Work work) throws IOException, InterruptedException {
        int id = awaitFile(target);
        String what = damageStopped(id, work);
        NodeOutput output = NodeOutput.fromNow(cluster, id);
        cluster.start(id);
        if (isBack(id, output)) {
            if (!output.says("node " + id + " is rejoining, because")) {
                return what;
            }
            awaitRejoined(id, output);
            return what + ", rejoined by itself";
        }
        cluster.terminate(id);
        ClusterPlan.CommandResult rejoin = cluster.rejoin(id);
        if (rejoin.exitCode() != 0) {
            throw new IllegalStateException(String.join("; ", rejoin.said()));
        }
        cluster.start(id);
        awaitRejoined(id, output);
        return what + ", refused until it rejoined";
    }

    /** Fewer than half may have forgotten what they promised: the next fault must not come before. */
    private void awaitRejoined(int id, NodeOutput output) throws InterruptedException {
        Await.await(
                Arena.PATIENCE,
                () -> output.says("node " + id + " has rejoined") ? Boolean.TRUE : null,
                () -> "node " + id + " to have rejoined. " + cluster.describe());
    }

    private String damageStopped(int id, Work work) throws IOException, InterruptedException {
        cluster.kill(id);
        cluster.awaitCommittedWithout(id, Arena.PATIENCE);
        return "node " + id + ", " + work.on(damage(id));
    }

    /** Waits until the node is as far as its leader is once it answers, or refused; whether the former. */
    private boolean isBack(int id, NodeOutput output) throws InterruptedException {
        Await.await(Arena.PATIENCE, () -> committed(id), cluster::describe);
        int leader = cluster.awaitLeader(Arena.PATIENCE).id();
        long target = Await.await(Arena.PATIENCE, () -> committed(leader), cluster::describe);
        return Await.await(
                Arena.PATIENCE,
                () -> output.says("node " + id + " has lost entries that it had acknowledged")
                        ? Boolean.FALSE
                        : hasCommitted(id, target) ? Boolean.TRUE : null,
                () -> "node " + id + " at index " + target + ", or refused. " + cluster.describe());
    }

    /** Null if it does not answer. */
    private Long committed(int id) {
        return cluster.report(id).map(NodeStatus::getCommitIndex).orElse(null);
    }

    private boolean hasCommitted(int id, long index) {
        Long committed = committed(id);
        return committed != null && committed >= index;
    }

    /** A flip under the eyes of a running node, which has to find it and to put it right. */
    String flipLive() throws IOException, InterruptedException {
        int id = awaitFile(Damage.Target.ROLLED);
        Damage.Flip flip = damage(id).flip(Damage.Target.ROLLED);
        Await.await(
                Arena.PATIENCE, () -> isUndone(flip) ? Boolean.TRUE : null, () -> "node " + id + " to repair " + flip);
        return "node " + id + ", " + flip;
    }

    /** Waits until some node has such a file; which one. */
    private int awaitFile(Damage.Target target) throws InterruptedException {
        return Await.await(
                Arena.PATIENCE,
                () -> arena.others(-1).stream()
                        .filter(id -> has(id, target))
                        .findFirst()
                        .orElse(null),
                () -> "a file of kind " + target + " at any node");
    }

    private boolean has(int id, Damage.Target target) {
        try {
            return !damage(id).files(target).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isUndone(Damage.Flip flip) {
        try {
            return flip.isUndone();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Damage damage(int id) {
        Path folder = cluster.dataFolder(id);
        return new Damage(folder, arena.random(), arena.archive()::beforeDamage);
    }
}
