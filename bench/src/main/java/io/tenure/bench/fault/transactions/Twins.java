package io.tenure.bench.fault.transactions;

import io.tenure.bench.check.Version;
import io.tenure.bench.check.Violations;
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

/** Two counters that transactions always raise together, and readers that try to see half of one. Thread-safe. */
final class Twins {
    /** Steps between the two, which give a reader time to come in between. */
    private static final int STEPS_BETWEEN = 6;

    private final String left;
    private final String right;
    private final Violations violations;
    private final Counter counter;
    private final List<Step> behindLeft = new ArrayList<>();
    private final AtomicLong newest = new AtomicLong();
    private final AtomicLong readsOfBoth = new AtomicLong();
    private final Map<Integer, Long> readsByNode = new ConcurrentSkipListMap<>();

    Twins(String prefix, Violations violations) {
        this.violations = violations;
        left = prefix + "left";
        right = prefix + "right";
        counter = new Counter(left, violations);
        for (int i = 0; i < STEPS_BETWEEN; i++) {
            behindLeft.add(Step.set(prefix + i, "x"));
        }
        behindLeft.add(Step.add(right, 1));
    }

    Counter counter() {
        return counter;
    }

    void raise(TenureClient client) {
        counter.add(client, behindLeft);
    }

    /** Reads both at once, then one after the other in both orders. */
    void look(TenureClient client, ReadOptions how) {
        long least = least();
        List<Versioned> both = client.readAll(List.of(left, right), how);
        readsOfBoth.incrementAndGet();
        if (!both.get(0).equals(both.get(1))) {
            violations.add("one " + how.mode() + " read found " + left + " and " + right + " different: "
                    + both.stream().map(Version::of).toList());
        }
        saw(both.get(0).value(), least, how.mode() + " read of both keys");
        for (String key : List.of(left, right, left)) {
            least = least();
            ReadResult read = client.read(key, how);
            readsByNode.merge(read.node(), 1L, Long::sum);
            saw(read.value(), least, how.mode() + " read of " + key + " at node " + read.node());
        }
    }

    /** Reads are linearizable, so what any reader or writer was told binds all. */
    private long least() {
        return Math.max(newest.get(), counter.done());
    }

    private void saw(Optional<String> value, long least, String read) {
        long found = Long.parseLong(value.orElse("0"));
        if (found < least) {
            violations.add("a " + read + " found " + found + " after " + least + " was told");
        }
        newest.accumulateAndGet(found, Math::max);
    }

    boolean wasReadAt(int node) {
        return readsByNode.containsKey(node);
    }

    void judge(Map<String, List<Version>> log) {
        counter.judge(log);
        if (!Objects.equals(log.get(left), log.get(right))) {
            violations.add(left + " and " + right + " do not change together in the log");
        }
    }

    String summary() {
        return counter.summary() + "; read " + readsOfBoth + " times with " + right + ", and singly by node "
                + readsByNode;
    }
}
