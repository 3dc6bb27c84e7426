package io.tenure.stage;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Runs steps in order on an executor, while the caller prepares a bounded amount of further steps. After a step fails,
 * no other runs, and its exception is rethrown to the caller. Confined to the caller's thread.
 */
public final class TaskPipeline {
    private record Step(CompletableFuture<Void> done, long bytes) {}

    private final Executor executor;
    private final long aheadBytesMax;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private long aheadBytes;

    public TaskPipeline(Executor executor, long aheadBytesMax) {
        this.executor = executor;
        this.aheadBytesMax = aheadBytesMax;
    }

    /** Adds a step that retains {@code bytes} of memory until it has run. */
    public void add(long bytes, Runnable step) {
        last = last.thenRunAsync(step, executor);
        steps.add(new Step(last, bytes));
        aheadBytes += bytes;
        while (!steps.isEmpty()
                && (aheadBytes > aheadBytesMax || steps.peek().done.isDone())) {
            awaitOldest();
        }
    }

    /** Waits for all steps. Their effects are then visible to the caller. */
    public void finish() {
        while (!steps.isEmpty()) {
            awaitOldest();
        }
    }

    /** Waits until no step runs, and reports no failure. It is for a caller that has failed itself. */
    public void awaitIdle() {
        last.exceptionally(_ -> null).join();
    }

    private void awaitOldest() {
        Step oldest = steps.remove();
        aheadBytes -= oldest.bytes;
        await(oldest.done);
    }

    /** Waits for work of another thread, and throws what that threw. */
    public static void await(CompletableFuture<?> work) {
        try {
            work.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
