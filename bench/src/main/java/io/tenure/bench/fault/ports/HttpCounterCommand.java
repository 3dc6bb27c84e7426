package io.tenure.bench.fault.ports;

import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar http-counter}. */
@Command(
        name = "http-counter",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three nodes, and kills and pauses leaders and followers while HTTP clients add to a counter and"
                    + " retry on other nodes. The counter must equal the number of additions, and no two additions"
                    + " may return the same sum.",
            "The exit code is 1 if a check fails, and the data is then kept."
        })
public final class HttpCounterCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CLIENTS = 8;

    /** So many additions must succeed during each fault, and between two faults. */
    private static final int ADDITIONS_PER_STEP = 50;

    @Mixin
    private ProcessOptions processes;

    @Option(names = "--faults", paramLabel = "N", description = "crashes and pauses (${DEFAULT-VALUE})")
    private int faults = 50;

    @Option(names = "--no-request-ids", description = "retry without request IDs, to see the check fail")
    private boolean omitsRequestIds;

    private final List<Future<Long>> clients = new ArrayList<>();
    private HttpCounter counter;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (faults < 1) {
            throw processes.usageError("--faults must be at least 1");
        }
        ClusterPlan plan = processes.plan("http-counter", NODES, List.of("profile: lan"));
        AllPorts ports = new AllPorts(NODES);
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<String> problems;
        try (ProcessCluster cluster = new ProcessCluster(plan, ports)) {
            cluster.startAll();
            cluster.awaitLeader(Await.TIMEOUT);
            counter = new HttpCounter(cluster.ids().stream().map(ports::http).toList(), !omitsRequestIds);
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(threads.submit(counter::addUntilStopped));
            }
            awaitAdditions(cluster);
            for (int fault = 1; fault <= faults && !hasClientFailed(); fault++) {
                inject(cluster, fault);
            }
            problems = check();
        } finally {
            threads.shutdownNow();
        }
        return processes.finish(plan.folder(), "VIOLATION", problems, "The counter is exact.");
    }

    /** Crashes and pauses alternate, and two of three hit the leader. */
    private void inject(ProcessCluster cluster, int fault) throws IOException, InterruptedException {
        boolean isCrash = fault % 2 == 0;
        int leader = cluster.awaitLeader(Await.TIMEOUT).id();
        int victim = fault % 3 == 0 ? (leader + 1) % NODES : leader;
        if (isCrash) {
            cluster.kill(victim);
            awaitAdditions(cluster);
            cluster.start(victim);
        } else {
            cluster.pause(victim);
            awaitAdditions(cluster);
            cluster.resume(victim);
        }
        cluster.awaitCaughtUp(victim, Await.TIMEOUT);
        awaitAdditions(cluster);
        System.out.println("fault " + fault + ": " + (isCrash ? "killed " : "paused ")
                + (victim == leader ? "leader " : "follower ") + victim);
    }

    private void awaitAdditions(ProcessCluster cluster) throws InterruptedException {
        int goal = counter.distinctSums() + ADDITIONS_PER_STEP;
        cluster.await("more additions succeed", () -> counter.distinctSums() >= goal || hasClientFailed());
    }

    private boolean hasClientFailed() {
        return clients.stream().anyMatch(Future::isDone);
    }

    private List<String> check() throws InterruptedException {
        counter.stop();
        long additions = 0;
        for (Future<Long> client : clients) {
            try {
                additions += client.get();
            } catch (ExecutionException e) {
                return List.of("a client has failed: " + e.getCause());
            }
        }
        long value = counter.read();
        System.out.println(additions + " additions with " + counter.retries() + " retries returned "
                + counter.distinctSums() + " different sums, and the counter is " + value + ".");
        return value == additions && counter.distinctSums() == additions
                ? List.of()
                : List.of("an addition was lost or repeated");
    }
}
