package io.tenure.client.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The end of a {@link HeldKey}, and the futures that report it to the application. It is thread-safe.
 *
 * <p>Each call gets its own future, which it may cancel. A pending one can never be dropped, because its caller may yet
 * attach a callback. Weak references would lose callbacks, because {@code anyOf} and others attach them without calling
 * the future. So polling would fill the heap. A thread that keeps leaving its futures unused therefore gets a shared
 * one, which it cannot complete. Other threads do not notice that.
 */
final class KeyEnd {
    static final int UNUSED_PER_THREAD_MAX = 1024;

    private final CallbackThreads callbacks;

    /** It has no callbacks, so neither completing it nor waiting for it runs the application's code. */
    private final CompletableFuture<Void> reached = new CompletableFuture<>();

    private final List<Own> ownFutures = new ArrayList<>();
    /** The futures of each thread that had no callback when they were last checked. */
    private final Map<Thread, List<Own>> unusedByThread = new WeakHashMap<>();

    private int callsSinceSweep;

    private Shared shared;

    KeyEnd(CallbackThreads callbacks) {
        this.callbacks = callbacks;
    }

    boolean isReached() {
        return reached.isDone();
    }

    /** Returns false if the key has ended before. */
    synchronized boolean reach() {
        if (!reached.complete(null)) {
            return false;
        }
        List<Own> pending = List.copyOf(ownFutures);
        if (!pending.isEmpty()) {
            callbacks.execute(() -> pending.forEach(this::complete));
        }
        ownFutures.clear();
        unusedByThread.clear();
        if (shared != null) {
            callbacks.execute(shared::runCallbacks);
        }
        return true;
    }

    /** Only a future with callbacks needs a thread of its own, because those may block. */
    private void complete(Own future) {
        if (future.getNumberOfDependents() == 0) {
            future.complete(null);
        } else {
            callbacks.execute(() -> future.complete(null));
        }
    }

    void await() throws InterruptedException {
        try {
            reached.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the future of a held key failed unexpectedly", e);
        }
    }

    synchronized CompletableFuture<Void> future() {
        if (isReached()) {
            return CompletableFuture.completedFuture(null);
        }
        List<Own> unused = unusedByThread.computeIfAbsent(Thread.currentThread(), thread -> new ArrayList<>());
        // A thread that does not poll has usually used its last future, so its list stays short.
        if (!unused.isEmpty() && !unused.get(unused.size() - 1).isUnused()) {
            unused.remove(unused.size() - 1);
        }
        if (unused.size() >= UNUSED_PER_THREAD_MAX) {
            unused.removeIf(Predicate.not(Own::isUnused));
        }
        if (unused.size() >= UNUSED_PER_THREAD_MAX) {
            shared = shared == null ? new Shared() : shared;
            return shared;
        }
        Own own = newOwn();
        unused.add(own);
        return own;
    }

    /** Forgets the futures that their callers have completed. The cost of that is spread over many calls. */
    private void sweepIfDue() {
        if (++callsSinceSweep > ownFutures.size() / 2) {
            callsSinceSweep = 0;
            ownFutures.removeIf(CompletableFuture::isDone);
        }
    }

    private synchronized CompletableFuture<Void> ownFuture() {
        return isReached() ? CompletableFuture.completedFuture(null) : newOwn();
    }

    private Own newOwn() {
        sweepIfDue();
        Own future = new Own();
        ownFutures.add(future);
        return future;
    }

    /** The future of one call. A cancelled copy stays attached to it, but does not count as a use. */
    private static final class Own extends CompletableFuture<Void> {
        private final AtomicInteger endedCopies = new AtomicInteger();

        @Override
        public CompletableFuture<Void> copy() {
            CompletableFuture<Void> copy = super.copy();
            var _ = copy.whenComplete((nothing, failure) -> endedCopies.incrementAndGet());
            return copy;
        }

        boolean isUnused() {
            return !isDone() && getNumberOfDependents() <= endedCopies.get();
        }
    }

    /** A future through which no caller can change or delay what the others see. */
    private final class Shared extends CompletableFuture<Void> {
        /** An ordinary copy would stay attached to this future after it was cancelled. */
        @Override
        public CompletableFuture<Void> copy() {
            return ownFuture();
        }
        /** Each call of {@code complete} runs the remaining callbacks, so another thread takes over if one blocks. */
        void runCallbacks() {
            if (!super.isDone() || getNumberOfDependents() > 0) {
                callbacks.executeSoon(this::runCallbacks);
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
