package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.bench.harness.process.Await;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.security.Credentials;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients contend for a {@link FencedLock} and write under it. Some let the lock expire and then try to write.
 * Thread-safe.
 */
final class FencedLockLoad {
    /** Where the waiters of a lock keep their keys. With TLS, the lock's key and a slash come first. */
    static final String QUEUE_PREFIX = "__tenure/lock-queue/";

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);

    private final String lockKey;
    private final String guardedKey;
    private final Violations violations;
    private final Set<Long> tokens = ConcurrentHashMap.newKeySet();
    private final Set<HeldKey> holders = ConcurrentHashMap.newKeySet();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();

    FencedLockLoad(String prefix, Violations violations) {
        lockKey = prefix + "fenced";
        guardedKey = prefix + "guarded";
        this.violations = violations;
    }

    /** Acquires the lock if it becomes free in time, and writes under it. */
    void own(ClientOptions options, Credentials credentials, TenureClient other) throws InterruptedException {
        TenureClient own = TenureClient.connect(options, credentials);
        try (KeepAlive keepAlive = new KeepAlive(own, TIME_TO_LIVE)) {
            HeldKey held = new FencedLock(keepAlive, lockKey, "owner")
                    .acquire(TIME_TO_LIVE)
                    .orElse(null);
            if (held == null) {
                return;
            }
            if (!tokens.add(held.token())) {
                violations.add("two owners have the token " + held.token());
            }
            requireSoleHolder(held);
            write(own, held);
            if (tokens.size() % 3 == 1) {
                own.close();
                writeAfterExpiry(other, held);
            } else {
                // Most owners need several renewals.
                Await.pause(TIME_TO_LIVE.multipliedBy(1 + held.token() % 4).dividedBy(2));
                write(own, held);
            }
        } catch (OutcomeUnknownException e) {
            unknown.incrementAndGet();
        } finally {
            own.close();
        }
    }

    /** Every earlier owner must know by now that it has lost the lock. */
    private void requireSoleHolder(HeldKey held) {
        holders.add(held);
        for (HeldKey earlier : List.copyOf(holders)) {
            if (earlier.token() < held.token() && holders.remove(earlier) && earlier.isHeld()) {
                violations.add("the owners of tokens " + earlier.token() + " and " + held.token()
                        + " both believe that they hold the lock");
            }
        }
    }

    private void writeAfterExpiry(TenureClient client, HeldKey held) throws InterruptedException {
        Await.until(
                () -> client.getAll(List.of(lockKey)).get(0).revision() != held.token(),
                () -> "the expiry of " + lockKey);
        if (held.isHeld()) {
            violations.add("token " + held.token() + " has expired while its owner still considered it valid");
        }
        if (write(client, held)) {
            violations.add("the late owner of token " + held.token() + " has written");
        }
        refused.incrementAndGet();
    }

    private boolean write(TenureClient client, HeldKey held) {
        return client.set(guardedKey, Long.toString(held.token()), held.guard()).held();
    }

    /** Returns whether the keys of the lock and its waiters are gone, so that no expiry will change the log later. */
    boolean isFree(TenureClient client) {
        return client.count(KeyRange.prefix(lockKey)) == 0 && client.count(KeyRange.prefix(QUEUE_PREFIX)) == 0;
    }

    /** Checks that the token of each guarded write is the revision that the lock had at that point in the log. */
    void verify(Map<String, List<Version>> versions) {
        TreeSet<Long> changes = new TreeSet<>();
        versions.getOrDefault(lockKey, List.of()).forEach(version -> changes.add(version.index()));
        for (Version write : versions.getOrDefault(guardedKey, List.of())) {
            if (!Long.valueOf(write.value()).equals(changes.floor(write.index()))) {
                violations.add("entry " + write.index() + " was written with the old token " + write.value());
            }
        }
    }

    String summary() {
        return lockKey + ": " + tokens.size() + " owners, " + refused + " late ones refused, " + unknown + " unknown";
    }
}
