package io.tenure.bench.measure.builds;

/** The metrics by which two builds are compared, in the order of measurement. */
enum Figure {
    LATENCY("SET, one at a time, p50 in us", false),
    READS("Lease GET/s, 64 in flight", true),
    WRITES("SET/s, 1,024 in flight", true),
    /** The report has a line for each part of a {@link WriteCost}. */
    COST("CPU time and allocation per SET", false),
    /** Failover is measured last, because restarted nodes lose their JIT warm-up. */
    FAILOVER("Write outage after kill -9, ms", false);

    private final String label;
    private final boolean isHigherBetter;

    Figure(String label, boolean isHigherBetter) {
        this.label = label;
        this.isHigherBetter = isHigherBetter;
    }

    String label() {
        return label;
    }

    boolean isHigherBetter() {
        return isHigherBetter;
    }
}
