package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Exchange;
import io.tenure.bench.fault.check.KeyRequest;
import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.bench.harness.process.Await;
import io.tenure.client.TenureClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A lock that is acquired with set-if-absent and released with delete-if-value. This class detects two simultaneous
 * holders. The history check of the key detects an acquisition that was reported as failed but took effect.
 * Thread-safe.
 */
final class LockLoad {
    private static final Duration HOLDING = Duration.ofMillis(2);

    private final Register lock;
    private final Violations violations;
    private final AtomicReference<String> holder = new AtomicReference<>();

    LockLoad(Register lock, Violations violations) {
        this.lock = lock;
        this.violations = violations;
    }

    /**
     * Tries once to acquire the lock, holds it briefly, and releases it. Each thread must use a different
     * {@code owner}.
     */
    void tryOnce(TenureClient client, int owner) throws InterruptedException {
        String mine = "owner" + owner + "-";
        String token = lock.newValue(mine);
        Exchange taking = lock.send(client, KeyRequest.set(token, KeyRequest.Guard.ABSENT, Version.ABSENT));
        if (taking.outcome() == Exchange.Outcome.CHANGED) {
            String other = holder.getAndSet(token);
            if (other != null) {
                violations.add("the lock has two holders: " + other + " and " + token);
            }
            Await.pause(HOLDING);
            holder.set(null);
        } else {
            Await.pause(HOLDING);
        }
        // This also releases a lock that an earlier attempt with an unknown outcome has left behind.
        Version observed = taking.observed();
        if (observed != null && observed.value() != null && observed.value().startsWith(mine)) {
            lock.send(client, KeyRequest.delete(KeyRequest.Guard.VALUE, observed));
        }
    }
}
