package io.tenure.bench.fault.failover;

import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.history.History;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Repeats a failover scenario under load, and measures its effect on the clients. */
public final class Failover {
    private final FailoverCluster testbed;
    private final FailoverPlan plan;

    private final OperationRecorder recorder = new OperationRecorder();

    /**
     * The result of all rounds.
     *
     * @param problems empty if no operation failed
     * @param pinnedReads how many reads of a {@link PinnedReader} the old leaders served
     */
    public record Result(List<FailoverRound> rounds, History history, List<String> problems, long pinnedReads) {}

    /** The cluster must have been started. */
    public Failover(FailoverCluster testbed, FailoverPlan plan) {
        this.testbed = testbed;
        this.plan = plan;
    }

    /**
     * Runs all rounds, and passes each result to {@code progress}.
     *
     * @throws IllegalStateException if the cluster does not recover in time
     */
    public Result run(Consumer<FailoverRound> progress) throws IOException, InterruptedException {
        List<FailoverRound> rounds = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<TenureTarget> targets = new ArrayList<>();
        long pinnedReads;
        try (RoundRunner runner = new RoundRunner(testbed, plan, recorder)) {
            testbed.processes().awaitLeader(Await.TIMEOUT);
            List<Load> loads = List.of(
                    load(Workload.SET, plan.writers(), plan.named("w"), targets),
                    load(Workload.GET, plan.readers(), plan.named("r"), targets));
            loads.forEach(Load::start);
            for (int number = 1; number <= plan.times(); number++) {
                FailoverRound round = runner.run(number);
                rounds.add(round);
                progress.accept(round);
            }
            for (Load load : loads) {
                problems.addAll(end(load));
            }
            pinnedReads = runner.pinnedReads();
        } finally {
            targets.forEach(Target::close);
        }

        return new Result(rounds, recorder.history(), problems, pinnedReads);
    }

    private Load load(Workload workload, int clients, String prefix, List<TenureTarget> targets) {
        List<TenureTarget> own = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            own.add(TenureTarget.connect(testbed.processes().addresses()));
        }
        targets.addAll(own);
        double opsPerSecond = plan.opsPerSecond() * clients / (plan.writers() + plan.readers());
        LoadPlan loadPlan = new LoadPlan(workload, clients, opsPerSecond, plan.keys(), RoundRunner.KEY_PREFIX, 0, true);
        return new Load(loadPlan, own, prefix, new Latencies(), recorder::add);
    }

    private static List<String> end(Load load) throws InterruptedException {
        List<String> problems = new ArrayList<>();
        if (!load.stop(Await.TIMEOUT)) {
            problems.add("operations without outcome after " + Await.TIMEOUT.toSeconds() + " s");
        }
        if (load.errors() + load.unknown() > 0) {
            problems.add("clients saw " + load.errors() + " errors and " + load.unknown()
                    + " unknown outcomes; the first: " + load.firstError());
        }
        return problems;
    }
}
