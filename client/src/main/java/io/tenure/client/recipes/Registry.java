package io.tenure.client.recipes;

import io.tenure.client.DeniedException;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.driver.ClientLog;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A registry of the live instances of a service, with one key for each instance under a prefix. It is thread-safe.
 *
 * <p>An instance that has died stays listed for up to its TTL, plus any time during which the cluster has no leader. A
 * change of the leader can add one more TTL, and a restart of the cluster a minute or two. An instance that is paused
 * for longer than the TTL drops out, and registers again automatically. A cluster outage removes no running instance,
 * because keys do not expire during it.
 */
public final class Registry {
    /** The longest {@code expiryGraceMillis}, for which a new leader keeps keys whose TTL has ended. */
    private static final Duration OVERDUE_MAX = Duration.ofSeconds(60);

    private final KeepAlive keepAlive;
    private final String prefix;

    /** The registration of one instance, which stays listed until you close it. It has one daemon thread. */
    public final class Registration implements AutoCloseable {
        private final String key;
        private final String details;
        private final Worker worker;
        private final Semaphore resets = new Semaphore(0);
        private final Runnable onReset = resets::release;
        private volatile DeniedException denial;
        private volatile HeldKey held;
        private volatile boolean isClosed;

        private Registration(String key, String details, HeldKey first) {
            this.key = key;
            this.details = details;
            held = first;
            keepAlive.background.addResetListener(onReset);
            worker = new Worker("tenure-registration", this::registerWhenLost);
        }

        private boolean registerWhenLost() throws InterruptedException {
            held.awaitEnd();
            if (keepAlive.isClosed()) {
                keepAlive.background.removeResetListener(onReset);
                return false;
            }
            // A denial is final, unless the cluster has started again empty, and so lacked the user for a while.
            if (denial != null && !resets.tryAcquire(1, TimeUnit.SECONDS)) {
                return true;
            }
            try {
                denial = null;
                claim(key, details, new KeyWait(keepAlive, Duration.ofMinutes(1)), () -> {})
                        .ifPresent(again -> held = again);
            } catch (DeniedException e) {
                if (e.isCertificateFailure()) {
                    throw e; // The worker retries it slowly.
                }
                new ClientLog(Registry.class).error("a registration has stopped: {}", e.getMessage());
                denial = e;
            }
            if (isClosed) {
                held.close();
            }
            return true;
        }

        /**
         * Returns the denial that has stopped this registration, if any. The instance then drops out when its key
         * expires. It tries again only after a node has returned with a new data directory, as in a cluster that was
         * recreated. A failed certificate check does not stop a registration.
         */
        public Optional<DeniedException> denial() {
            return Optional.ofNullable(denial);
        }

        /** Removes the instance from the registry. This method waits as {@link HeldKey#close} does. */
        @Override
        public void close() {
            isClosed = true;
            keepAlive.background.removeResetListener(onReset);
            worker.close();
            held.close();
        }
    }

    /** Creates a registry whose keys have the given prefix, such as {@code "services/billing/"}. */
    public Registry(KeepAlive keepAlive, String prefix) {
        this.keepAlive = keepAlive;
        this.prefix = prefix;
    }

    /**
     * Registers an instance. If the name is taken, for example by an earlier run of the same process, this method waits
     * for that key to expire.
     *
     * @param name the name of the instance, which is appended to the prefix
     * @param details what others need to know about the instance, such as its address
     * @throws IllegalStateException if the name is still taken after twice the TTL. If nobody renews the old key, but
     *     an outage or a new leader has delayed its expiry, the wait lasts up to 60 seconds more.
     */
    public Registration register(String name, String details) {
        String key = prefix + name;
        HeldKey first = claimFirst(key, details, OVERDUE_MAX)
                .orElseThrow(() -> new IllegalStateException("another instance is registered as '" + key + "'"));
        return new Registration(key, details, first);
    }

    /** Waits for twice the TTL, and for the extra time while the old key seems to be that of a dead instance. */
    Optional<HeldKey> claimFirst(String key, String details, Duration extra) {
        Duration usual = keepAlive.timeToLive.multipliedBy(2);
        OldKey old = new OldKey(keepAlive, key);
        return claim(
                key, details, new KeyWait(keepAlive, () -> old.mayExpire() ? usual.plus(extra) : usual), old::check);
    }

    private Optional<HeldKey> claim(String key, String details, KeyWait wait, Runnable whileTaken) {
        Supplier<Optional<HeldKey>> claim = () -> {
            Optional<HeldKey> claimed = keepAlive.claim(key, details, HeldKey.Kind.PRESENCE);
            claimed.ifPresent(keepAlive.renewals::renewEarly);
            return claimed;
        };
        BooleanSupplier endsEarly = () -> {
            whileTaken.run();
            return wait.isOver();
        };
        return wait.repeat(() -> claim.get()
                .or(() -> !endsEarly.getAsBoolean() && wait.untilAbsent(key, endsEarly)
                        ? claim.get()
                        : Optional.empty()));
    }

    /**
     * Returns the details of all registered instances, by name. To follow them without a request each time, use a
     * {@link CachedView} of the prefix.
     *
     * @throws IllegalStateException if a key or value under the prefix is not valid UTF-8
     */
    public SortedMap<String, String> instances() {
        SortedMap<String, String> instances = new TreeMap<>();
        keepAlive
                .client
                .scanLatest(Scan.of(KeyRange.prefix(prefix)))
                .filter(entry -> !LockQueue.isQueueKey(entry))
                .forEach(entry -> instances.put(entry.key().substring(prefix.length()), entry.value()));
        return instances;
    }
}
