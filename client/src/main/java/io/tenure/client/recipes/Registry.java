package io.tenure.client.recipes;

import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The living instances of a service, a key for each under one prefix. One that has died is listed for its time to live at most, and
 * the time without a leader. One that was paused for longer drops out, and registers again by itself. An outage of the
 * cluster removes no running instance: its key does not expire meanwhile, and is renewed afterwards.
 */
public final class Registry {
    private final KeepAlive keepAlive;
    private final String prefix;

    /** An instance is listed until this is closed. Has one daemon thread. */
    public final class Registration implements AutoCloseable {
        private final String key;
        private final String details;
        private final Worker worker;
        private volatile HeldKey held;
        private volatile boolean isClosed;

        private Registration(String key, String details, HeldKey first) {
            this.key = key;
            this.details = details;
            held = first;
            worker = new Worker("tenure-registration", this::registerWhenLost);
        }

        private boolean registerWhenLost() throws InterruptedException {
            held.awaitEnd();
            if (keepAlive.isClosed()) {
                return false;
            }
            claim(key, details, Duration.ofMinutes(1)).ifPresent(again -> held = again);
            if (isClosed) {
                held.close();
            }
            return true;
        }

        /** Removes the instance, as {@link HeldKey#close} releases a key. */
        @Override
        public void close() {
            isClosed = true;
            worker.close();
            held.close();
        }
    }

    /** The registry under that prefix, as in {@code "services/billing/"}. */
    public Registry(KeepAlive keepAlive, String prefix) {
        this.keepAlive = keepAlive;
        this.prefix = prefix;
    }

    /**
     * Lists an instance with what others need to know of it. Waits for an earlier life of the same name to expire.
     *
     * @throws IllegalStateException if the name is still taken after twice the time to live
     */
    public Registration register(String name, String details) {
        String key = prefix + name;
        HeldKey first = claim(key, details, keepAlive.timeToLive.multipliedBy(2))
                .orElseThrow(() -> new IllegalStateException("another instance is registered as '" + key + "'"));
        return new Registration(key, details, first);
    }

    private Optional<HeldKey> claim(String key, String details, Duration patience) {
        KeyWait wait = new KeyWait(keepAlive, patience);
        Supplier<Optional<HeldKey>> claim = () -> keepAlive.claim(key, details, HeldKey.Kind.PRESENCE);
        return wait.repeat(() ->
                claim.get().or(() -> wait.untilAbsent(key, () -> false) ? claim.get() : Optional.empty()));
    }

    /** Their details by name. A {@link CachedView} of the prefix follows them without asking each time. */
    public SortedMap<String, String> instances() {
        SortedMap<String, String> instances = new TreeMap<>();
        keepAlive
                .client
                .scanAll(Scan.of(KeyRange.prefix(prefix)))
                .filter(entry -> !LockQueue.isQueueKey(entry))
                .forEach(entry -> instances.put(entry.key().substring(prefix.length()), entry.value()));
        return instances;
    }
}
