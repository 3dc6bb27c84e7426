package io.tenure.bench.harness.load;

import io.tenure.bench.harness.process.Await;
import io.tenure.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Issues the operations of a plan and records their outcomes. A closed loop issues each operation on the thread that
 * completed the previous one. An open loop has a pacing thread, and measures latency from the scheduled time. A stall
 * therefore shows in every operation that it delays, which avoids coordinated omission.
 */
public final class Load {
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(10);
    /**
     * How long a stopping open loop keeps issuing overdue operations. They pile up if the rate is too high for the
     * store.
     */
    private static final Duration CATCHING_UP_MAX = Duration.ofSeconds(10);

    private final LoadPlan plan;
    private final KeyGenerator keys;
    /** The last known revision of each key, for compare-and-set. */
    private final AtomicLongArray revisions;

    private final List<Client> clients = new ArrayList<>();
    private final Latencies latencies;
    private final Consumer<Operation> history;
    private final Executor later =
            CompletableFuture.delayedExecutor(PAUSE_AFTER_FAILURE.toMillis(), TimeUnit.MILLISECONDS);

    private final LongAdder done = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder delayed = new LongAdder();
    private final LongAdder notIssued = new LongAdder();
    private final AtomicReference<Throwable> firstError = new AtomicReference<>();
    private final AtomicReference<Throwable> invalid = new AtomicReference<>();

    private final Semaphore permits;
    private CompletableFuture<Void> closedLoop = CompletableFuture.completedFuture(null);
    private Thread pacer;
    /** The volatile write to {@code stopping} publishes this field. */
    private long stoppedAtNanos;

    private volatile boolean stopping;

    /** One client of the store and its name in the history. */
    private record Client(Target target, String name, ValueGenerator values) {}

    /**
     * Prepares a load whose clients are called c1, c2 and so on.
     *
     * @param targets the clients, at least one; operations are spread evenly
     * @param latencies takes the latency of each operation that succeeded
     * @param history takes each operation once its outcome is settled, on any thread
     */
    public Load(LoadPlan plan, List<? extends Target> targets, Latencies latencies, Consumer<Operation> history) {
        this(plan, targets, "c", latencies, history);
    }

    /**
     * Prepares a load whose client names start with {@code clientPrefix}, so that several loads can share a history.
     */
    public Load(
            LoadPlan plan,
            List<? extends Target> targets,
            String clientPrefix,
            Latencies latencies,
            Consumer<Operation> history) {
        this.plan = plan;
        this.keys = new KeyGenerator(plan);
        this.revisions = new AtomicLongArray(plan.workload() == Workload.CAS ? plan.keys() : 0);
        this.latencies = latencies;
        this.history = history;
        for (Target target : targets) {
            String name = clientPrefix + (clients.size() + 1);
            clients.add(new Client(target, name, new ValueGenerator(name, plan)));
        }
        permits = new Semaphore(plan.outstanding());
    }

    /**
     * Tries a compare-and-set on every key to learn its revision, because a slow store would otherwise spend its whole
     * window on conflicts. Does nothing for other workloads.
     *
     * @throws CompletionException with the first failure
     */
    public void learnRevisions() throws InterruptedException {
        Preload.each(
                revisions.length(),
                number -> {
                    Client client = clients.get(number % clients.size());
                    return compareAndSet(client.target, number, keys.name(number), client.values.next());
                },
                invokeNanos -> {});
    }

    public void start() {
        if (plan.isOpenLoop()) {
            pacer = new Thread(this::keepPace, "pacer");
            pacer.setDaemon(true);
            pacer.start();
        } else {
            closedLoop = ClosedLoop.run(plan.outstanding(), Runnable::run, () -> !stopping, this::issueFor);
        }
    }

    /**
     * Stops the load and waits for the operations in flight. An open loop first issues its overdue operations for up to
     * 10 s, and records the waiting time of the rest as their latency.
     *
     * @return whether everything that was issued has its outcome
     */
    public boolean stop(Duration timeout) throws InterruptedException {
        stoppedAtNanos = System.nanoTime();
        stopping = true;
        if (!plan.isOpenLoop()) {
            CountDownLatch ended = new CountDownLatch(1);
            var _ = closedLoop.thenRun(ended::countDown);
            return ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        LockSupport.unpark(pacer);
        pacer.join(Math.min(timeout.toMillis(), CATCHING_UP_MAX.toMillis()));
        pacer.interrupt();
        pacer.join(timeout.toMillis());
        return !pacer.isAlive() && permits.tryAcquire(plan.outstanding(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Stops the load, and throws {@link IllegalStateException} if an operation never completes. */
    public void finish() throws InterruptedException {
        if (!stop(Await.TIMEOUT)) {
            throw new IllegalStateException("operations did not complete within " + Await.TIMEOUT.toSeconds() + " s");
        }
    }

    /** Returns the number of successful operations. */
    public long done() {
        return done.sum();
    }

    /** Returns the number of writes whose condition failed. They count neither as done nor as errors. */
    public long conflicts() {
        return conflicts.sum();
    }

    /** Returns the number of operations that failed without any effect. */
    public long errors() {
        return errors.sum();
    }

    /** Returns the number of operations whose outcome is unknown. */
    public long unknown() {
        return unknown.sum();
    }

    /** Returns the number of open-loop operations that were delayed by the limit on operations in flight. */
    public long delayed() {
        return delayed.sum();
    }

    /** Returns the number of overdue operations that {@link #stop} dropped. They do not count as errors. */
    public long notIssued() {
        return notIssued.sum();
    }

    /** The first failure of any kind, or null. */
    public Throwable firstError() {
        return firstError.get();
    }

    /** Returns the first error that rejected a request as invalid, or null. */
    public Throwable invalid() {
        return invalid.get();
    }

    private void keepPace() {
        long start = System.nanoTime();
        double intervalNanos = TimeUnit.SECONDS.toNanos(1) / plan.opsPerSecond();
        boolean isGivenUp = false;
        for (long i = 0; ; i++) {
            long intended = start + (long) (i * intervalNanos);
            for (long wait = intended - System.nanoTime(); wait > 0 && !stopping; wait = intended - System.nanoTime()) {
                LockSupport.parkNanos(wait);
            }
            if (stopping && intended - stoppedAtNanos > 0) {
                return;
            }
            isGivenUp = isGivenUp || !awaitPermit();
            if (isGivenUp) {
                latencies.recordGivenUp(intended, System.nanoTime());
                notIssued.increment();
            } else {
                issue(clients.get((int) (i % clients.size())), intended, succeeded -> permits.release());
            }
        }
    }

    private boolean awaitPermit() {
        if (!Thread.currentThread().isInterrupted() && permits.tryAcquire()) {
            return true;
        }
        delayed.increment();
        try {
            permits.acquire();
            return true;
        } catch (InterruptedException e) {
            return false; // Only stop() interrupts, when it has waited for long enough.
        }
    }

    /** Issues an operation of a closed loop. The future never fails, because this load outlasts failures. */
    private CompletableFuture<?> issueFor(int caller) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        issue(clients.get(caller % clients.size()), System.nanoTime(), succeeded -> {
            if (succeeded) {
                ended.complete(null);
            } else {
                later.execute(() -> ended.complete(null));
            }
        });
        return ended;
    }

    private void issue(Client client, long intended, Consumer<Boolean> ended) {
        int number = keys.pick();
        String key = keys.name(number);
        boolean write = plan.workload().isWrite(ThreadLocalRandom.current().nextDouble());
        // The operation history is text, so binary values are recorded as empty strings.
        String written = !write ? null : plan.isBinary() ? "" : client.values.next();
        long invoke = System.nanoTime();
        CompletableFuture<?> future = send(client, number, key, write, written);
        var _ = future.whenComplete((response, error) -> {
            if (response instanceof Target.ConditionalResult evaluated && !evaluated.succeeded()) {
                conflicts.increment();
                ended.accept(true); // A conflict needs no pause before the next operation.
                return;
            }
            long returned = System.nanoTime();
            Operation.Outcome outcome = outcome(client.target, error);
            if (outcome == Operation.Outcome.OK) {
                latencies.record(intended, returned, plan.isOpenLoop());
            }
            history.accept(new Operation(
                    key,
                    write ? Operation.Kind.WRITE : Operation.Kind.READ,
                    write || plan.isBinary() ? written : (String) response,
                    invoke,
                    outcome == Operation.Outcome.UNKNOWN ? Operation.NEVER : returned,
                    outcome,
                    client.name));
            ended.accept(outcome == Operation.Outcome.OK);
        });
    }

    /** Sends a write or read. An exception becomes a failed future, so that its caller keeps running. */
    private CompletableFuture<?> send(Client client, int number, String key, boolean write, String written) {
        Target target = client.target;
        try {
            if (plan.isBinary()) {
                return write ? target.setBytes(key, client.values.nextBytes()) : target.getBytes(key);
            }
            return switch (plan.workload()) {
                case CAS -> compareAndSet(target, number, key, written);
                case ADD -> target.increment(key);
                case SET, GET, MIXED, MOSTLY_GET -> write ? target.set(key, written) : target.get(key);
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<Target.ConditionalResult> compareAndSet(
            Target target, int number, String key, String value) {
        return target.compareAndSet(key, revisions.get(number), value).thenApply(evaluated -> {
            revisions.set(number, evaluated.revision());
            return evaluated;
        });
    }

    private Operation.Outcome outcome(Target target, Throwable error) {
        if (error == null) {
            done.increment();
            return Operation.Outcome.OK;
        }
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        firstError.compareAndSet(null, cause);
        Target.Failure failure = target.failure(cause);
        if (failure == Target.Failure.UNKNOWN) {
            unknown.increment();
            return Operation.Outcome.UNKNOWN;
        }
        if (failure == Target.Failure.INVALID) {
            invalid.compareAndSet(null, cause);
        }
        errors.increment();
        return Operation.Outcome.FAIL;
    }
}
