package io.tenure.client.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The end of a {@link HeldKey}, and the futures that report it to the application. It is thread-safe.
 *
 * <p>A caller gets its own future, which it may cancel. A pending one can never be dropped, because its caller may yet
 * attach a callback. So beyond a few, which only polling reaches, callers share one future that they cannot complete.
 * Weak references would lose callbacks, because {@code anyOf} and others attach them without calling the future.
 */
final class KeyEnd {
    private static final int OWN_FUTURES_MAX = 16;

    /**
     * Runs the callbacks. It is not the common pool, which the application may keep busy. It grows, so one blocked
     * callback delays no other.
     */
    private static final Executor CALLBACKS =
            Executors.newCachedThreadPool(work -> Worker.daemon("tenure-key-ended", work));

    private static final Executor CALLBACKS_SOON =
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, CALLBACKS);

    /** It has no callbacks, so neither completing it nor waiting for it runs the application's code. */
    private final CompletableFuture<Void> reached = new CompletableFuture<>();

    private final List<CompletableFuture<Void>> ownFutures = new ArrayList<>();
    private Shared shared;

    boolean isReached() {
        return reached.isDone();
    }

    /** Returns false if the key has ended before. */
    synchronized boolean reach() {
        if (!reached.complete(null)) {
            return false;
        }
        ownFutures.forEach(future -> CALLBACKS.execute(() -> future.complete(null)));
        ownFutures.clear();
        if (shared != null) {
            CALLBACKS.execute(shared::runCallbacks);
        }
        return true;
    }

    void await() throws InterruptedException {
        try {
            reached.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the future of a held key failed unexpectedly", e);
        }
    }

    synchronized CompletableFuture<Void> future() {
        ownFutures.removeIf(CompletableFuture::isDone);
        if (ownFutures.size() < OWN_FUTURES_MAX) {
            return ownFuture();
        }
        if (shared == null) {
            shared = new Shared();
        }
        return shared;
    }

    private synchronized CompletableFuture<Void> ownFuture() {
        if (isReached()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> future = new CompletableFuture<>();
        ownFutures.add(future);
        return future;
    }

    /** A future through which no caller can change or delay what the others see. */
    private final class Shared extends CompletableFuture<Void> {
        /** Each call of {@code complete} runs the remaining callbacks, so another thread takes over if one blocks. */
        void runCallbacks() {
            if (!super.isDone() || getNumberOfDependents() > 0) {
                CALLBACKS_SOON.execute(this::runCallbacks);
                super.complete(null);
            }
        }

        @Override
        public boolean isDone() {
            return reached.isDone();
        }

        @Override
        public Void join() {
            return reached.join();
        }

        @Override
        public Void get() throws InterruptedException, ExecutionException {
            return reached.get();
        }

        @Override
        public Void get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            return reached.get(timeout, unit);
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            return false;
        }

        @Override
        public boolean complete(Void value) {
            return false;
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            return false;
        }

        @Override
        public void obtrudeValue(Void value) {
            // The other callers would take it for the end of the key.
        }

        @Override
        public void obtrudeException(Throwable failure) {
            // The other callers would miss the real end.
        }

        @Override
        public CompletableFuture<Void> completeAsync(Supplier<? extends Void> value, Executor executor) {
            return ownFuture().completeAsync(value, executor);
        }

        @Override
        public CompletableFuture<Void> orTimeout(long timeout, TimeUnit unit) {
            return ownFuture().orTimeout(timeout, unit);
        }

        @Override
        public CompletableFuture<Void> completeOnTimeout(Void value, long timeout, TimeUnit unit) {
            return ownFuture().completeOnTimeout(null, timeout, unit);
        }
    }
}
