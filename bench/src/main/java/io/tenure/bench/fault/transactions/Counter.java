package io.tenure.bench.fault.transactions;

import io.tenure.bench.check.Version;
import io.tenure.bench.check.Violations;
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

/** A key to which every write adds 1, and the sums that were told. Thread-safe. */
final class Counter {
    private final String key;
    private final Violations violations;
    /** Without a value where the answer of a transaction got lost: the cluster keeps only its revision. */
    private final Queue<Version> told = new ConcurrentLinkedQueue<>();

    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private long total;

    Counter(String key, Violations violations) {
        this.key = key;
        this.violations = violations;
    }

    /** Adds 1, in one transaction with these steps. */
    void add(TenureClient client, List<Step> beside) {
        try {
            WriteResult result = client.execute(Transaction.of(Step.add(key, 1)).then(beside));
            if (!result.changed() || (beside.isEmpty() && result.steps().isEmpty())) {
                violations.add(key + ": an addition was answered " + result);
            } else {
                note(new Version(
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

    void note(Version sum) {
        told.add(sum);
        done.incrementAndGet();
    }

    long done() {
        return done.get();
    }

    long unknown() {
        return unknown.get();
    }

    /** Reads what it has come to, once nobody adds any more. */
    void readTotal(TenureClient client) {
        total = Long.parseLong(client.get(key).orElse("0"));
        checkTotal("is read as", total);
    }

    void judge(Map<String, List<Version>> log) {
        Map<Long, String> untold = new HashMap<>();
        long count = 0;
        for (Version version : log.getOrDefault(key, List.of())) {
            count++;
            if (!Long.toString(count).equals(version.value())) {
                violations.add(key + ": addition " + count + " in the log made " + version);
                return;
            }
            untold.put(version.index(), version.value());
        }
        checkTotal("is logged as", count);
        for (Version sum : told) {
            String logged = untold.remove(sum.index());
            if (logged == null || (sum.value() != null && !sum.value().equals(logged))) {
                violations.add(key + ": " + sum + " was told twice, or is not in the log");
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
