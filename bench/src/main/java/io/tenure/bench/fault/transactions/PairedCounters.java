package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.Version;
import io.tenure.bench.fault.check.Violations;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Two counters that each transaction increments together. Readers check that they never see half a transaction.
 * Thread-safe.
 */
final class PairedCounters {
    /** The number of steps between the two increments, which widen the window for a racing read. */
    private static final int STEPS_BETWEEN = 6;

    private final String left;
    private final String right;
    private final Violations violations;
    private final CounterLoad counter;
    private final List<Step> stepsAfterLeft = new ArrayList<>();
    private final AtomicLong newest = new AtomicLong();
    private final AtomicLong readsOfBoth = new AtomicLong();
    private final Map<Integer, Long> readsByNode = new ConcurrentSkipListMap<>();

    PairedCounters(String prefix, Violations violations) {
        this.violations = violations;
        left = prefix + "left";
        right = prefix + "right";
        counter = new CounterLoad(left, violations);
        for (int i = 0; i < STEPS_BETWEEN; i++) {
            stepsAfterLeft.add(Step.set(prefix + i, "x"));
        }
        stepsAfterLeft.add(Step.add(right, 1));
    }

    CounterLoad counter() {
        return counter;
    }

    void increment(TenureClient client) {
        counter.add(client, stepsAfterLeft);
    }

    /** Reads both keys atomically, and then separately in both orders. */
    void readAndCheck(TenureClient client, ReadOptions how) {
        long least = least();
        List<Versioned> both = client.readAll(List.of(left, right), how);
        readsOfBoth.incrementAndGet();
        if (!both.get(0).equals(both.get(1))) {
            violations.add("one " + how.mode() + " read found " + left + " and " + right + " different: "
                    + both.stream().map(Version::of).toList());
        }
        checkRead(both.get(0).value(), least, how.mode() + " read of both keys");
        for (String key : List.of(left, right, left)) {
            readOne(client, key, how);
        }
    }

    /** Sends a single request. */
    void readLeft(TenureClient client, ReadOptions how) {
        readOne(client, left, how);
    }

    private void readOne(TenureClient client, String key, ReadOptions how) {
        long least = least();
        ReadResult read = client.read(key, how);
        readsByNode.merge(read.node(), 1L, Long::sum);
        checkRead(read.value(), least, how.mode() + " read of " + key + " at node " + read.node());
    }

    /** Returns the smallest value that a linearizable read may return now. */
    private long least() {
        return Math.max(newest.get(), counter.done());
    }

    private void checkRead(Optional<String> value, long least, String read) {
        long found = Long.parseLong(value.orElse("0"));
        if (found < least) {
            violations.add("a " + read + " found " + found + " after " + least + " had been observed");
        }
        newest.accumulateAndGet(found, Math::max);
    }

    boolean wasReadAt(int node) {
        return readsByNode.containsKey(node);
    }

    void verify(Map<String, List<Version>> log) {
        counter.verify(log);
        if (!Objects.equals(log.get(left), log.get(right))) {
            violations.add(left + " and " + right + " do not change together in the log");
        }
    }

    String summary() {
        return counter.summary() + "; read " + readsOfBoth + " times with " + right + ", and singly by node "
                + readsByNode;
    }
}
