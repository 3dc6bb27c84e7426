package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** Resumes those who wait for this node to apply an index, or fails them if the node lags. */
public final class AppliedWaits {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long NONE = Long.MAX_VALUE;

    private record Wait(long index, long number, long sinceNanos, Waiter waiter) {}

    private final LocalNode node;
    private final PriorityQueue<Wait> waits =
            new PriorityQueue<>(Comparator.comparingLong(Wait::index).thenComparingLong(Wait::number));

    private long count;
    private long askedIndex = NONE;
    private long followedIndex = NONE;
    private Runnable follower;

    public AppliedWaits(LocalNode node) {
        this.node = node;
    }

    int size() {
        return waits.size();
    }

    /** The waiter is called at once if the index is applied already. */
    public void await(long index, Waiter waiter) {
        long applied = node.store().appliedIndex();
        if (applied >= index) {
            waiter.onApplied(applied);
        } else {
            waits.add(new Wait(index, count++, node.nanoTime(), waiter));
            ask();
        }
    }

    /** Runs a task once the index is applied, however long that takes. It replaces the previous such task. */
    public void follow(long index, Runnable task) {
        followedIndex = index;
        follower = task;
        ask();
    }

    private void ask() {
        long index =
                Math.min(followedIndex, waits.isEmpty() ? NONE : waits.peek().index());
        if (index < askedIndex) {
            askedIndex = index;
            node.whenApplied(index, this::onApplied);
        }
    }

    private void onApplied() {
        askedIndex = NONE;
        long applied = node.store().appliedIndex();
        while (!waits.isEmpty() && waits.peek().index() <= applied) {
            waits.remove().waiter().onApplied(applied);
        }
        if (followedIndex <= applied) {
            followedIndex = NONE;
            follower.run();
        }
        ask();
    }

    public void onTick() {
        long now = node.nanoTime();
        List<Waiter> late = new ArrayList<>();
        waits.removeIf(wait -> now - wait.sinceNanos() >= WAIT_NANOS_MAX && late.add(wait.waiter()));
        late.forEach(waiter -> waiter.onFailure(EtcdException.timedOut()));
    }
}
