package io.tenure.client.recipes;

import io.tenure.client.Changes;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.client.driver.ClientLog;
import io.tenure.protocol.SleepClock;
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
 * A local copy of the keys with a prefix, which a watch on one daemon thread keeps current. It is thread-safe.
 *
 * <p>The view always shows a state that the store has had. It never shows part of a transaction, and never goes back in
 * time. It lags while the cluster is unreachable or this process is paused. It omits keys and values that are not
 * UTF-8, and the queue keys of {@link FencedLock}.
 */
public final class CachedView implements AutoCloseable {
    /**
     * The contents of a view at one position.
     *
     * @param values the values, by their whole key
     * @param position the position of that state in the log
     */
    public record Snapshot(SortedMap<String, String> values, WatchPosition position) {}

    private static final ClientLog log = new ClientLog(CachedView.class);

    private final SleepClock clock = new SleepClock();
    private final Watch watch;
    /** Null if there is no listener. */
    private final ListenerQueue listener;

    private final Worker worker;
    /** The entries of an incomplete listing. Only the worker thread uses them. */
    private final List<KeyEntry> pending = new ArrayList<>();

    private final SortedMap<String, String> values = new TreeMap<>();
    private WatchPosition position = WatchPosition.START;
    private long askedNanos;

    /** Creates a view, and waits until it has loaded all keys with the prefix. */
    public CachedView(TenureClient client, String prefix) {
        this(client, prefix, Optional.empty());
    }

    /**
     * Creates a view with a listener, and waits until it has loaded all keys with the prefix.
     *
     * <p>The listener receives all later changes in order, on its own thread. By then, the view shows those changes and
     * possibly newer ones. Anything that the listener throws is logged. The listener may block: the view pauses only
     * while 16 MiB of changes are waiting for it.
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

    /** Returns the cached value of a key, or empty if the key is absent. Pass the whole key, including the prefix. */
    public synchronized Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns an unmodifiable copy of the view's current contents. */
    public synchronized Snapshot snapshot() {
        return new Snapshot(Collections.unmodifiableSortedMap(new TreeMap<>(values)), position);
    }

    /**
     * Returns the time since the view sent its last request that got a response. It is at most two seconds when the
     * cluster is healthy. It includes a sleep of the machine, and so also a forward step of the wall clock.
     */
    public synchronized Duration silence() {
        return Duration.ofNanos(clock.nowNanos() - askedNanos);
    }

    /**
     * Returns the denial that has stopped the view for good, if any. The view then keeps its last contents; create a
     * new one. A failed certificate check does not stop the view, and shows in {@link #silence}.
     */
    public Optional<DeniedException> denial() {
        return worker.denial();
    }

    /**
     * Returns the error that has stopped the view for good because the cluster has lost its data, if any. The view then
     * keeps its last contents; create a new one after the cluster is restored.
     */
    public Optional<InvalidRequestException> failure() {
        return watch.failure();
    }

    private boolean follow() throws InterruptedException {
        List<KeyEntry> changes;
        try {
            changes = advance();
        } catch (InvalidRequestException e) {
            if (failure().isEmpty()) {
                throw e;
            }
            log.error("a cached view has stopped, and keeps its last contents: {}", e.getMessage());
            return false;
        }
        if (listener != null && !changes.isEmpty()) {
            listener.add(changes);
        }
        return true;
    }

    private List<KeyEntry> advance() {
        while (true) {
            long now = clock.nowNanos();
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

    /**
     * Stops updating the view, which can still be read. A running listener is interrupted, and this method waits up to
     * five seconds for it.
     */
    @Override
    public void close() {
        worker.close();
        if (listener != null) {
            listener.close();
        }
    }
}
