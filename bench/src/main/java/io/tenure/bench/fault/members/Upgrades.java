package io.tenure.bench.fault.members;

import io.tenure.bench.load.Load;
import io.tenure.bench.load.OldSdk;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ClusterPlan.CommandResult;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.SnapshotText;
import io.tenure.bench.process.Transfers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Upgrades a cluster of the previous version and rolls it back, under a load from the SDKs of both versions. The old
 * SDK holds a lock, and a {@code kv shell} of the old version stays connected.
 */
public final class Upgrades {
    /**
     * Settings with frequent snapshots, so that each version has to read snapshots that the other wrote. The long
     * timeouts keep a busy machine from causing one election after another.
     */
    public static final List<String> SETTINGS = List.of(
            "profile: lan",
            "leaseMillis: 1500",
            "electionTimeoutMillis: {min: 1700, max: 2500}",
            "limits: {segmentBytes: 32 KiB}",
            "snapshots: {everyLogBytes: 32 KiB, keepLogBytes: 256 KiB}");

    static final List<Case> SHORT_CASES = List.of(new Case(1, Order.NEW_LEADER_FIRST), new Case(5, Order.LEADER_LAST));

    static final List<Case> CASES = List.of(
            new Case(1, Order.LEADER_LAST),
            new Case(1, Order.NEW_LEADER_FIRST),
            new Case(2, Order.LEADER_LAST),
            new Case(3, Order.LEADER_LAST),
            new Case(3, Order.NEW_LEADER_FIRST),
            new Case(5, Order.LEADER_LAST),
            new Case(6, Order.LEADER_LAST),
            new Case(1, Order.ALL_STOPPED),
            new Case(3, Order.ALL_STOPPED),
            new Case(5, Order.ALL_STOPPED),
            new Case(6, Order.ALL_STOPPED));

    /** The rate of each of the two SDKs. */
    static final double WRITES_PER_SECOND = 100;

    private static final Duration LOCK_TIME_TO_LIVE = Duration.ofSeconds(10);
    private static final String FIRST_KEY = "written-once";

    /** How the nodes get the new version. */
    enum Order {
        /** One at a time, as the manual says, so that the cluster is converted last. */
        LEADER_LAST,
        /** One at a time, but the first new node takes the leadership, and converts a cluster of old followers. */
        NEW_LEADER_FIRST,
        /** After a stop of all nodes, during which operations may fail. */
        ALL_STOPPED
    }

    /** One cluster, which the old version brings into this storage format. */
    record Case(int format, Order order) {
        String name() {
            return "format-" + format + "-"
                    + order.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final ProcessCluster cluster;
    private final LoadedCluster loaded;
    private final OldClient client;
    private final OldSdk sdk;
    private final Load oldWrites;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();

    /** Null until the lock is taken. */
    private OldSdk.Lock lock;

    private Upgrades(
            ProcessCluster cluster, LoadedCluster loaded, OldClient client, OldSdk sdk, Consumer<String> progress) {
        this.cluster = cluster;
        this.loaded = loaded;
        this.client = client;
        this.sdk = sdk;
        this.progress = progress;
        oldWrites = loaded.addLoad(sdk);
    }

    /** Runs one case, and returns the violations. */
    static List<String> run(Case wanted, ClusterPlan older, Path newNodeJar, Path oldKvJar, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(older)) {
            if (wanted.format() > 3) {
                List<String> settings = new ArrayList<>(older.settings());
                settings.add("dataFormat: " + wanted.format());
                cluster.changeSettings(settings);
            }
            try (OldSdk sdk = new OldSdk(oldKvJar, cluster.addresses());
                    LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND);
                    OldClient client = new OldClient(
                            oldKvJar, cluster.addresses(), older.folder().resolve("kv.out"))) {
                Upgrades upgrades = new Upgrades(cluster, loaded, client, sdk, progress);
                upgrades.prepare(wanted);
                cluster.changeSettings(older.settings());
                cluster.changeNodeJar(newNodeJar);
                upgrades.upgrade(wanted.order());
                cluster.changeNodeJar(older.nodeJar());
                upgrades.restartInTurn(Order.LEADER_LAST);
                upgrades.check("the rollback", ProcessCluster.NEWEST_FORMAT);
                return upgrades.finish(wanted.order() == Order.ALL_STOPPED);
            }
        }
    }

    /** A lock would take a cluster out of format 1, and its holder would give it up during a long stop of all nodes. */
    private void prepare(Case wanted) throws IOException, InterruptedException {
        loaded.operator().set(FIRST_KEY, "first");
        if (wanted.format() == 3) {
            runOldKv("members", "update", "0", "--region", "eu");
        }
        if (wanted.format() > 1 && wanted.order() != Order.ALL_STOPPED) {
            takeLock();
        }
        check("the start", wanted.format());
    }

    private void upgrade(Order order) throws IOException, InterruptedException {
        if (order == Order.ALL_STOPPED) {
            for (int id : loaded.leaderLast()) {
                cluster.stop(id);
            }
            cluster.startAll();
        } else {
            restartInTurn(order);
        }
        cluster.awaitFormat(ProcessCluster.NEWEST_FORMAT);
        takeLock();
        check("the upgrade", ProcessCluster.NEWEST_FORMAT);
    }

    private void restartInTurn(Order order) throws IOException, InterruptedException {
        List<Integer> ids = loaded.leaderLast();
        for (int id : ids) {
            loaded.restart(id);
            if (order == Order.NEW_LEADER_FIRST && id == ids.get(0)) {
                Transfers.retry(() -> loaded.operator().transfer(id));
                cluster.awaitFormat(ProcessCluster.NEWEST_FORMAT);
                takeLock();
            }
            checkLockAndData("the restart of node " + id);
            if (id == ids.get(0)) {
                runOldKv("check"); // Both versions are running.
            }
        }
    }

    private void takeLock() {
        if (lock == null) {
            lock = sdk.lock("lock", LOCK_TIME_TO_LIVE);
        }
    }

    private void check(String after, int format) throws IOException, InterruptedException {
        long oldWritesBefore = oldWrites.done();
        cluster.awaitFormat(format);
        awaitNewSnapshots();
        cluster.await("a write of the old SDK", () -> oldWrites.done() > oldWritesBefore);
        client.use(loaded);
        checkLockAndData(after);
        runOldKv("check");
        progress.accept("after " + after + ": format " + format
                + (lock == null ? ", no lock" : ", fencing token " + lock.token()));
    }

    /** The next version then starts from them. The last ones are compared with the whole log, key by key. */
    private void awaitNewSnapshots() throws InterruptedException {
        long index = Await.await(
                        Await.TIMEOUT,
                        () -> cluster.leader()
                                .flatMap(leader -> cluster.report(leader.id()))
                                .orElse(null),
                        cluster::describe)
                .getLastIndex();
        cluster.await(
                "snapshots after entry " + index,
                () -> cluster.ids().stream().allMatch(id -> snapshotIndex(id) > index));
    }

    private long snapshotIndex(int id) {
        try {
            return cluster.snapshot(id).map(SnapshotText::lastIndex).orElse(0L);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkLockAndData(String after) throws IOException, InterruptedException {
        require(lock == null || lock.guardsWrite("guarded"), "after " + after + ", the lock is lost");
        require(loaded.operator().get(FIRST_KEY).isPresent(), "after " + after + ", the first key is lost");
    }

    private void runOldKv(String... arguments) throws IOException, InterruptedException {
        CommandResult result = client.run(arguments);
        require(result.exitCode() == 0, "kv " + String.join(" ", arguments) + " has failed: " + result);
    }

    private List<String> finish(boolean mayFail) throws IOException, InterruptedException {
        lock.close();
        require(client.finish(), "a command of the old client has failed; see kv.out");
        problems.addAll(loaded.finish(mayFail, progress));
        return problems;
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            problems.add(problem);
        }
    }
}
