package io.tenure.bench.fault.members;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.members.MemberChange;
import io.tenure.client.security.Credentials;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A cluster under a steady load of writes and a tenth as many reads, and the steps that an operator takes on it. Not
 * thread-safe.
 */
public final class LoadedCluster implements AutoCloseable {

    public static final String KEY_PREFIX = "load";

    private static final int KEYS = 2_000;
    private static final int VALUE_BYTES = 100;
    private static final int OUTSTANDING_MAX = 4_096;
    private static final int WRITES_PER_READ = 10;

    private final ProcessCluster cluster;
    private final String addresses;
    private final double writesPerSecond;
    private final LogArchive archive;
    private final OperationRecorder operations = new OperationRecorder();
    private final Latencies writeLatencies = new Latencies();
    private final List<Load> loads = new ArrayList<>();
    private final List<Load> running = new ArrayList<>();
    private TenureClient operator;
    private TenureTarget target;
    private Load writes;

    /** Starts the nodes and the load. The clients are given the addresses of the founding members only. */
    public LoadedCluster(ProcessCluster cluster, double writesPerSecond) throws IOException, InterruptedException {
        this(cluster, writesPerSecond, Credentials.NONE);
    }

    /** Starts the nodes and the load, with credentials for all clients. */
    public LoadedCluster(ProcessCluster cluster, double writesPerSecond, Credentials credentials)
            throws IOException, InterruptedException {
        this(cluster, cluster.addresses(), writesPerSecond, credentials);
    }

    /** Starts the nodes and the load. All clients are given these addresses. */
    LoadedCluster(ProcessCluster cluster, String addresses, double writesPerSecond, Credentials credentials)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.addresses = addresses;
        this.writesPerSecond = writesPerSecond;
        cluster.startAll();
        for (int id : cluster.ids()) {
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
        archive = new LogArchive(cluster);
        operator = connectOperator(credentials);
        writeLatencies.open();
        startLoad(credentials);
    }

    private TenureClient connectOperator(Credentials credentials) {
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT), credentials);
    }

    private void startLoad(Credentials credentials) {
        target = TenureTarget.connect(addresses, credentials);
        writes = start(target, Workload.SET, writesPerSecond, writeLatencies);
        start(target, Workload.GET, writesPerSecond / WRITES_PER_READ, new Latencies());
    }

    /** Adds the same load from another client, which the caller closes. Returns its writes. */
    Load addLoad(Target client) {
        Load added = start(client, Workload.SET, writesPerSecond, writeLatencies);
        start(client, Workload.GET, writesPerSecond / WRITES_PER_READ, new Latencies());
        return added;
    }

    private Load start(Target client, Workload workload, double perSecond, Latencies latencies) {
        LoadPlan plan = new LoadPlan(workload, OUTSTANDING_MAX, perSecond, KEYS, KEY_PREFIX, VALUE_BYTES, true);
        // Values contain the client's name and must be unique, so each client needs a distinct name.
        String name = workload.name() + "x".repeat(loads.size() / 2);
        Load load = new Load(plan, List.of(client), name, latencies, operations::add);
        load.start();
        loads.add(load);
        running.add(load);
        return load;
    }

    /** Replaces the operator's client with one that has these credentials. */
    public void moveOperator(Credentials credentials) {
        operator.close();
        operator = connectOperator(credentials);
    }

    /** Moves the load to a new client with these credentials. The new client starts before the old one stops. */
    public void moveLoad(Credentials credentials) throws InterruptedException {
        List<Load> oldLoads = List.copyOf(running);
        running.clear();
        TenureTarget old = target;
        try (old) {
            startLoad(credentials);
            for (Load load : oldLoads) {
                if (!load.stop(Await.TIMEOUT)) {
                    throw new IllegalStateException("some operations of the previous client have no outcome");
                }
            }
        }
    }

    /** A client for everything but the load. Its keys must not begin with "load". */
    public TenureClient operator() {
        return operator;
    }

    int leader() throws InterruptedException {
        return cluster.awaitLeader(Await.TIMEOUT).id();
    }

    /** All nodes, with the leader last. */
    public List<Integer> leaderLast() throws InterruptedException {
        int leader = leader();
        return cluster.ids().stream()
                .sorted(Comparator.comparing(id -> id == leader))
                .toList();
    }

    /** Starts new nodes as learners, and makes them voters in one change. */
    void grow(int count) throws IOException, InterruptedException {
        int[] ids = new int[count];
        for (int i = 0; i < count; i++) {
            ids[i] = cluster.addNode();
            cluster.start(ids[i]);
            // IDs must rise, so the next node may join only after this one.
            cluster.awaitCaughtUp(ids[i], Await.TIMEOUT);
        }
        operator.changeMembers(MemberChange.add(ids));
        cluster.awaitVoters(cluster.ids(), Await.TIMEOUT);
    }

    /** Removes members in one change, and stops them. */
    void remove(int... ids) throws InterruptedException {
        operator.changeMembers(MemberChange.remove(ids));
        for (int id : ids) {
            cluster.retire(id);
        }
        cluster.awaitVoters(cluster.ids(), Await.TIMEOUT);
    }

    /** Replaces a member by a new node that runs {@code join --replaces}, and stops it. */
    void replace(int old) throws IOException, InterruptedException {
        cluster.start(cluster.addNode("--replaces", Integer.toString(old)));
        retireOnceReplaced(old);
    }

    /** Waits until all other nodes are the voters, and then stops this node. */
    void retireOnceReplaced(int old) throws InterruptedException {
        cluster.awaitVoters(cluster.ids().stream().filter(id -> id != old).toList(), Await.TIMEOUT);
        cluster.retire(old);
    }

    /** Restarts the running nodes one at a time, the leader last, and waits for each to catch up. */
    void restartInTurn() throws IOException, InterruptedException {
        for (int id : leaderLast()) {
            if (cluster.isRunning(id)) {
                restart(id);
            }
        }
    }

    /** Restarts a running node, and waits for it to catch up. */
    public void restart(int id) throws IOException, InterruptedException {
        cluster.terminate(id);
        cluster.start(id);
        cluster.awaitCaughtUp(id, Await.TIMEOUT);
    }

    /** Waits until as many more writes are acknowledged as the load issues in this time. */
    public void awaitWrites(double seconds) throws InterruptedException {
        long goal = writes.done() + (long) (seconds * writesPerSecond);
        cluster.await("acknowledged writes", () -> writes.done() >= goal);
    }

    /** The longest wait of a write that has ended since the last call, counted from when the write was due. */
    public Duration takeLongestWait() {
        writeLatencies.collect();
        Duration longest = Duration.ofNanos(writeLatencies.total().getMaxValue());
        writeLatencies.total().reset();
        return longest;
    }

    /**
     * Stops the load, and returns the violations in the history, the logs and the snapshots.
     *
     * @param mayFail whether the cluster was without a majority, so that operations were allowed to fail
     */
    public List<String> finish(boolean mayFail, Consumer<String> progress) throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        long failed = 0;
        for (Load load : loads) {
            if (running.remove(load) && !load.stop(Await.TIMEOUT)) {
                problems.add("some operations have no outcome after " + Await.TIMEOUT.toSeconds() + " s");
            }
            long failures = load.errors() + load.unknown() + load.notIssued();
            if (load.invalid() != null || (failures > 0 && !mayFail)) {
                problems.add(failures + " operations failed, the first with " + load.firstError());
            }
            failed += failures;
        }
        History history = operations.history();
        progress.accept(String.format(
                Locale.ROOT,
                "%,d writes and %,d reads were acknowledged, and %,d operations failed",
                history.count(Operation.Kind.WRITE, Operation.Outcome.OK),
                history.count(Operation.Kind.READ, Operation.Outcome.OK),
                failed));

        problems.addAll(ClusterCheck.problems(
                cluster, archive, history, Await.TIMEOUT, key -> !key.startsWith(KEY_PREFIX), log -> List.of()));
        return problems;
    }

    @Override
    public void close() {
        target.close();
        operator.close();
        archive.close();
        try {
            for (Load load : running) {
                load.stop(Duration.ofSeconds(1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
