package io.tenure.model.status;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** A counter for each node ID, because members come and go. Any thread may use it. */
public final class CountsByNode {
    private final Map<Integer, LongAdder> counts = new ConcurrentHashMap<>();

    public void increment(int node) {
        add(node, 1);
    }

    public void add(int node, long amount) {
        counts.computeIfAbsent(node, id -> new LongAdder()).add(amount);
    }

    public long of(int node) {
        LongAdder count = counts.get(node);
        return count == null ? 0 : count.sum();
    }
}
