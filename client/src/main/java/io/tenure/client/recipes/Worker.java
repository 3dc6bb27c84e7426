package io.tenure.client.recipes;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A daemon thread that takes one step again and again until it is closed, and outlasts a cluster that can't be reached. */
final class Worker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Worker.class);
    private static final long RETRY_MILLIS = 200;

    /** Blocks for a while; false if it was the last. */
    interface Task {
        boolean step() throws InterruptedException;
    }

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    Worker(String name, Task task) {
        thread = new Thread(() -> run(task), name);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(Task task) {
        try {
            boolean hasFailed = false;
            while (!closed.await(hasFailed ? RETRY_MILLIS : 0, TimeUnit.MILLISECONDS)) {
                try {
                    if (!task.step()) {
                        return;
                    }
                    hasFailed = false;
                } catch (RuntimeException e) {
                    if (!hasFailed && closed.getCount() > 0) {
                        log.warn("{} tries again", Thread.currentThread().getName(), e);
                    }
                    hasFailed = true;
                }
            }
        } catch (InterruptedException e) {
            log.debug("closed", e);
        }
    }

    /** Waits for the end of the thread, unless that calls. */
    @Override
    public void close() {
        closed.countDown();
        if (Thread.currentThread() == thread) {
            return;
        }
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
