package io.tenure.bench.fault.check;

import java.util.ArrayList;
import java.util.List;

/** Collects the messages of the first 20 violations. Thread-safe. */
public final class Violations {
    private static final int KEPT_MAX = 20;

    private final List<String> kept = new ArrayList<>();

    public synchronized void add(String violation) {
        if (!isFull()) {
            kept.add(violation);
        }
    }

    synchronized boolean isFull() {
        return kept.size() == KEPT_MAX;
    }

    public synchronized List<String> list() {
        return List.copyOf(kept);
    }
}
