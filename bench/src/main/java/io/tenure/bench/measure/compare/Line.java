package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Workload;

/** One thing that is measured of every system. */
public enum Line {
    /** Writes, one at a time, from the first answer of new nodes on. */
    COLD(Workload.SET, 1),
    /** Writes with 1,024 in flight, 20 s after that load has begun on new nodes. It gets nodes of its own. */
    COLD1024(Workload.SET, 1024),
    /** Writes, one at a time. */
    W1(Workload.SET, 1),
    /** Writes, 64 under way. */
    W64(Workload.SET, 64),
    /** Writes, 1,024 under way; memory is looked at after it. */
    W1024(Workload.SET, 1024),
    /** Writes of 64 clients, one at a time each. */
    M64(Workload.SET, 64, 0, 64),
    /** Writes at a steady 2,000 a second, whose latencies count from when they were due. */
    O2000(Workload.SET, 1024, 2_000, 1),
    /** The same at 12,000. */
    O12000(Workload.SET, 1024, 12_000, 1),
    /** The same at 50,000. */
    O50000(Workload.SET, 1024, 50_000, 1),
    /** Linearizable reads, one at a time. */
    R1(Workload.GET, 1),
    /** Linearizable reads, 64 under way. */
    R64(Workload.GET, 64),
    /** Compare-and-set, 64 under way. */
    C64(Workload.CAS, 64),
    /** Compare-and-set, 1,024 under way. */
    C1024(Workload.CAS, 1024),
    /** The longest gap in a stream of writes when the leader is killed. */
    FAILOVER(Workload.SET, 16);

    private final Workload workload;
    private final int outstanding;
    private final int opsPerSecond;
    private final int clients;

    Line(Workload workload, int outstanding) {
        this(workload, outstanding, 0, 1);
    }

    Line(Workload workload, int outstanding, int opsPerSecond, int clients) {
        this.opsPerSecond = opsPerSecond;
        this.clients = clients;
        this.workload = workload;
        this.outstanding = outstanding;
    }

    /** What is asked for. */
    public Workload workload() {
        return workload;
    }

    /** The pace of an open loop; 0 for a closed one. */
    public int opsPerSecond() {
        return opsPerSecond;
    }

    /** How many ask. */
    public int clients() {
        return clients;
    }

    /** Operations under way, at most. */
    public int outstanding() {
        return outstanding;
    }

    /** Whether throughput and latency are measured. */
    public boolean isLoad() {
        return this != FAILOVER;
    }
}
