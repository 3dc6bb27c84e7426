package io.tenure.bench.harness.load;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/** Gives each key of a plan a value, so that reads find something. */
public final class Preload {
    private static final int OUTSTANDING = 256;

    /** The limit on bytes in flight, which keeps large values from timing out in the queue of a slow store. */
    private static final int OUTSTANDING_BYTES_MAX = 1 << 20;

    private Preload() {}

    /**
     * Writes every key once.
     *
     * @throws CompletionException with the first failure
     */
    public static void run(LoadPlan plan, List<? extends Target> targets) throws InterruptedException {
        run(plan, targets, invokeNanos -> {});
    }

    /** Writes every key once, and passes the start time of each completed write to {@code ended}, on any thread. */
    public static void run(LoadPlan plan, List<? extends Target> targets, LongConsumer ended)
            throws InterruptedException {
        KeyGenerator keys = new KeyGenerator(plan);
        ValueGenerator values = new ValueGenerator("preload", plan);
        int fitting = OUTSTANDING_BYTES_MAX / Math.max(1, plan.valueBytes());
        each(
                plan.keys(),
                Math.max(1, Math.min(OUTSTANDING, fitting)),
                i -> {
                    Target target = targets.get(i % targets.size());
                    return plan.isBinary()
                            ? target.setBytes(keys.name(i), values.nextBytes())
                            : target.set(keys.name(i), values.next());
                },
                ended);
    }

    /** Calls {@code write} for each number below {@code count}, with a limited number of writes in flight. */
    public static void each(int count, IntFunction<CompletableFuture<?>> write, LongConsumer ended)
            throws InterruptedException {
        each(count, OUTSTANDING, write, ended);
    }

    private static void each(int count, int outstanding, IntFunction<CompletableFuture<?>> write, LongConsumer ended)
            throws InterruptedException {
        Semaphore permits = new Semaphore(outstanding);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < count && failure.get() == null; i++) {
            permits.acquire();
            long invokeNanos = System.nanoTime();
            CompletableFuture<?> written = write.apply(i);
            var _ = written.whenComplete((response, error) -> {
                if (error != null) {
                    failure.compareAndSet(null, error);
                }
                ended.accept(invokeNanos);
                permits.release();
            });
        }
        permits.acquire(outstanding);
        Throwable error = failure.get();
        if (error != null) {
            throw error instanceof CompletionException completion ? completion : new CompletionException(error);
        }
    }
}
