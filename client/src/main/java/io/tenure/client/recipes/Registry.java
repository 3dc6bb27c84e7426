package io.tenure.client.recipes;

import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The living instances of a service, a key for each under one prefix. One that has died is listed for its time to live at most, and
 * the time without a leader. One that was paused for longer drops out, and registers again by itself.
 */
public final class Registry {
    private final KeepAlive keepAlive;
    private final String prefix;

    /** An instance is listed until this is closed. Has one daemon thread. */
    public final class Registration implements AutoCloseable {
        private final FencedLock name;
        private final Worker worker;
        private volatile HeldKey held;

        private Registration(FencedLock name, HeldKey first) {
            this.name = name;
            held = first;
            worker = new Worker("tenure-registration", this::registerWhenLost);
        }

        private boolean registerWhenLost() throws InterruptedException {
            held.awaitEnd();
            if (keepAlive.isClosed()) {
                return false;
            }
            name.acquire(Duration.ofMinutes(1)).ifPresent(again -> held = again);
            return true;
        }

        @Override
        public void close() {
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
        FencedLock lock = new FencedLock(keepAlive, prefix + name, details);
        return new Registration(
                lock,
                lock.acquire(keepAlive.timeToLive.multipliedBy(2))
                        .orElseThrow(() -> new IllegalStateException(
                                "another instance is registered as '" + prefix + name + "'")));
    }

    /** Their details by name. A {@link CachedView} of the prefix follows them without asking each time. */
    public SortedMap<String, String> instances() {
        SortedMap<String, String> instances = new TreeMap<>();
        keepAlive
                .client
                .scanAll(Scan.of(KeyRange.prefix(prefix)))
                .forEach(entry -> instances.put(entry.key().substring(prefix.length()), entry.value()));
        return instances;
    }
}
