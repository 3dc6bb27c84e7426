package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Limits the bandwidth between the regions, and fills it from a client beside the leader. One round at a time. */
final class BulkWriter implements Fault {
    static final String NAME = "bulk";

    private static final int VALUE_BYTES = 100 << 10;
    private static final int IN_FLIGHT = 64;
    private static final LoadPlan PLAN = new LoadPlan(
            Workload.SET,
            IN_FLIGHT,
            0,
            IN_FLIGHT,
            KeyDistribution.UNIFORM,
            "bulk/",
            GeoPlan.KEY_BYTES,
            VALUE_BYTES,
            false);

    /**
     * What one round has measured.
     *
     * @param linkShare the part of the bandwidth that carried acknowledged values, from 0 to 1
     * @param elections how much the leader's term has risen
     * @param smallWriteMillis the median latency of the other clients' writes, for each region in which any succeeded
     */
    record Figures(
            double bytesPerSecond,
            double linkShare,
            long failed,
            long elections,
            Map<String, Double> smallWriteMillis) {}

    private final int megabits;
    private Target client;
    private Load load;
    private long termBefore;
    private long startNanos;
    private double bytesPerSecond;
    private long elections;

    BulkWriter(int megabits) {
        this.megabits = megabits;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "each link carries " + megabits + " Mbit/s, and a client beside the leader keeps " + IN_FLIGHT
                + " values of " + (VALUE_BYTES >> 10) + " KiB in flight; then it stops";
    }

    private long linkBytesPerSecond() {
        return megabits * 1_000_000L / Byte.SIZE;
    }

    @Override
    public void inject(GeoSystem system, Wan wan, String leader) throws IOException, InterruptedException {
        termBefore = system.term();
        client = system.connectApart(leader, GeoLoadSpec.SET);
        load = new Load(PLAN, List.of(client), new Latencies(), operation -> {});
        wan.limitBandwidth(linkBytesPerSecond());
        startNanos = System.nanoTime();
        load.start();
    }

    @Override
    public void heal(GeoSystem system, Wan wan, String leader) throws InterruptedException {
        bytesPerSecond = 1e9 * load.done() * VALUE_BYTES / (System.nanoTime() - startNanos);
        try {
            load.finish();
        } finally {
            client.close();
            wan.restore();
        }
        elections = system.term() - termBefore;
    }

    /** Returns the figures of the last round. */
    Figures figures(Map<String, Double> smallWriteMillis) {
        long failed = load.errors() + load.unknown();
        return new Figures(bytesPerSecond, bytesPerSecond / linkBytesPerSecond(), failed, elections, smallWriteMillis);
    }
}
