package io.tenure.bench.harness.load;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The values that one client writes. Unless they must be unique, they are generated in advance and used in rotation.
 * Thread-safe.
 */
public final class ValueGenerator {
    private static final int POOL_VALUES_MAX = 256;
    private static final int POOL_BYTES_MAX = 2 << 20;

    private final String client;
    /** Fills a unique value up to its length; null if values may repeat. */
    private final String padding;

    private final String[] texts;
    private final byte[][] binaries;
    private final AtomicLong written = new AtomicLong();

    public ValueGenerator(String client, LoadPlan plan) {
        this.client = client;
        padding = plan.uniqueValues() ? ".".repeat(plan.valueBytes()) : null;
        int fitting = Math.max(2, POOL_BYTES_MAX / Math.max(1, plan.valueBytes()));
        int count = plan.uniqueValues() ? 0 : Math.min(POOL_VALUES_MAX, fitting);
        texts = new String[plan.isBinary() ? 0 : count];
        binaries = new byte[plan.isBinary() ? count : 0][];
        List<Integer> lengths = lengths(plan, count);
        for (int i = 0; i < count; i++) {
            byte[] value = plan.valueKind().generate(lengths.get(i), ThreadLocalRandom.current());
            if (plan.isBinary()) {
                binaries[i] = value;
            } else {
                texts[i] = new String(value, StandardCharsets.UTF_8);
            }
        }
    }

    /**
     * Returns the lengths of the values. The lengths are evenly spaced rather than random, so that every run has the
     * same mean.
     */
    private static List<Integer> lengths(LoadPlan plan, int count) {
        List<Integer> lengths = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            double factor = plan.varyingLengths() ? 0.5 + i / (count - 1.0) : 1;
            lengths.add((int) Math.round(factor * plan.valueBytes()));
        }
        Collections.shuffle(lengths);
        return lengths;
    }

    /** Returns the next value of a plan whose values are text. */
    public String next() {
        long number = written.incrementAndGet();
        if (padding == null) {
            return texts[(int) (number % texts.length)];
        }
        String name = client + "-" + number;
        return name.length() >= padding.length() ? name : name + padding.substring(name.length());
    }

    /** Returns the next value of a plan whose values are binary. The caller must not change it. */
    public byte[] nextBytes() {
        return binaries[(int) (written.incrementAndGet() % binaries.length)];
    }
}
