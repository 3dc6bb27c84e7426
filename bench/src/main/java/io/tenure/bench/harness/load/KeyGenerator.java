package io.tenure.bench.harness.load;

import java.util.concurrent.ThreadLocalRandom;

/** Names the keys of a load, and picks one for each operation. Thread-safe. */
public final class KeyGenerator {
    /** Key names are cached only if there are at most this many keys. */
    private static final int NAMES_MAX = 1 << 20;

    private final LoadPlan plan;
    private final Zipf zipf;
    private final String[] names;

    public KeyGenerator(LoadPlan plan) {
        this.plan = plan;
        zipf = plan.keyDistribution() == KeyDistribution.ZIPF ? new Zipf(plan.keys(), Zipf.EXPONENT) : null;
        names = new String[plan.keys() <= NAMES_MAX ? plan.keys() : 0];
        for (int i = 0; i < names.length; i++) {
            names[i] = make(i);
        }
    }

    public String name(int number) {
        return number < names.length ? names[number] : make(number);
    }

    /** Returns the number of the next key to ask for. */
    public int pick() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return zipf == null ? random.nextInt(plan.keys()) : zipf.pick(random.nextDouble());
    }

    private String make(int number) {
        String digits = Integer.toString(number);
        int zeros = plan.keyBytes() - plan.keyPrefix().length() - digits.length();
        return plan.keyPrefix() + "0".repeat(Math.max(0, zeros)) + digits;
    }
}
