package io.tenure.bench.measure.geo;

import io.tenure.bench.load.KeyDistribution;
import io.tenure.bench.load.LoadPlan;
import io.tenure.bench.load.Workload;
import java.util.List;

/**
 * The parameters of a multi-region run.
 *
 * @param warmupSeconds the warm-up before each measured window
 * @param seconds the length of a measured window
 * @param faultSeconds how long each fault lasts, and how long the load continues after it is healed
 * @param opsPerSecond each region's rate during faults, half reads and half writes
 * @param holders the regions whose nodes hold read leases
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
    /** These unmeasured windows warm up the JIT compilers, which need that long with five nodes on two cores. */
    static final List<Line> WARMUP = List.of(Line.MANY_SETS, Line.SET, Line.SET, Line.SET);

    static final List<Line> WARMUP_WITH_READ_LEASES = List.of(Line.MANY_SETS, Line.REDIS_GET, Line.REDIS_GET, Line.SET);

    /**
     * This limit is per region. Each etcd request in flight needs a connection, which costs this process three file
     * descriptors.
     */
    private static final int OUTSTANDING_MAX = 512;

    GeoPlan {
        faults = List.copyOf(faults);
        holders = List.copyOf(holders);
    }

    static LoadPlan of(Line line) {
        return load(line.workload(), line.outstanding(), line.opsPerSecond(), line.access());
    }

    /** Returns the load that each region runs during a fault. */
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
