package io.tenure.api.etcd.watch;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.kv.store.OldChanges;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gets the changes for watches below the ring from the node's files. Clients resume from their last event, which can be
 * hours old. One read serves all watches that wait, and later arrivals join the next.
 */
final class WatchHistory {
    /** How long a page waits for clients that read slowly. Their watches then join a later read. */
    private static final int PAGE_MILLIS_MAX = 3_000;

    private final LocalNode node;
    private final Set<OpenWatch> waiting = new LinkedHashSet<>();

    /** The watches that the last page has not reached. They go next, so that a long replay does not hold them up. */
    private final Set<OpenWatch> passedOver = new LinkedHashSet<>();

    /** The watches of the current read that have not passed its page. */
    private final Set<OpenWatch> served = new LinkedHashSet<>();

    /** Ends the current read; null if there is none. */
    private Runnable endRead;

    private long readCount;
    private OldChanges.Page page;
    private boolean isStepDue;

    WatchHistory(LocalNode node) {
        this.node = node;
    }

    /**
     * Whether the log can show what has happened to a watch's keys. A restore may have taken a key back to an older
     * value without an entry, and the entries before an upgrade have no versions.
     */
    boolean canFollow(OpenWatch watch) {
        long upgradeIndex = node.store().format().sinceIndex();
        return watch.sentUpTo >= node.store().restoredAt() && (watch.sentUpTo >= upgradeIndex || upgradeIndex == 1);
    }

    /** Returns the page that has the watch's next changes, or null. */
    OldChanges.Page pageOf(OpenWatch watch) {
        if (page != null
                && (watch.sentUpTo >= page.lastRevision()
                        || watch.sentUpTo < page.changes().base())) {
            forget(watch);
        }
        return served.contains(watch) ? page : null;
    }

    /** Has the files searched for a watch's next changes. Its stream hears the result. */
    void await(OpenWatch watch) {
        forget(watch);
        if (canFollow(watch)) {
            watch.state = OpenWatch.State.WAITING;
            waiting.add(watch);
            stepSoon();
        } else {
            watch.stream.onCompacted(watch);
        }
    }

    void forget(OpenWatch watch) {
        waiting.remove(watch);
        passedOver.remove(watch);
        if (served.remove(watch) && served.isEmpty()) {
            stepSoon();
        }
    }

    private void stepSoon() {
        if (!isStepDue) {
            isStepDue = true;
            node.afterPass(this::step);
        }
    }

    private void step() {
        isStepDue = false;
        if (!served.isEmpty()) {
            return;
        }
        if (endRead != null) {
            endRead.run();
            endRead = null;
            page = null;
            readCount++;
        }
        Set<OpenWatch> next = passedOver.isEmpty() ? waiting : passedOver;
        if (!next.isEmpty()) {
            served.addAll(next);
            next.clear();
            long number = readCount;
            List<OldChanges.Wanted> wanted = served.stream()
                    .map(watch -> new OldChanges.Wanted(watch.keys, watch.sentUpTo, watch.wantsPrevious))
                    .toList();
            endRead = node.readOldChanges(wanted, result -> onPage(number, result));
        }
    }

    private void onPage(long number, OldChanges.Page result) {
        if (number != readCount) {
            return;
        }
        page = result;
        for (OpenWatch watch : List.copyOf(served)) {
            if (watch.state != OpenWatch.State.WAITING) {
                continue;
            }
            if (result.isStalled()) {
                watch.stream.fail(EtcdException.timedOut());
            } else if (watch.sentUpTo < result.gapEnd()) {
                watch.stream.onCompacted(watch);
            } else if (watch.sentUpTo > result.lastRevision()) {
                forget(watch);
                passedOver.add(watch);
            } else {
                watch.stream.onLagging(watch);
            }
        }
        node.schedule(PAGE_MILLIS_MAX, () -> {
            if (number == readCount) {
                served.clear();
                step();
            }
        });
    }
}
