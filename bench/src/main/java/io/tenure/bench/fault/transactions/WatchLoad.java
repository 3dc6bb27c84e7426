package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.Page;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.client.recipes.CachedView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Watches the keys of the other loads in three ways: with a watcher that follows the leader through failovers, with a
 * cached view, and with a watcher that is idle until the end. The results are checked after their threads have ended.
 */
final class WatchLoad implements AutoCloseable {
    private record Change(String key, Version version) {}

    private final KeyRange range;
    private final ProcessCluster cluster;
    private final TenureClient client;
    private final Violations violations;
    private final CachedView view;
    private final Watch idle;
    private final Map<String, String> idleValues = new HashMap<>();
    private final long startIndex;
    /** The changes that the watcher has received. Each resync starts a new list. */
    private final List<List<Change>> runs = new ArrayList<>(List.of(new ArrayList<>()));

    private WatchPosition position;
    private int node;
    private int moves;
    private int comparisons;
    private boolean idleWasResynced;

    WatchLoad(String prefix, ProcessCluster cluster, TenureClient client, Violations violations) {
        this.range = KeyRange.prefix(prefix);
        this.cluster = cluster;
        this.client = client;
        this.violations = violations;
        client.set(prefix + "gone", "soon");
        idle = client.listAndWatch(range);
        idle.next().entries().forEach(entry -> apply(entry, idleValues));
        client.delete(prefix + "gone");
        Page first = client.scan(Scan.of(range));
        startIndex = first.index();
        position = first.position();
        node = cluster.leader().map(ProcessCluster.Leader::id).orElse(0);
        view = new CachedView(client, prefix);
    }

    /** Receives the next changes. {@code byNode} returns a client that knows only the given node. */
    void watch(IntFunction<TenureClient> byNode) {
        try {
            take(byNode.apply(node)
                    .watch(range, WatchPosition.parse(position.toString()))
                    .next());
        } catch (NotDoneException e) {
            int leader = cluster.leader().map(ProcessCluster.Leader::id).orElse(node);
            moves += leader == node ? 0 : 1;
            node = leader;
        }
    }

    private void take(Changes changes) {
        position = changes.position();
        if (changes.isResync()) {
            runs.add(new ArrayList<>());
            return;
        }
        for (KeyEntry entry : changes.entries()) {
            runs.get(runs.size() - 1)
                    .add(new Change(
                            entry.key(), new Version(entry.revision(), entry.isDeleted() ? null : entry.value())));
        }
    }

    /**
     * Compares the cached view with a newer scan, after applying the changes between their indexes to a copy of the
     * view.
     */
    void compareView() throws InterruptedException {
        CachedView.Snapshot seen = view.snapshot();
        Page page = client.scan(Scan.of(range));
        Map<String, String> values = new HashMap<>(seen.values());
        if (!values.equals(withoutLockQueues(values))) {
            violations.add("the cached view shows the waiters of a lock: " + values);
        }
        if (!catchUp(client.watch(range, seen.position()), page, values)) {
            compare("the cached view", withoutLockQueues(values), withoutLockQueues(valuesOf(page)), page.index());
            comparisons++;
        }
        Await.pause(Duration.ofSeconds(1));
    }

    /** Lets all watchers catch up, and compares their state with a scan. Call this after all writes have ended. */
    void finish() throws InterruptedException {
        Page page = client.scan(Scan.of(range));
        idleWasResynced = catchUp(idle, page, idleValues);
        compare("the idle watcher", idleValues, valuesOf(page), page.index());
        Watch rest = client.watch(range, position);
        while (!position.hasReached(page.position())) {
            take(rest.next());
        }
        Await.until(() -> view.snapshot().position().hasReached(page.position()), () -> "a current view");
        compare(
                "the cached view in the end",
                view.snapshot().values(),
                withoutLockQueues(valuesOf(page)),
                page.index());
    }

    /** Applies the changes up to the page's index, and returns whether that needed a resync. */
    private static boolean catchUp(Watch watch, Page page, Map<String, String> values) {
        boolean wasResynced = false;
        while (!watch.position().hasReached(page.position())) {
            Changes changes = watch.next();
            wasResynced |= changes.isResync();
            changes.entries().stream()
                    .filter(entry -> changes.isResync() || entry.revision() <= page.index())
                    .forEach(entry -> apply(entry, values));
        }
        return wasResynced;
    }

    private static void apply(KeyEntry entry, Map<String, String> values) {
        values.compute(entry.key(), (key, old) -> entry.isDeleted() ? null : entry.value());
    }

    private static Map<String, String> valuesOf(Page page) {
        Map<String, String> values = new HashMap<>();
        page.entries().forEach(entry -> apply(entry, values));
        return values;
    }

    /** A cached view hides the keys of a lock's waiters. With TLS, those are in the watched range. */
    private static Map<String, String> withoutLockQueues(Map<String, String> values) {
        Map<String, String> visible = new HashMap<>(values);
        visible.keySet().removeIf(key -> key.contains(FencedLockLoad.QUEUE_PREFIX));
        return visible;
    }

    private void compare(String who, Map<String, String> values, Map<String, String> scanned, long index) {
        if (!values.equals(scanned)) {
            violations.add(who + " has " + values + " at index " + index + ", a scan " + scanned);
        }
    }

    /** Checks that, between resyncs, the watcher received exactly the changes of the log, in order. */
    void verify(Map<String, List<Version>> versions) {
        List<Change> logged = new ArrayList<>();
        versions.forEach((key, all) -> all.forEach(version -> logged.add(new Change(key, version))));
        Comparator<Change> byIndex = Comparator.comparingLong(change -> change.version.index());
        Comparator<Change> fully = byIndex.thenComparing(Change::key);
        for (int i = 0; i < runs.size(); i++) {
            List<Change> observed = runs.get(i);
            if (observed.isEmpty() && runs.size() > 1) {
                continue;
            }
            long from = i == 0 ? startIndex + 1 : observed.get(0).version.index();
            long to = i == runs.size() - 1
                    ? Long.MAX_VALUE
                    : observed.get(observed.size() - 1).version.index();
            List<Change> expected = logged.stream()
                    .filter(change -> change.version.index() >= from && change.version.index() <= to)
                    .sorted(fully)
                    .toList();
            if (!observed.equals(observed.stream().sorted(byIndex).toList())
                    || !expected.equals(observed.stream().sorted(fully).toList())) {
                violations.add("from index " + from + " the watcher received " + observed.size()
                        + " changes, which are not the " + expected.size() + " of the log in their order");
            }
        }
    }

    String summary() {
        return "watcher: " + runs.stream().mapToInt(List::size).sum() + " changes, " + moves
                + " moves to another node, " + (runs.size() - 1) + " resyncs; cached view: " + comparisons
                + " comparisons; the idle watcher "
                + (idleWasResynced ? "was resynchronised" : "read the log");
    }

    @Override
    public void close() {
        view.close();
    }
}
