package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.fault.failover.PinnedReader;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.bench.harness.relay.RelayNet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The cluster under test and the state that all faults share. Not thread-safe.
 *
 * @param machines the disks and relays of the nodes
 * @param lease the duration of a leader lease
 */
record ChaosEnvironment(
        ProcessCluster cluster,
        LogArchive archive,
        RelayNet net,
        ChaosCluster machines,
        OperationRecorder recorder,
        Random random,
        Duration lease,
        int hotKeys,
        String hotKeyPrefix) {
    /** A step of a recovery normally takes about a second. Taking longer than this counts as a violation. */
    static final Duration RECOVERY_TIME_MAX = Duration.ofSeconds(60);

    private static final int LEASES_MIN = 3;
    private static final int LEASES_MORE_MAX = 5;

    Leader leader() throws InterruptedException {
        return cluster.awaitLeader(RECOVERY_TIME_MAX);
    }

    /** Returns a random node other than the given one. */
    int otherThan(int id) {
        List<Integer> others = others(id);
        return others.get(random.nextInt(others.size()));
    }

    /** Returns all other nodes, in random order. */
    List<Integer> others(int id) {
        List<Integer> others = new ArrayList<>(cluster.ids());
        others.remove(/* element */ (Integer) id);
        Collections.shuffle(others, random);
        return others;
    }

    /** Waits for the duration of a fault, which is 3 to 8 times the leader lease. */
    void waitFaultDuration() throws InterruptedException {
        double leases = LEASES_MIN + random.nextDouble() * LEASES_MORE_MAX;
        Await.pause(Duration.ofNanos((long) (leases * lease.toNanos())));
    }

    /** Waits until {@code each} more writes and {@code each} more reads have been acknowledged. */
    void awaitServed(long each) throws InterruptedException {
        recorder.awaitMore(each, RECOVERY_TIME_MAX, cluster::describe);
    }

    /** Starts reading the hot keys at this node only, and waits for the first response. */
    PinnedReader pinReaderTo(int id) throws IOException, InterruptedException {
        PinnedReader reader = new PinnedReader("pinned", cluster, id, hotKeyPrefix, hotKeys, recorder::addUncounted);
        try {
            Await.await(
                    RECOVERY_TIME_MAX,
                    () -> reader.answered() > 0 ? Boolean.TRUE : null,
                    () -> "a read answered by node " + id + ". " + cluster.describe());
            return reader;
        } catch (IllegalStateException | InterruptedException e) {
            reader.close();
            throw e;
        }
    }

    /** Returns the name of a node's site in the {@link RelayNet}. */
    static String place(int id) {
        return "node" + id;
    }

    /** Waits until every node has caught up. Fails if a node has exited. */
    void awaitRecovered() throws InterruptedException {
        for (int id : cluster.ids()) {
            if (!cluster.isRunning(id)) {
                throw new IllegalStateException("node " + id + " has ended. " + cluster.describe());
            }
            cluster.awaitCaughtUp(id, RECOVERY_TIME_MAX);
        }
    }
}
