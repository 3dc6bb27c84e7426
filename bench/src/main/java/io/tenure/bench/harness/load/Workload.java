package io.tenure.bench.harness.load;

/** The mix of operations in a load. */
public enum Workload {
    SET(1.0),
    GET(0.0),
    /** As many reads as writes, in random order. */
    MIXED(0.5),
    /** 95% reads and 5% writes, like YCSB's workload B. */
    MOSTLY_GET(0.05),
    /** Compare-and-set against the last known revision. Only successful writes count. */
    CAS(1.0),
    /** Additions of 1 to counters. */
    ADD(1.0);

    private final double writes;

    Workload(double writes) {
        this.writes = writes;
    }

    /** Decides whether an operation is a write, given a uniform random number in [0, 1). */
    boolean isWrite(double uniform) {
        return uniform < writes;
    }
}
