package io.tenure.bench.fault.transactions;

import io.tenure.bench.check.Exchange;
import io.tenure.bench.check.Request;
import io.tenure.bench.check.Version;
import io.tenure.bench.check.Violations;
import io.tenure.bench.process.Await;
import io.tenure.client.TenureClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Set-if-absent takes a lock, delete-if-value releases it. Two holders are seen here; a lock that is held though nobody was told
 * "yours" or "unknown" is seen in the history of its key. Thread-safe.
 */
final class Locking {
    private static final Duration HOLDING = Duration.ofMillis(2);

    private final Register lock;
    private final Violations violations;
    private final AtomicReference<String> holder = new AtomicReference<>();

    Locking(Register lock, Violations violations) {
        this.lock = lock;
        this.violations = violations;
    }

    /** Tries once to take it, holds it for a moment, and releases it. Each thread is an owner of its own. */
    void tryOnce(TenureClient client, int owner) throws InterruptedException {
        String mine = "owner" + owner + "-";
        String token = lock.newValue(mine);
        Exchange taking = lock.ask(client, Request.set(token, Request.Guard.ABSENT, Version.ABSENT));
        if (taking.answer() == Exchange.Answer.CHANGED) {
            String other = holder.getAndSet(token);
            if (other != null) {
                violations.add("the lock has two holders: " + other + " and " + token);
            }
            Await.pause(HOLDING);
            holder.set(null);
        } else {
            Await.pause(HOLDING);
        }
        // Also what an earlier try has left, whose taking or release had no known outcome.
        Version told = taking.told();
        if (told != null && told.value() != null && told.value().startsWith(mine)) {
            lock.ask(client, Request.delete(Request.Guard.VALUE, told));
        }
    }
}
