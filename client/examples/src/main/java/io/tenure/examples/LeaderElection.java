package io.tenure.examples;

import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a periodic job on only one instance of an application. Another instance takes over when that one exits or fails.
 */
public final class LeaderElection {
    static final String LEADER = "examples/scheduler/leader";
    private static final String RUNS = "examples/scheduler/runs";

    private LeaderElection() {}

    /**
     * Waits to be elected, runs the job the given number of times, and resigns. If it loses the leadership, it
     * campaigns again.
     */
    public static void run(TenureClient client, String name, int runs, Duration interval, Consumer<String> log)
            throws InterruptedException {
        // If this process dies, the others wait for this TTL.
        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(15))) {
            Election election = new Election(keepAlive, LEADER);
            int done = 0;
            while (done < runs) {
                try (HeldKey leadership = election.campaign(name)) {
                    log.accept(name + " is the leader");
                    CountDownLatch ended = new CountDownLatch(1);
                    var _ = leadership.ended().thenRun(ended::countDown);
                    while (done < runs
                            && !ended.await(interval.toMillis(), TimeUnit.MILLISECONDS)
                            && runJob(client, leadership, log)) {
                        done++;
                        log.accept(name + " ran the job");
                    }
                }
            }
        }
    }

    /** The job counts its runs. Returns false if this instance can no longer be sure that it leads. */
    private static boolean runJob(TenureClient client, HeldKey leadership, Consumer<String> log) {
        try {
            // After a pause, two instances can both believe that they lead. The guard of only one succeeds.
            return client.execute(Transaction.when(leadership.guard()).then(Step.add(RUNS, 1)))
                    .held();
        } catch (NotDoneException | OutcomeUnknownException e) {
            log.accept("resigning, because the cluster did not confirm the job: " + e.getMessage());
            return false;
        }
    }

    /** Leads for ten seconds. Start it in two terminals to see the second instance take over. */
    public static void main(String[] arguments) throws InterruptedException {
        String addresses = arguments.length > 0 ? arguments[0] : "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";
        String name = "process-" + ProcessHandle.current().pid();
        try (TenureClient client = TenureClient.connect(addresses)) {
            client.confirmLeader(); // A campaign would wait forever if the addresses are wrong.
            System.out.println(name + " is waiting to be elected");
            run(client, name, 10, Duration.ofSeconds(1), System.out::println);
        }
    }
}
