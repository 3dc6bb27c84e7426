package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Increments one key, and checks the returned sums against the log. Thread-safe. */
final class CounterLoad {
    private final String key;
    private final Violations violations;
    /**
     * The returned sums. A value is null if a transaction's first response was lost, because a retry returns only the
     * revision.
     */
    private final Queue<Version> observed = new ConcurrentLinkedQueue<>();

    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private long total;

    CounterLoad(String key, Violations violations) {
        this.key = key;
        this.violations = violations;
    }

    /** Adds 1, in one transaction with these steps. */
    void add(TenureClient client, List<Step> otherSteps) {
        try {
            WriteResult result = client.execute(Transaction.of(Step.add(key, 1)).then(otherSteps));
            if (!result.changed() || (otherSteps.isEmpty() && result.steps().isEmpty())) {
                violations.add(key + ": an addition was answered " + result);
            } else {
                recordSum(new Version(
                        result.revision(),
                        result.steps().isEmpty()
                                ? null
                                : Long.toString(result.steps().get(0).number())));
            }
        } catch (NotDoneException e) {
            refused.incrementAndGet();
        } catch (OutcomeUnknownException e) {
            unknown.incrementAndGet();
        }
    }

    void recordSum(Version sum) {
        observed.add(sum);
        done.incrementAndGet();
    }

    long done() {
        return done.get();
    }

    long unknown() {
        return unknown.get();
    }

    /** Reads and checks the final value. Call this after all increments have ended. */
    void readTotal(TenureClient client) {
        total = Long.parseLong(client.get(key).orElse("0"));
        checkTotal("is read as", total);
    }

    void verify(Map<String, List<Version>> log) {
        Map<Long, String> unmatched = new HashMap<>();
        long count = 0;
        for (Version version : log.getOrDefault(key, List.of())) {
            count++;
            if (!Long.toString(count).equals(version.value())) {
                violations.add(key + ": addition " + count + " in the log made " + version);
                return;
            }
            unmatched.put(version.index(), version.value());
        }
        checkTotal("is logged as", count);
        for (Version sum : observed) {
            String logged = unmatched.remove(sum.index());
            if (logged == null || (sum.value() != null && !sum.value().equals(logged))) {
                violations.add(key + ": " + sum + " was returned twice, or is not in the log");
            }
        }
    }

    private void checkTotal(String how, long found) {
        if (found < done() || found > done() + unknown()) {
            violations.add(key + " " + how + " " + found + " after " + done() + " additions and " + unknown()
                    + " of unknown outcome");
        }
    }

    String summary() {
        return key + ": " + done + " additions, " + refused + " refused, " + unknown + " unknown; total " + total;
    }
}
