package io.tenure.client.recipes;

import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The keys of a prefix in this process's memory, kept current by a watch on one daemon thread. It is always a state that the store has
 * had, never half a transaction, and never goes back; it lags while the cluster can't be reached or this process is paused. Keys and
 * values that are not UTF-8 are left out, and so are the queue keys of {@link FencedLock}.
 */
public final class CachedView implements AutoCloseable {
    /** Keys and values as they were at that position. */
    public record Snapshot(SortedMap<String, String> values, WatchPosition position) {}

    private final Watch watch;
    /** Null if there is no listener. */
    private final ListenerQueue listener;

    private final Worker worker;
    /** Of a listing that is not over. The worker's. */
    private final List<KeyEntry> pending = new ArrayList<>();

    private final SortedMap<String, String> values = new TreeMap<>();
    private WatchPosition position = WatchPosition.START;
    private long askedNanos;

    /** Waits until it has all keys of the prefix. */
    public CachedView(TenureClient client, String prefix) {
        this(client, prefix, Optional.empty());
    }

    /**
     * The same, with a listener that receives all later changes in order, on a thread of its own. The view shows those changes by then,
     * and may show newer ones. Whatever the listener throws is logged. It may block: the view pauses only while 16 MiB of changes are
     * waiting for it.
     */
    public CachedView(TenureClient client, String prefix, Consumer<List<KeyEntry>> listener) {
        this(client, prefix, Optional.of(Objects.requireNonNull(listener, "listener is null")));
    }

    private CachedView(TenureClient client, String prefix, Optional<Consumer<List<KeyEntry>>> consumer) {
        watch = client.listAndWatch(KeyRange.prefix(prefix));
        advance();
        listener = consumer.map(each -> new ListenerQueue(client, each)).orElse(null);
        worker = new Worker("tenure-cached-view", () -> !client.isClosed() && follow());
    }

    /** By the whole key, prefix included; empty if it is absent. */
    public synchronized Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** A copy. */
    public synchronized Snapshot snapshot() {
        return new Snapshot(Collections.unmodifiableSortedMap(new TreeMap<>(values)), position);
    }

    /** Since it asked for the last answer that it has: up to two seconds while all is well. */
    public synchronized Duration silence() {
        return Duration.ofNanos(System.nanoTime() - askedNanos);
    }

    private boolean follow() throws InterruptedException {
        List<KeyEntry> changes = advance();
        if (listener != null && !changes.isEmpty()) {
            listener.add(changes);
        }
        return true;
    }

    private List<KeyEntry> advance() {
        while (true) {
            long now = System.nanoTime();
            Changes next = watch.next();
            next.entries().stream()
                    .filter(entry -> !LockQueue.isQueueKey(entry))
                    .forEach(pending::add);
            if (next.isComplete()) {
                List<KeyEntry> changes = List.copyOf(pending);
                pending.clear();
                show(changes, next.position(), now);
                return changes;
            }
        }
    }

    private synchronized void show(List<KeyEntry> changes, WatchPosition reached, long asked) {
        for (KeyEntry change : changes) {
            if (!change.isKeyText()) {
                continue;
            }
            if (change.isDeleted() || !change.isValueText()) {
                values.remove(change.key());
            } else {
                values.put(change.key(), change.value());
            }
        }
        position = reached;
        askedNanos = asked;
    }

    /** Stops following; the view can still be read. A running listener is interrupted and awaited for up to five seconds. */
    @Override
    public void close() {
        worker.close();
        if (listener != null) {
            listener.close();
        }
    }
}
