package io.tenure.bench.fault.transactions;

import io.tenure.bench.check.Version;
import io.tenure.bench.check.Violations;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ProcessCluster;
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
 * Follows what the other loads write, in three ways: a watcher at the leader, which has to move when that fails; a cached view; and a
 * watcher that is away from beginning to end. Each has a thread of its own; they are judged once those have ended.
 */
final class Following implements AutoCloseable {
    private record Change(String key, Version version) {}

    private final KeyRange range;
    private final ProcessCluster cluster;
    private final TenureClient client;
    private final Violations violations;
    private final CachedView view;
    private final Watch away;
    private final Map<String, String> knownAway = new HashMap<>();
    private final long startIndex;
    /** What the watcher was told; another list after each listing. */
    private final List<List<Change>> runs = new ArrayList<>(List.of(new ArrayList<>()));

    private WatchPosition position;
    private int node;
    private int moves;
    private int comparisons;
    private boolean awayWasResynced;

    Following(String prefix, ProcessCluster cluster, TenureClient client, Violations violations) {
        this.range = KeyRange.prefix(prefix);
        this.cluster = cluster;
        this.client = client;
        this.violations = violations;
        client.set(prefix + "gone", "soon");
        away = client.listAndWatch(range);
        away.next().entries().forEach(entry -> apply(entry, knownAway));
        client.delete(prefix + "gone");
        Page first = client.scan(Scan.of(range));
        startIndex = first.index();
        position = first.position();
        node = cluster.leader().map(ProcessCluster.Leader::id).orElse(0);
        view = new CachedView(client, prefix);
    }

    /** Takes the next changes; {@code byNode} has a client for each node that knows no other. */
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

    /** No node can scan the past; so the view is brought up to the index of a scan by the few changes in between. */
    void compareView() throws InterruptedException {
        CachedView.Snapshot seen = view.snapshot();
        Page page = client.scan(Scan.of(range));
        Map<String, String> values = new HashMap<>(seen.values());
        if (!catchUp(client.watch(range, seen.position()), page, values)) {
            compare("the cached view", values, page);
            comparisons++;
        }
        Await.pause(Duration.ofSeconds(1));
    }

    /** Once nothing is written any more. */
    void finish() throws InterruptedException {
        Page page = client.scan(Scan.of(range));
        awayWasResynced = catchUp(away, page, knownAway);
        compare("the watcher that was away", knownAway, page);
        Watch rest = client.watch(range, position);
        while (!position.hasReached(page.position())) {
            take(rest.next());
        }
        Await.await(
                Duration.ofMinutes(1),
                () -> view.snapshot().position().hasReached(page.position()) ? Boolean.TRUE : null,
                () -> "a current view");
        compare("the cached view in the end", view.snapshot().values(), page);
    }

    /** Whether it took a listing. */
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

    private void compare(String who, Map<String, String> values, Page page) {
        Map<String, String> scanned = new HashMap<>();
        page.entries().forEach(entry -> apply(entry, scanned));
        if (!values.equals(scanned)) {
            violations.add(who + " has " + values + " at index " + page.index() + ", a scan " + scanned);
        }
    }

    /** Between two listings the watcher was told what the log says, all of it and in its order. */
    void judge(Map<String, List<Version>> versions) {
        List<Change> logged = new ArrayList<>();
        versions.forEach((key, all) -> all.forEach(version -> logged.add(new Change(key, version))));
        Comparator<Change> byIndex = Comparator.comparingLong(change -> change.version.index());
        Comparator<Change> fully = byIndex.thenComparing(Change::key);
        for (int i = 0; i < runs.size(); i++) {
            List<Change> told = runs.get(i);
            if (told.isEmpty() && runs.size() > 1) {
                continue;
            }
            long from = i == 0 ? startIndex + 1 : told.get(0).version.index();
            long to = i == runs.size() - 1
                    ? Long.MAX_VALUE
                    : told.get(told.size() - 1).version.index();
            List<Change> expected = logged.stream()
                    .filter(change -> change.version.index() >= from && change.version.index() <= to)
                    .sorted(fully)
                    .toList();
            if (!told.equals(told.stream().sorted(byIndex).toList())
                    || !expected.equals(told.stream().sorted(fully).toList())) {
                violations.add("from index " + from + " the watcher was told " + told.size()
                        + " changes, which are not the " + expected.size() + " of the log in their order");
            }
        }
    }

    String summary() {
        return "watcher: " + runs.stream().mapToInt(List::size).sum() + " changes, " + moves
                + " moves to another node, " + (runs.size() - 1) + " listings; cached view: " + comparisons
                + " comparisons; the watcher that was away "
                + (awayWasResynced ? "was resynchronised" : "read the log");
    }

    @Override
    public void close() {
        view.close();
    }
}
