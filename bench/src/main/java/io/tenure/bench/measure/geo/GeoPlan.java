package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.Workload;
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
    static final List<GeoLoadSpec> WARMUP =
            List.of(GeoLoadSpec.MANY_SETS, GeoLoadSpec.SET, GeoLoadSpec.SET, GeoLoadSpec.SET);

    static final List<GeoLoadSpec> WARMUP_WITH_READ_LEASES =
            List.of(GeoLoadSpec.MANY_SETS, GeoLoadSpec.REDIS_GET, GeoLoadSpec.REDIS_GET, GeoLoadSpec.SET);

    /** This limit is per region. */
    private static final int OUTSTANDING_MAX = 512;

    GeoPlan {
        faults = List.copyOf(faults);
        holders = List.copyOf(holders);
    }

    static LoadPlan of(GeoLoadSpec spec) {
        return load(spec.workload(), spec.outstanding(), spec.opsPerSecond(), spec.access());
    }

    /** Returns the load that each region runs during a fault. */
    static LoadPlan duringFaults(double opsPerSecond) {
        return load(Workload.MIXED, OUTSTANDING_MAX, opsPerSecond, GeoLoadSpec.Access.DEFAULT);
    }

    /** Returns a background load of one write per second. */
    static LoadPlan backgroundWrites() {
        return load(Workload.SET, OUTSTANDING_MAX, 1, GeoLoadSpec.Access.DEFAULT);
    }

    private static LoadPlan load(Workload workload, int outstanding, double opsPerSecond, GeoLoadSpec.Access access) {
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
