package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Starts many clients at the same instant, each on a thread of its own. */
final class SimultaneousStart {
    private SimultaneousStart() {}

    /**
     * Returns the time from that instant until the last start has ended.
     *
     * @throws IllegalStateException after {@link Await#TIMEOUT}; the remaining starts are then interrupted
     */
    static Duration run(List<Runnable> starts) throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        CountDownLatch ready = new CountDownLatch(starts.size());
        // A future wakes all its waiters from one thread. With a latch, each would have to wake the next.
        CompletableFuture<Void> signal = new CompletableFuture<>();
        try {
            Runnable awaitSignal = () -> {
                ready.countDown();
                signal.join();
            };
            List<CompletableFuture<Void>> ends = CompletableFuture.supplyAsync(
                            () -> launch(starts, awaitSignal, threads), threads)
                    .join();
            ready.await();
            long startNanos = System.nanoTime();
            signal.complete(null);
            awaitAll(ends);
            return Duration.ofNanos(System.nanoTime() - startNanos);
        } finally {
            signal.cancel(false);
            threads.shutdownNow();
        }
    }

    /** The new threads inherit the low priority of the calling one. */
    private static List<CompletableFuture<Void>> launch(
            List<Runnable> starts, Runnable awaitSignal, ExecutorService threads) {
        CpuPriorities.lowerOwnThread();
        return starts.stream()
                .map(start -> CompletableFuture.runAsync(
                        () -> {
                            awaitSignal.run();
                            start.run();
                        },
                        threads))
                .toList();
    }

    private static void awaitAll(List<CompletableFuture<Void>> ends) {
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        long unfinished = ends.stream().filter(end -> !end.isDone()).count();
        if (unfinished > 0) {
            throw new IllegalStateException(
                    unfinished + " clients had not started after " + Await.TIMEOUT.toSeconds() + " s");
        }
    }
}
