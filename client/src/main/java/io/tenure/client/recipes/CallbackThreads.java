package io.tenure.client.recipes;

import io.tenure.client.driver.ClientLog;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the callbacks of ended keys. It is not the common pool, which the application may keep busy. It grows, so one
 * blocked callback delays no other. While the system can start no thread, a spare one runs the callbacks in turn,
 * because a holder must learn of its loss even then. Thread-safe.
 */
final class CallbackThreads implements Executor {
    static final CallbackThreads OF_PROCESS = new CallbackThreads(work -> Worker.daemon("tenure-key-ended", work));

    private static final ClientLog log = new ClientLog(CallbackThreads.class);

    private final Executor pool;
    private final ScheduledThreadPoolExecutor spare;

    /** The callbacks for which the pool has had no thread. */
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean lacksThreads = new AtomicBoolean();
    private int users;

    CallbackThreads(ThreadFactory threads) {
        pool = Executors.newCachedThreadPool(threads);
        spare = new ScheduledThreadPoolExecutor(1, threads);
        spare.setKeepAliveTime(1, TimeUnit.MINUTES);
    }

    /** Keeps the spare thread until a matching call of {@link #release}. */
    synchronized void retain() {
        spare.allowCoreThreadTimeOut(false);
        spare.prestartCoreThread();
        users++;
    }

    synchronized void release() {
        spare.allowCoreThreadTimeOut(--users == 0);
    }

    @Override
    public void execute(Runnable callback) {
        try {
            pool.execute(callback);
            lacksThreads.set(false);
        } catch (OutOfMemoryError noThread) {
            if (!lacksThreads.getAndSet(true)) {
                log.warn(
                        "the callbacks of ended keys share one thread, because no other can be started: {}",
                        noThread.toString());
            }
            waiting.add(callback);
            spare.execute(this::runWaiting);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task throws nothing.
    void executeSoon(Runnable callback) {
        spare.schedule(() -> execute(callback), 10, TimeUnit.MILLISECONDS);
    }

    private void runWaiting() {
        for (Runnable callback = waiting.poll(); callback != null; callback = waiting.poll()) {
            callback.run();
        }
    }

    /** Tries again to start threads for the callbacks that wait behind a blocked one. */
    void retry() {
        for (int left = waiting.size(); left > 0; left--) {
            Optional.ofNullable(waiting.poll()).ifPresent(this::execute);
        }
    }
}
