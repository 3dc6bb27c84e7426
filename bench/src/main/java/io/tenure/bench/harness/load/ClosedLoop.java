package io.tenure.bench.harness.load;

import io.tenure.bench.harness.process.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/** Callers that each keep one operation in flight. The first failure stops all of them. */
public final class ClosedLoop {
    private final BooleanSupplier continues;
    private final IntFunction<CompletableFuture<?>> operation;
    private final AtomicInteger running;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ClosedLoop(int callers, BooleanSupplier continues, IntFunction<CompletableFuture<?>> operation) {
        this.continues = continues;
        this.operation = operation;
        running = new AtomicInteger(callers);
    }

    /**
     * Starts each caller's first operation on {@code starter}, and each further one on the thread that completed the
     * previous one. So operations may block if {@code starter} gives each caller a thread.
     *
     * @param continues is asked after each operation whether its caller starts another
     * @param operation starts an operation for the caller with this number
     * @return a future that completes when all callers have ended, or fails with the first failure
     */
    public static CompletableFuture<Void> run(
            int callers, Executor starter, BooleanSupplier continues, IntFunction<CompletableFuture<?>> operation) {
        ClosedLoop loop = new ClosedLoop(callers, continues, operation);
        for (int number = 0; number < callers; number++) {
            starter.execute(loop.new Caller(number));
        }
        return callers == 0 ? CompletableFuture.completedFuture(null) : loop.ended;
    }

    /** Runs an operation for each number below {@code count}, and waits for all while they make progress. */
    public static void forEach(int count, int inFlight, Executor starter, IntFunction<CompletableFuture<?>> operation)
            throws InterruptedException {
        int callers = Math.min(count, inFlight);
        AtomicInteger unclaimed = new AtomicInteger(count - callers);
        AtomicInteger next = new AtomicInteger();
        CompletableFuture<Void> ended = run(
                callers, starter, () -> unclaimed.getAndDecrement() > 0, _ -> operation.apply(next.getAndIncrement()));
        int begun = 0;
        while (!hasEnded(ended, Await.TIMEOUT)) {
            if (next.get() == begun) {
                throw missing(Await.TIMEOUT);
            }
            begun = next.get();
        }
    }

    /** Waits for the end of a loop. Throws an {@link IllegalStateException} if it fails or the time is up. */
    public static void await(CompletableFuture<?> ended, Duration timeout) throws InterruptedException {
        if (!hasEnded(ended, timeout)) {
            throw missing(timeout);
        }
    }

    private static boolean hasEnded(CompletableFuture<?> ended, Duration timeout) throws InterruptedException {
        try {
            ended.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IllegalStateException wrong ? wrong : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            return false;
        }
    }

    private static IllegalStateException missing(Duration timeout) {
        return new IllegalStateException("a response is missing after " + timeout.toSeconds() + " s");
    }

    private final class Caller implements Runnable, BiConsumer<Object, Throwable> {
        private final int number;
        private final AtomicInteger due = new AtomicInteger();

        Caller(int number) {
            this.number = number;
        }

        /** Operations that complete immediately are handled in a loop, so the stack does not grow. */
        @Override
        public void run() {
            if (due.getAndIncrement() > 0) {
                return;
            }
            try {
                do {
                    var _ = operation.apply(number).whenComplete(this);
                } while (due.decrementAndGet() > 0);
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        }

        @Override
        public void accept(Object result, Throwable failure) {
            if (failure != null) {
                ended.completeExceptionally(failure);
            } else if (!ended.isDone() && continues.getAsBoolean()) {
                run();
            } else if (running.decrementAndGet() == 0) {
                ended.complete(null);
            }
        }
    }
}
