package io.tenure.bench.load;

/** What a load consists of. */
public enum Workload {
    /** Writes alone. */
    SET(1.0),
    /** Reads alone. */
    GET(0.0),
    /** As many reads as writes, in random order. */
    MIXED(0.5),
    /** 95 reads to 5 writes, as workload B of YCSB has it. */
    MOSTLY_GET(0.05),
    /** Compare-and-set by the revision last heard of; only those that held count. */
    CAS(1.0),
    /** Additions of 1 to counters. */
    ADD(1.0);

    private final double writes;

    Workload(double writes) {
        this.writes = writes;
    }

    /**
     * Whether an operation is a write.
     *
     * @param dice uniform in [0, 1)
     */
    boolean isWrite(double dice) {
        return dice < writes;
    }
}
