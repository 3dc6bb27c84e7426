package io.tenure.client.recipes;

import io.tenure.client.DeniedException;
import io.tenure.client.driver.ClientLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * A daemon thread that repeats one step until it is closed. A refusal of the user or its rights ends it, but no other
 * failure or stray interrupt does.
 */
final class Worker implements AutoCloseable {
    private static final ClientLog log = new ClientLog(Worker.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    /** One step, which may block. It returns false to end the thread. */
    interface Task {
        boolean step() throws InterruptedException;
    }

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread;
    private volatile boolean isClosed;
    private volatile DeniedException denial;

    Worker(String name, Task task) {
        thread = daemon(name, () -> {
            try {
                run(task);
            } finally {
                ended.complete(null);
            }
        });
        thread.start();
    }

    static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    private void run(Task task) {
        boolean hasFailed = false;
        boolean isCheckFailing = false;
        while (continues()) {
            try {
                if (!task.step()) {
                    return;
                }
                hasFailed = false;
                if (isCheckFailing) {
                    isCheckFailing = false;
                    log.info("{} passes the certificate check again", thread.getName());
                }
            } catch (InterruptedException e) {
                log.debug("{} was interrupted", thread.getName(), e);
            } catch (DeniedException e) {
                if (!e.isCertificateFailure()) {
                    log.error("{} has stopped: {}", thread.getName(), e.getMessage());
                    denial = e;
                    return;
                }
                if (!isCheckFailing) {
                    log.warn("{} will retry until the certificates are valid: {}", thread.getName(), e.getMessage());
                }
                isCheckFailing = true;
                LockSupport.parkNanos(isClosed ? 0 : KeepAlive.RETRY_NANOS);
            } catch (RuntimeException | Error e) {
                if (!hasFailed && !isClosed) {
                    log.warn("{} failed and will retry", thread.getName(), e);
                }
                hasFailed = true;
                LockSupport.parkNanos(isClosed ? 0 : KeepAlive.RETRY_NANOS);
            }
        }
    }

    /** Returns the denial that has ended the thread, if any. */
    Optional<DeniedException> denial() {
        return Optional.ofNullable(denial);
    }

    /**
     * Clears the interrupt flag first: {@link #close} sets {@link #isClosed} before it interrupts, so its request is
     * never lost.
     */
    private boolean continues() {
        Thread.interrupted();
        return !isClosed;
    }

    /** Interrupts the thread and waits up to five seconds for its end, unless the thread itself calls. */
    @Override
    public void close() {
        isClosed = true;
        if (Thread.currentThread() != thread) {
            thread.interrupt();
            Uninterruptibly.await(ended, CLOSE_WAIT);
        }
    }
}
