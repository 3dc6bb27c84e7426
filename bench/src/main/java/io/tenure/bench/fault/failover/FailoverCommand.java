package io.tenure.bench.fault.failover;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.history.HistoryFile;
import io.tenure.history.Operation;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar failover}. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a local cluster for each scenario, repeats the scenario under load, and measures how"
                    + " long clients wait. Then it checks that no operation failed, that the history is"
                    + " linearizable, that each acknowledged write is in the log once, and that all logs are equal.",
            "The exit code is 1 if a check fails, and the data is then kept."
        })
public final class FailoverCommand implements Callable<Integer> {
    private static final int LEASES_OF_A_PAUSE = 3;

    @Mixin
    private ClusterOptions cluster;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            split = ",",
            description = {
                "one or more of: crash (kill -9 of the leader), silent (kill -STOP of the leader), stop (SIGTERM of the"
                        + " leader), transfer (kv transfer), partition (the leader is isolated), heal (an isolated"
                        + " leader reconnects), rolling (a rolling restart); the default is crash"
            })
    private List<FailoverScenario> scenarios = List.of(FailoverScenario.CRASH);

    @Option(names = "--times", paramLabel = "N", description = "rounds per scenario (${DEFAULT-VALUE})")
    private int times = 20;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "SDK clients, of which half write and half read (${DEFAULT-VALUE})")
    private int clients = 48;

    @Option(names = "--rate", paramLabel = "R", description = "operations per second; 0: no limit (${DEFAULT-VALUE})")
    private double rate = 2000;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "warm-up time under load before each round (${DEFAULT-VALUE})")
    private int settleSeconds = 10;

    @Option(names = "--keys", paramLabel = "N", description = "keys that all clients share (${DEFAULT-VALUE})")
    private int keys = 10_000;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "write the history to this file (one scenario only)")
    private Path historyFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (times < 1 || clients < 2 || keys < 1 || rate < 0 || settleSeconds < 0) {
            throw cluster.usageError(
                    "--times and --keys must be at least 1, --clients 2, --rate and --settle not negative");
        }
        if (historyFile != null && scenarios.size() > 1) {
            throw cluster.usageError("--history needs exactly one scenario");
        }
        ClusterPlan clusterPlan = cluster.plan("failover", List.of(), JvmOptions.deployed(cluster.nodes()));
        ProcessOptions.warnIfInMemory(clusterPlan);
        FailoverReport report = new FailoverReport();
        boolean isGood = true;
        for (FailoverScenario scenario : scenarios) {
            isGood &= run(scenario, clusterPlan.below(FailoverReport.name(scenario)), report);
        }
        System.out.println();
        System.out.print(report.toTable());
        if (isGood) {
            cluster.deleteIfTemporary(clusterPlan.folder());
            return 0;
        }
        System.out.println("The data stays in " + clusterPlan.folder());
        return 1;
    }

    private boolean run(FailoverScenario scenario, ClusterPlan clusterPlan, FailoverReport report)
            throws IOException, InterruptedException {
        int writers = clients / 2;
        Duration pause = Duration.ofMillis(LEASES_OF_A_PAUSE * cluster.leaseMillis());
        FailoverPlan plan = new FailoverPlan(
                scenario, times, writers, clients - writers, rate, keys, pause, Duration.ofSeconds(settleSeconds));
        System.out.println(FailoverReport.name(scenario));
        System.out.println("round  before         after          done ms  writes ms  reads ms  failed");
        List<String> problems = new ArrayList<>();
        Failover.Result result;
        try (FailoverCluster testbed = new FailoverCluster(clusterPlan, scenario.needsCuts())) {
            testbed.processes().startAll();
            result = new Failover(testbed, plan).run(FailoverCommand::print);
            problems.addAll(result.problems());
            problems.addAll(testbed.problems(result.history(), Await.TIMEOUT));
        }
        if (historyFile != null) {
            try (BufferedWriter out = Files.newBufferedWriter(historyFile)) {
                HistoryFile.write(result.history(), out);
            }
        }
        report.add(scenario, result.rounds());
        print(result, problems);
        return problems.isEmpty();
    }

    private static void print(FailoverRound round) {
        System.out.printf(
                Locale.ROOT,
                "%5d  node %d term %-3d node %d term %-3d %7.0f  %9.0f  %8.0f  %6d%n",
                round.number(),
                round.old().id(),
                round.old().term(),
                round.next().id(),
                round.next().term(),
                round.doneMillis(),
                round.writeGapMillis(),
                round.readGapMillis(),
                round.failures());
    }

    private static void print(Failover.Result result, List<String> problems) {
        long writes = result.history().count(Operation.Kind.WRITE, Operation.Outcome.OK);
        long reads = result.history().count(Operation.Kind.READ, Operation.Outcome.OK);
        System.out.printf(Locale.ROOT, "%d writes and %d reads", writes, reads);
        System.out.println(
                result.pinnedReads() > 0
                        ? "; " + result.pinnedReads() + " of the reads by clients that kept asking the old leader"
                        : "");
        if (problems.isEmpty()) {
            System.out.println("No operation failed, " + ClusterCheck.PASSED);
        }
        problems.forEach(problem -> System.out.println("PROBLEM: " + problem));
    }
}
