package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Exchange;
import io.tenure.bench.fault.check.HistoryCheck;
import io.tenure.bench.fault.check.KeyRequest;
import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.client.TenureClient;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Sends requests for one key, and records their history. Thread-safe. */
final class Register {
    private static final List<KeyRequest.Guard> GUARDS = List.of(KeyRequest.Guard.values());

    private final String key;
    private final Violations violations;
    private final Queue<Exchange> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong values = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private volatile Version lastObserved = Version.ABSENT;

    Register(String key, Violations violations) {
        this.key = key;
        this.violations = violations;
    }

    /** Returns a value that has never been used. */
    String newValue(String prefix) {
        return prefix + values.incrementAndGet();
    }

    Exchange send(TenureClient client, KeyRequest request) {
        Exchange exchange = Exchange.of(client, key, request);
        history.add(exchange);
        if (exchange.observed() != null) {
            lastObserved = exchange.observed().asObserved();
        }
        if (exchange.outcome() == Exchange.Outcome.CHANGED) {
            changes.incrementAndGet();
        }
        return exchange;
    }

    /** Sends a random read, set or delete with a random guard. All threads expect the same version, so they race. */
    void sendRandom(TenureClient client) {
        Random random = ThreadLocalRandom.current();
        Version expected = lastObserved;
        KeyRequest.Guard guard = GUARDS.get(random.nextInt(GUARDS.size()));
        if (guard == KeyRequest.Guard.VALUE && expected.value() == null) {
            guard = KeyRequest.Guard.REVISION;
        }
        KeyRequest request = switch (random.nextInt(4)) {
            case 0 -> KeyRequest.READ;
            case 1 -> KeyRequest.delete(guard, expected);
            default -> KeyRequest.set(newValue("v"), guard, expected);
        };
        send(client, request);
    }

    long changes() {
        return changes.get();
    }

    void verify(Map<String, List<Version>> log) {
        HistoryCheck.run(key, history, log.getOrDefault(key, List.of()), violations);
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "%s: %d requests, %d changed it, %d failed their condition, %d refused, %d unknown",
                key,
                history.size(),
                changes(),
                count(Exchange.Outcome.CONDITION_FAILED),
                count(Exchange.Outcome.NOT_DONE),
                count(Exchange.Outcome.UNKNOWN));
    }

    private long count(Exchange.Outcome outcome) {
        return history.stream()
                .filter(exchange -> exchange.outcome() == outcome)
                .count();
    }
}
