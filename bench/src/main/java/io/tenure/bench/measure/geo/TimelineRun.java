package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.bench.measure.geo.network.Wan;
import io.tenure.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Injects and heals one fault while clients in all regions record their operations. */
final class TimelineRun {
    /** The load is recorded for this long before the fault, as a baseline. */
    private static final double BEFORE_SECONDS = 2;
    /** This leaves time to connect and for JIT compilation. */
    private static final double WARMUP_SECONDS = 1;

    private final GeoSystem system;
    private final Wan wan;
    private final GeoPlan plan;
    private final List<Clients> clients = new ArrayList<>();

    private record Clients(String region, Target target, Load load, Queue<Operation> operations) {}

    TimelineRun(GeoSystem system, Wan wan, GeoPlan plan) {
        this.system = system;
        this.wan = wan;
        this.plan = plan;
    }

    /** Runs the fault and heals it. */
    FaultTimeline run(Fault fault) throws IOException, InterruptedException {
        String leader = system.leader();
        try {
            for (String region : wan.matrix().regions()) {
                Target target = system.connect(region, GeoLoadSpec.SET);
                Queue<Operation> operations = new ConcurrentLinkedQueue<>();
                Load load = new Load(
                        GeoPlan.duringFaults(plan.opsPerSecond()), List.of(target), new Latencies(), operations::add);
                clients.add(new Clients(region, target, load, operations));
            }
            clients.forEach(each -> each.load.start());
            for (Clients each : clients) {
                system.awaitNearestHolder(each.region, leader, each.target);
            }
            pause(WARMUP_SECONDS);
            long begin = System.nanoTime();
            pause(BEFORE_SECONDS);
            long strike = System.nanoTime();
            fault.inject(system, wan, leader);
            long struck = System.nanoTime();
            pause(plan.faultSeconds() - (struck - strike) / 1e9);
            String next = system.leaderNow().orElse("");
            long healed = System.nanoTime();
            fault.heal(system, wan, leader);
            pause(plan.faultSeconds());
            long end = System.nanoTime();
            for (Clients each : clients) {
                each.load.finish();
            }
            FaultTimes moments = new FaultTimes(begin, strike, struck, healed, end);
            List<Impact> seen = new ArrayList<>();
            for (Clients each : clients) {
                Throwable first = each.load.firstError();
                String error = first == null ? "" : String.valueOf(first.getMessage());
                for (Operation.Kind kind : List.of(Operation.Kind.WRITE, Operation.Kind.READ)) {
                    seen.add(moments.seen(each.region, kind, each.operations, error));
                }
            }
            BulkWriter.Figures bulk =
                    fault instanceof BulkWriter writer ? writer.figures(medianWriteMillis(moments)) : null;
            return moments.timeline(LeaderFault.label(fault), fault.description(), leader, next, seen, bulk);
        } finally {
            wan.restore();
            clients.forEach(each -> each.target.close());
            clients.clear();
        }
    }

    /** Returns each region's median latency of the successful writes that began during the fault. */
    private Map<String, Double> medianWriteMillis(FaultTimes moments) {
        Map<String, Double> medians = new TreeMap<>();
        for (Clients each : clients) {
            double[] millis = each.operations.stream()
                    .filter(call -> call.kind() == Operation.Kind.WRITE && call.outcome() == Operation.Outcome.OK)
                    .filter(call -> call.invoke() >= moments.struck() && call.invoke() < moments.healed())
                    .mapToDouble(call -> (call.returned() - call.invoke()) / 1e6)
                    .toArray();
            Median.of(millis).ifPresent(median -> medians.put(each.region, median));
        }
        return medians;
    }

    private static void pause(double seconds) throws InterruptedException {
        Await.pause(Duration.ofNanos((long) (seconds * 1e9)));
    }
}
