package io.tenure.bench.fault.transactions;

import io.tenure.bench.check.Exchange;
import io.tenure.bench.check.HistoryCheck;
import io.tenure.bench.check.Request;
import io.tenure.bench.check.Version;
import io.tenure.bench.check.Violations;
import io.tenure.client.TenureClient;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** One key, and all that was asked of it. Thread-safe. */
final class Register {
    private static final List<Request.Guard> GUARDS = List.of(Request.Guard.values());

    private final String key;
    private final Violations violations;
    private final Queue<Exchange> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong values = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private volatile Version lastTold = Version.ABSENT;

    Register(String key, Violations violations) {
        this.key = key;
        this.violations = violations;
    }

    /** One that was never set before. */
    String newValue(String prefix) {
        return prefix + values.incrementAndGet();
    }

    Exchange ask(TenureClient client, Request request) {
        Exchange exchange = Exchange.of(client, key, request);
        history.add(exchange);
        if (exchange.told() != null) {
            lastTold = exchange.told().asTold();
        }
        if (exchange.answer() == Exchange.Answer.CHANGED) {
            changes.incrementAndGet();
        }
        return exchange;
    }

    /** Reads, sets or deletes, under any guard. Threads expect the same version, so they race for it. */
    void askAnything(TenureClient client) {
        Random random = ThreadLocalRandom.current();
        Version expected = lastTold;
        Request.Guard guard = GUARDS.get(random.nextInt(GUARDS.size()));
        if (guard == Request.Guard.VALUE && expected.value() == null) {
            guard = Request.Guard.REVISION;
        }
        Request request = switch (random.nextInt(4)) {
            case 0 -> Request.READ;
            case 1 -> Request.delete(guard, expected);
            default -> Request.set(newValue("v"), guard, expected);
        };
        ask(client, request);
    }

    long changes() {
        return changes.get();
    }

    void judge(Map<String, List<Version>> log) {
        HistoryCheck.run(key, history, log.getOrDefault(key, List.of()), violations);
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "%s: %d requests, %d changed it, %d did not hold, %d refused, %d unknown",
                key,
                history.size(),
                changes(),
                count(Exchange.Answer.DID_NOT_HOLD),
                count(Exchange.Answer.NOT_DONE),
                count(Exchange.Answer.UNKNOWN));
    }

    private long count(Exchange.Answer answer) {
        return history.stream().filter(exchange -> exchange.answer() == answer).count();
    }
}
