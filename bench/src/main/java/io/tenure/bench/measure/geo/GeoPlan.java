package io.tenure.bench.measure.geo;

import io.tenure.bench.load.KeyDistribution;
import io.tenure.bench.load.LoadPlan;
import io.tenure.bench.load.Workload;
import java.util.List;

/**
 * How long and how much.
 *
 * @param warmupSeconds before each measured window
 * @param seconds of each measured window
 * @param faults what happens to the leader, in this order
 * @param faultSeconds how long each lasts before it is mended, and how long clients go on after that
 * @param opsPerSecond of each region's clients meanwhile, half reads, half writes
 * @param holders the regions in which Tenure's nodes hold read leases; if there are any, writes go on while reads are measured
 */
record GeoPlan(
        double warmupSeconds,
        double seconds,
        List<Fault> faults,
        double faultSeconds,
        double opsPerSecond,
        List<String> holders,
        FastWrites fastWrites) {
    static final int KEYS = 1_000;
    static final int KEY_BYTES = 16;
    static final int VALUE_BYTES = 100;
    /** Windows that are of no account: with five nodes on two cores, compilers take half of them for as long. */
    static final List<Line> WARMUP = List.of(Line.MANY_SETS, Line.SET, Line.SET, Line.SET);

    static final List<Line> WARMUP_WITH_READ_LEASES = List.of(Line.MANY_SETS, Line.REDIS_GET, Line.REDIS_GET, Line.SET);

    /** Of each region: with etcd each has a connection of its own, which takes three descriptors of this process. */
    private static final int OUTSTANDING_MAX = 512;

    GeoPlan {
        faults = List.copyOf(faults);
        holders = List.copyOf(holders);
    }

    static LoadPlan of(Line line) {
        return load(line.workload(), line.outstanding(), line.opsPerSecond(), line.access());
    }

    /** What clients do while something happens to the leader. */
    static LoadPlan duringFaults(double opsPerSecond) {
        return load(Workload.MIXED, OUTSTANDING_MAX, opsPerSecond, Line.Access.DEFAULT);
    }

    /** One write a second. */
    static LoadPlan backgroundWrites() {
        return load(Workload.SET, OUTSTANDING_MAX, 1, Line.Access.DEFAULT);
    }

    private static LoadPlan load(Workload workload, int outstanding, double opsPerSecond, Line.Access access) {
        return new LoadPlan(
                workload,
                outstanding,
                opsPerSecond,
                access.keys(),
                KeyDistribution.UNIFORM,
                access.keyPrefix(),
                KEY_BYTES,
                VALUE_BYTES,
                false);
    }
}
