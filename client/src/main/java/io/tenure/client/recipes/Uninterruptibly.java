package io.tenure.client.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits without reacting to interrupts, because a cancelled task must still finish its cleanup. */
final class Uninterruptibly {
    private Uninterruptibly() {}

    /** Returns when the future is complete or the time is up. The thread's interrupt flag is kept. */
    static void await(CompletableFuture<?> future, Duration longest) {
        CountDownLatch done = new CountDownLatch(1);
        var _ = future.whenComplete((result, failure) -> done.countDown());
        long endNanos = System.nanoTime() + longest.toNanos();
        boolean wasInterrupted = false;
        for (boolean isOver = false; !isOver; ) {
            try {
                isOver = done.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                        || System.nanoTime() - endNanos >= 0;
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
