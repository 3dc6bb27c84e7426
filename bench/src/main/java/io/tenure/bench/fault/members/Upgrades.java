package io.tenure.bench.fault.members;

import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.OldSdk;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.SnapshotText;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Upgrades a cluster of the previous version and rolls it back. The SDKs of both versions write, read and hold a lock,
 * and a {@code kv shell} of the old version stays connected.
 */
final class Upgrades {
    /** The rate of each of the two SDKs. */
    private static final double WRITES_PER_SECOND = 100;

    /** An upgraded cluster across regions chooses its timing and moves its leader within this time. */
    private static final double TUNING_SECONDS = 45;

    private static final Duration LOCK_TIME_TO_LIVE = Duration.ofSeconds(10);
    private static final String FIRST_KEY = "written-once";

    /** The jars of the previous version, and the node of this one. */
    record Jars(Path oldNode, Path oldKv, Path newNode) {}

    private final ProcessCluster cluster;
    private final LoadedCluster loaded;
    private final OldClient client;
    private final OldSdk sdk;
    private final KeepAlive keepAlive;
    private final Load oldWrites;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();

    /** Both are null until the locks are taken. */
    private OldSdk.Lock oldLock;

    private HeldKey newLock;

    private Upgrades(
            ProcessCluster cluster,
            LoadedCluster loaded,
            OldClient client,
            OldSdk sdk,
            KeepAlive keepAlive,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.loaded = loaded;
        this.client = client;
        this.sdk = sdk;
        this.keepAlive = keepAlive;
        this.progress = progress;
        oldWrites = loaded.addLoad(sdk);
    }

    /**
     * Runs one case, and returns the violations.
     *
     * @param isShort whether a cluster across regions ends right after its upgrade
     */
    static List<String> run(UpgradeCase wanted, boolean isShort, ClusterPlan plan, Jars jars, Consumer<String> progress)
            throws IOException, InterruptedException {
        ClusterPlan first = plan.withNodeJar(wanted == UpgradeCase.NEW_CLUSTER ? jars.newNode() : jars.oldNode());
        try (Regions regions = new Regions();
                ProcessCluster cluster =
                        wanted.spansRegions() ? new ProcessCluster(first, regions) : new ProcessCluster(first)) {
            String addresses = wanted.spansRegions() ? regions.openForClients(cluster) : cluster.addresses();
            try (LoadedCluster loaded = new LoadedCluster(cluster, addresses, WRITES_PER_SECOND, Credentials.NONE);
                    KeepAlive keepAlive = new KeepAlive(loaded.operator(), LOCK_TIME_TO_LIVE);
                    OldSdk sdk = new OldSdk(jars.oldKv(), addresses);
                    OldClient client =
                            new OldClient(jars.oldKv(), addresses, plan.folder().resolve("kv.out"))) {
                Upgrades upgrades = new Upgrades(cluster, loaded, client, sdk, keepAlive, progress);
                upgrades.prepare(wanted);
                if (wanted != UpgradeCase.NEW_CLUSTER) {
                    upgrades.upgrade(wanted, jars.newNode());
                }
                if (!isShort || !wanted.spansRegions()) {
                    upgrades.rollBack(wanted, jars.oldNode());
                }
                return upgrades.finish(wanted == UpgradeCase.ALL_STOPPED);
            }
        }
    }

    /** The holder of a lock would give it up during a long stop of all nodes. */
    private void prepare(UpgradeCase wanted) throws IOException, InterruptedException {
        loaded.operator().set(FIRST_KEY, "first");
        if (wanted != UpgradeCase.ALL_STOPPED) {
            takeLocks();
        }
        check("the start");
    }

    private void upgrade(UpgradeCase wanted, Path newNodeJar) throws IOException, InterruptedException {
        cluster.changeNodeJar(newNodeJar);
        if (wanted == UpgradeCase.ALL_STOPPED) {
            for (int id : loaded.leaderLast()) {
                cluster.stop(id);
            }
            cluster.startAndAwaitLeader();
            takeLocks();
        } else {
            restartInTurn(wanted.hasNewLeaderFirst());
        }
        check("the upgrade");
    }

    /** As the manual says, a cluster across regions gets the profile for that. */
    private void rollBack(UpgradeCase wanted, Path oldNodeJar) throws IOException, InterruptedException {
        if (wanted.spansRegions()) {
            loaded.awaitWrites(TUNING_SECONDS);
            check("the cluster has tuned itself");
            cluster.changeSettings(UpgradeCase.REGIONS_GEO.settings());
        }
        cluster.changeNodeJar(oldNodeJar);
        restartInTurn(false);
        check("the rollback");
    }

    private void restartInTurn(boolean firstOneLeads) throws IOException, InterruptedException {
        List<Integer> ids = loaded.leaderLast();
        for (int id : ids) {
            loaded.restart(id);
            if (firstOneLeads && id == ids.getFirst()) {
                Transfers.retry(() -> loaded.operator().transfer(id));
            }
            checkLocksAndData("the restart of node " + id);
            if (id == ids.getFirst()) {
                compareMembers(); // Both versions are running.
            }
        }
    }

    private void takeLocks() {
        oldLock = sdk.lock("old-lock", LOCK_TIME_TO_LIVE);
        newLock = new FencedLock(keepAlive, "new-lock", "owner").tryAcquire().orElseThrow();
    }

    private void check(String after) throws IOException, InterruptedException {
        long oldWritesBefore = oldWrites.done();
        awaitNewSnapshots();
        cluster.await("a write of the old SDK", () -> oldWrites.done() > oldWritesBefore);
        client.use(loaded);
        checkLocksAndData(after);
        compareMembers();
        ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT);
        progress.accept(String.format(
                Locale.ROOT,
                "after %s: node %d leads in term %d, and the slowest write took %,d ms",
                after,
                leader.id(),
                leader.term(),
                loaded.takeLongestWait().toMillis()));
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

    private void checkLocksAndData(String after) {
        if (oldLock != null) {
            require(oldLock.guardsWrite("guarded"), "after " + after + ", the lock of the old SDK is lost");
            require(
                    newLock.isHeld()
                            && loaded.operator()
                                    .set("guarded", "x", newLock.guard())
                                    .held(),
                    "after " + after + ", the lock of the new SDK is lost");
        }
        require(loaded.operator().get(FIRST_KEY).isPresent(), "after " + after + ", the first key is lost");
    }

    private void compareMembers() throws IOException, InterruptedException {
        CommandResult result = client.run("check");
        require(result.exitCode() == 0, "kv check has failed: " + result);
    }

    private List<String> finish(boolean mayFail) throws IOException, InterruptedException {
        oldLock.close();
        newLock.close();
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
