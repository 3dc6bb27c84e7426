package io.tenure.client.driver;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that the client's thread completes. A callback that waited for it on that thread would stop the client
 * forever, so such a wait is refused, also for the stages that depend on this future.
 */
public final class ClientFuture<T> extends CompletableFuture<T> {
    /** The thread that completes this future. It is set before the future is handed to the user. */
    private EventExecutor completer;

    public static IllegalStateException blockingInCallback() {
        return new IllegalStateException(
                "a blocking call in a callback would deadlock the client; use the asynchronous methods");
    }

    public void completedBy(EventExecutor thread) {
        completer = thread;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        ClientFuture<U> stage = new ClientFuture<>();
        stage.completedBy(completer);
        return stage;
    }

    @Override
    public T join() {
        refuseDeadlock();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        refuseDeadlock();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        refuseDeadlock();
        return super.get(timeout, unit);
    }

    private void refuseDeadlock() {
        if (!isDone() && completer != null && completer.inEventLoop()) {
            throw blockingInCallback();
        }
    }
}
