package io.tenure.bench.fault.members;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.Transfers;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.members.MemberChange;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.protocol.TenureVersion;
import io.tenure.server.NativeLeases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Upgrades a cluster of an older release under load, and changes its members. */
public final class Upgrades {
    /** Settings with frequent snapshots, so that each release has to read snapshots that the other wrote. */
    public static final List<String> SETTINGS = List.of(
            "profile: lan",
            "limits: {segmentBytes: 128 KiB}",
            "snapshots: {everyLogBytes: 256 KiB, keepLogBytes: 256 KiB}");

    private static final long VERSION_0_3_0 = 3_000;
    private static final long VERSION_0_9_0 = 9_000;
    private static final long VERSION_0_10_0 = 10_000;
    private static final int FORMAT_OF_KEPT_KEYS = 5;
    private static final int NEWEST_FORMAT = 6;
    private static final double WRITES_PER_SECOND = 1_000;
    private static final Duration LOCK_TIME_TO_LIVE = Duration.ofSeconds(10);

    private final ClusterPlan older;
    private final ClusterPlan newer;
    private final ProcessCluster cluster;
    private final LoadedCluster loaded;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();

    private Upgrades(
            ClusterPlan older,
            ClusterPlan newer,
            ProcessCluster cluster,
            LoadedCluster loaded,
            Consumer<String> progress) {
        this.older = older;
        this.newer = newer;
        this.cluster = cluster;
        this.loaded = loaded;
        this.progress = progress;
    }

    /**
     * Kills a member, upgrades the others, and replaces the dead one. Returns the violations.
     *
     * @param newer the jar and the settings after the upgrade
     */
    public static List<String> replaceDeadMember(ClusterPlan older, ClusterPlan newer, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(older);
                LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND)) {
            loaded.awaitWrites(0.5);
            int dead = loaded.leader();
            cluster.kill(dead);
            new Upgrades(older, newer, cluster, loaded, progress).restartAs(newer);
            loaded.replace(dead);
            loaded.awaitWrites(0.5);
            progress.accept(
                    "node " + dead + " died before the upgrade, and was replaced: the voters are " + cluster.ids());
            // Two of three members were down during each restart, so operations were allowed to fail.
            return loaded.finish(true, progress);
        }
    }

    /**
     * Upgrades a cluster once and rolls it back, while an old client stays connected and a new one holds a lock. The
     * cluster starts in format 3, and gets the older release's last format before the rollback. A second upgrade then
     * leads to the newest format, which the older release must refuse unless it is that same one. Returns the
     * violations.
     */
    public static List<String> upgradeAndRollBack(
            ClusterPlan older, ClusterPlan newer, Path oldKvJar, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(older);
                LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND);
                OldClient client = new OldClient(
                        oldKvJar, cluster.addresses(), older.folder().resolve("kv.out"))) {
            Upgrades upgrades = new Upgrades(older, newer, cluster, loaded, progress);
            loaded.operator().changeMembers(MemberChange.update(0).withRegion("eu"));
            try (KeepAlive keepAlive = new KeepAlive(loaded.operator(), LOCK_TIME_TO_LIVE)) {
                upgrades.upgradeAndRollBack(
                        client, keepAlive.claim("lock", "owner").orElseThrow());
            }
            return upgrades.finish(client);
        }
    }

    /**
     * Upgrades, rolls back, upgrades again, and grows to five members, while an old client stays connected. Returns the
     * violations.
     *
     * @param holdsLock whether a lock is held throughout, which puts the old cluster into format 2
     */
    public static List<String> upgradeAndGrow(
            ClusterPlan older, ClusterPlan newer, Path oldKvJar, boolean holdsLock, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(older);
                LoadedCluster loaded = new LoadedCluster(cluster, WRITES_PER_SECOND);
                OldClient client = new OldClient(
                        oldKvJar, cluster.addresses(), older.folder().resolve("kv.out"))) {
            Upgrades upgrades = new Upgrades(older, newer, cluster, loaded, progress);
            try (KeepAlive keepAlive = new KeepAlive(loaded.operator(), LOCK_TIME_TO_LIVE)) {
                Optional<HeldKey> lock = holdsLock
                        ? Optional.of(new FencedLock(keepAlive, "lock", "owner")
                                .tryAcquire()
                                .orElseThrow())
                        : Optional.empty();
                upgrades.upgradeAndGrow(client, lock);
            }
            return upgrades.finish(client);
        }
    }

    private void upgradeAndRollBack(OldClient client, HeldKey held) throws IOException, InterruptedException {
        Optional<HeldKey> lock = Optional.of(held);
        int sharedFormat = lastFormatOfLeader();
        long firstExpiryMillis = lockEntry().expiryMillis();
        cluster.await("a renewal at the old nodes", () -> lockEntry().expiryMillis() > firstExpiryMillis);
        check("the start", 3, client, lock);
        restartAs(newer);
        check("the upgrade", 3, client, lock);
        if (sharedFormat > 3) {
            upgradeFormat(sharedFormat, client, lock);
        }
        restartAs(older);
        check("the rollback", sharedFormat, client, lock);
        restartAs(newer);
        check("the second upgrade", sharedFormat, client, lock);
        if (sharedFormat < NEWEST_FORMAT) {
            upgradeFormat(NEWEST_FORMAT, client, lock);
            showLeaseToOldVersion(client);
            startOldVersion(NEWEST_FORMAT);
        }
    }

    /** The old client must see an attached key with its TTL, and no lease. The old node must refuse their backup. */
    private void showLeaseToOldVersion(OldClient client) throws IOException, InterruptedException {
        NativeLeases leases = new NativeLeases(loaded.operator());
        leases.grant(1, Await.TIMEOUT.toSeconds());
        leases.put("~attached", "up", 1);
        String exported = client.run("export", "--start", "~");
        require(
                exported.matches(
                        "\\{\"key\":\"~attached\",\"value\":\"up\",\"ttlMillis\":[1-9]\\d*}\n(exported .*\n)?"),
                "the old client exports something else than the attached key with its TTL: " + exported);

        String backup = older.folder().resolve("newest.backup").toString();
        String saved = client.run("backup", backup);
        require(saved.startsWith("saved "), "the old client cannot take a backup: " + saved);
        String refusal = OldClient.runJar(older.nodeJar(), "verify", backup).strip();
        require(
                refusal.contains("tenure-snapshot " + NEWEST_FORMAT),
                "the old version does not refuse the backup: " + refusal);
        progress.accept("the old version refuses the backup: "
                + String.join(" | ", refusal.lines().toList()));
    }

    /** The last format that the leader's release reads. Ask before the upgrade: a build may not have its number yet. */
    private int lastFormatOfLeader() throws InterruptedException {
        long version = numberOfLeader(TenureVersion.NUMBER_NAME).orElse(0L);
        if (version >= VERSION_0_9_0) {
            return version >= VERSION_0_10_0 ? 6 : 5;
        }
        return version >= VERSION_0_3_0 ? 4 : 3;
    }

    /** An old client must still see the lock's TTL once its renewals write no entries. */
    private void upgradeFormat(int format, OldClient client, Optional<HeldKey> lock)
            throws IOException, InterruptedException {
        loaded.operator().upgradeFormat(format);
        if (format >= FORMAT_OF_KEPT_KEYS) {
            cluster.await("the lock to be kept", () -> lockEntry().isKept());
        }
        check("the upgrade to format " + format, format, client, lock);
        String exported = client.run("export", "lock");
        require(exported.matches("(?s).*\"ttlMillis\":[1-9].*"), "the old client exports no TTL: " + exported);
    }

    private KeyEntry lockEntry() {
        return loaded.operator()
                .scanAll(Scan.of(KeyRange.prefix("lock")))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the lock has expired"));
    }

    private List<String> finish(OldClient client) throws IOException, InterruptedException {
        require(client.finish(), "a command of the old client has failed; see kv.out");
        problems.addAll(loaded.finish(false, progress));
        return problems;
    }

    private void upgradeAndGrow(OldClient client, Optional<HeldKey> lock) throws IOException, InterruptedException {
        int format = lock.isPresent() ? 2 : 1;
        // Version 0.2.0 introduced both storage format 3 and version reporting, so a reported version implies format 3
        // support.
        boolean olderReadsFormat3 = numberOfLeader(TenureVersion.NUMBER_NAME).isPresent();
        check("the start", format, client, lock);
        restartAs(newer);
        check("the upgrade", format, client, lock);
        restartAs(older);
        check("the rollback", format, client, lock);
        restartAs(newer);
        check("the second upgrade", format, client, lock);
        loaded.grow(2);
        check("growing to five", 3, client, lock);
        Transfers.retry(() -> loaded.operator().transfer(cluster.nextId() - 1));
        check("a transfer to a new member", 3, client, lock);
        if (olderReadsFormat3) {
            restartAs(older);
            check("the rollback in format 3", 3, client, lock);
        }
        restartAs(newer);
        check("a rolling restart", 3, client, lock);
        if (!olderReadsFormat3) {
            startOldVersion(3);
        }
    }

    private Optional<Long> numberOfLeader(String name) throws InterruptedException {
        return cluster.report(loaded.leader()).orElseThrow().getNumbersList().stream()
                .filter(number -> number.getName().equals(name))
                .map(number -> number.getValue())
                .findAny();
    }

    private void restartAs(ClusterPlan version) throws IOException, InterruptedException {
        cluster.changeNodeJar(version.nodeJar());
        cluster.changeSettings(version.settings());
        loaded.restartInTurn();
    }

    private void check(String after, int format, OldClient client, Optional<HeldKey> lock)
            throws IOException, InterruptedException {
        loaded.awaitWrites(1);
        client.use(loaded);
        long actual = numberOfLeader("format").orElseThrow();
        require(actual == format, "after " + after + " the format is " + actual + " instead of " + format);
        lock.ifPresent(held -> require(
                held.isHeld()
                        && loaded.operator().set("guarded", "x", held.guard()).held(),
                "after " + after + " the lock has lost its guard"));
        progress.accept("after " + after + ": format " + actual + ", members " + cluster.ids()
                + lock.map(held -> ", fencing token " + held.token()).orElse(""));
    }

    /** The old version must refuse a data directory in this format, and leave it as it is. */
    private void startOldVersion(int format) throws IOException, InterruptedException {
        int founder = 0;
        cluster.terminate(founder);
        Map<Path, String> before = files(founder);
        cluster.changeNodeJar(older.nodeJar());
        cluster.start(founder);
        cluster.await("the old version to refuse format " + format, () -> !cluster.isRunning(founder));
        require(cluster.terminate(founder) != 0, "the old version has ended without an error");
        require(files(founder).equals(before), "the old version has changed a data directory in format " + format);
        List<String> output = cluster.process(founder).lastWords().lines().toList();
        progress.accept("the old version refuses format " + format + ": " + output.get(output.size() - 1));
        cluster.changeNodeJar(newer.nodeJar());
        cluster.start(founder);
        cluster.awaitCaughtUp(founder, Await.TIMEOUT);
    }

    /** A fingerprint of each file of a node, except the lock file, into which each start writes its process ID. */
    private Map<Path, String> files(int id) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(cluster.dataFolder(id))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.size(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        files.remove(cluster.dataFolder(id).resolve("lock"));
        return files;
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            problems.add(problem);
        }
    }
}
