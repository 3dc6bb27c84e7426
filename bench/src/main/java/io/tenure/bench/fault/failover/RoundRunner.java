package io.tenure.bench.fault.failover;

import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs the rounds of a failover scenario. Each round injects the fault, measures the outage, and heals the cluster. */
final class RoundRunner implements AutoCloseable {
    static final String KEY_PREFIX = "k";
    /** How many writes, and how many reads, must succeed before a round starts and before its results are read. */
    private static final long SUCCESSES_BETWEEN = 500;

    /** Polling adds up to this much to the measured time of an election. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final FailoverCluster testbed;
    private final FailoverPlan plan;
    private final OperationRecorder recorder;
    private final ProcessCluster cluster;
    private final TenureClient operator;
    private final ExecutorService faultThread = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "failover-fault");
        thread.setDaemon(true);
        return thread;
    });
    private long pinnedReads;
    private long failuresBefore;

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    RoundRunner(FailoverCluster testbed, FailoverPlan plan, OperationRecorder recorder) {
        this.testbed = testbed;
        this.plan = plan;
        this.recorder = recorder;
        cluster = testbed.processes();
        operator = TenureClient.connect(cluster.addresses());
    }

    /** Returns how many reads of a {@link PinnedReader} the old leaders have served. */
    long pinnedReads() {
        return pinnedReads;
    }

    FailoverRound run(int number) throws IOException, InterruptedException {
        awaitSuccesses();
        Await.pause(plan.settle());
        Leader old = cluster.awaitLeader(Await.TIMEOUT);
        FailoverRound round = switch (plan.scenario()) {
            case CRASH -> restarted(number, old, () -> cluster.kill(old.id()));
            case STOP -> restarted(number, old, () -> cluster.stop(old.id()));
            case TRANSFER -> replaced(number, old, operator::transfer);
            case SILENT -> unreachable(number, old, () -> cluster.pause(old.id()), () -> cluster.resume(old.id()));
            case PARTITION -> unreachable(number, old, () -> testbed.isolate(old.id()), testbed::heal);
            case HEAL -> healed(number, old);
            case ROLLING -> rolling(number, old);
        };
        awaitSuccesses();
        return round != null ? round : run(number);
    }

    /** A node that does not respond is taken to lead still. */
    private boolean leads(Leader leader) {
        return cluster.report(leader.id()).stream()
                .allMatch(status -> status.getRole().equals("LEADER") && status.getTerm() == leader.term());
    }

    private FailoverRound restarted(int number, Leader old, Action action) throws IOException, InterruptedException {
        FailoverRound round = replaced(number, old, action);
        cluster.start(old.id());
        cluster.awaitCaughtUp(old.id(), Await.TIMEOUT);
        return round;
    }

    /**
     * Makes the leader unreachable, while one client keeps reading only from that leader. Returns null if it had lost
     * its leadership before, as can happen on a busy machine.
     */
    private FailoverRound unreachable(int number, Leader old, Action action, Action undo)
            throws IOException, InterruptedException {
        try (PinnedReader reader = new PinnedReader(
                plan.named("pinned") + number, cluster, old.id(), KEY_PREFIX, plan.keys(), recorder::addUncounted)) {
            Await.until(
                    () -> reader.answered() > 0 || !leads(old), () -> "a read of " + old + ". " + cluster.describe());
            if (reader.answered() == 0) {
                return null;
            }
            long start = System.nanoTime();
            FailoverRound round;
            try {
                round = replaced(number, old, action);
                Await.pause(plan.pause().minusNanos(System.nanoTime() - start));
            } finally {
                undo.run();
            }
            cluster.awaitCaughtUp(old.id(), Await.TIMEOUT);
            reader.finish();
            pinnedReads += reader.answered();
            return round;
        }
    }

    private FailoverRound healed(int number, Leader old) throws IOException, InterruptedException {
        long start;
        testbed.isolate(old.id());
        try {
            awaitSuccessor(old);
            awaitSuccesses();
            startMeasuring();
        } finally {
            start = System.nanoTime();
            testbed.heal();
        }
        cluster.awaitCaughtUp(old.id(), Await.TIMEOUT);
        double millis = millisSince(start);
        awaitSuccesses();
        return round(number, old, cluster.awaitLeader(Await.TIMEOUT), millis);
    }

    private FailoverRound rolling(int number, Leader old) throws IOException, InterruptedException {
        startMeasuring();
        long start = System.nanoTime();
        for (int id : cluster.ids()) {
            cluster.stop(id);
            cluster.start(id);
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
        double millis = millisSince(start);
        awaitSuccesses();
        return round(number, old, cluster.awaitLeader(Await.TIMEOUT), millis);
    }

    /** Runs the action, and waits until a new leader serves the clients. */
    private FailoverRound replaced(int number, Leader old, Action action) throws IOException, InterruptedException {
        startMeasuring();
        long start = System.nanoTime();
        Future<Void> done = faultThread.submit(() -> {
            action.run();
            return null;
        });
        Leader next = awaitSuccessor(old);
        double millis = millisSince(start);
        try {
            done.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the fault could not be injected: " + e.getCause(), e.getCause());
        }
        awaitSuccesses();
        return round(number, old, next, millis);
    }

    private FailoverRound round(int number, Leader old, Leader next, double millis) {
        return new FailoverRound(
                number,
                old,
                next,
                millis,
                recorder.longestWriteGapNanos() / 1e6,
                recorder.longestReadGapNanos() / 1e6,
                recorder.failures() - failuresBefore);
    }

    private void startMeasuring() {
        recorder.resetGaps();
        failuresBefore = recorder.failures();
    }

    /** Waits until another node leads a later term. The old leader is not polled, because it may not respond. */
    private Leader awaitSuccessor(Leader old) throws InterruptedException {
        return Await.await(
                Await.TIMEOUT,
                POLL_INTERVAL,
                () -> cluster.ids().stream()
                        .filter(id -> id != old.id())
                        .flatMap(id -> cluster.report(id).stream())
                        .filter(status -> status.getRole().equals("LEADER") && status.getTerm() > old.term())
                        .map(status -> new Leader(status.getNodeId(), status.getTerm()))
                        .findFirst()
                        .orElse(null),
                () -> "a successor of " + old + ". " + cluster.describe());
    }

    private void awaitSuccesses() throws InterruptedException {
        recorder.awaitMore(SUCCESSES_BETWEEN, Await.TIMEOUT, cluster::describe);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    @Override
    public void close() {
        faultThread.shutdownNow();
        operator.close();
    }
}
