package io.tenure.transport.tls;

import io.netty.channel.Channel;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingDeque;

/**
 * The steps of handshakes that wait for a thread. The queue has at most one task for each open connection, so the
 * limits on connections bound it. A handshake that has begun goes first; otherwise, in a burst, all would be half done
 * when their time is up. Thread-safe.
 */
final class HandshakeQueue {
    /**
     * If more handshakes wait, the newest begins first. The client of the oldest is about to give up, so under lasting
     * overload none would ever finish.
     */
    static final int IN_ORDER_MAX = 64;

    private final BlockingDeque<Steps> queue = new LinkedBlockingDeque<>();

    /**
     * Returns the executor of one connection, for use on its event loop. A task that still waits is dropped when it
     * closes.
     */
    Executor of(Channel channel) {
        Steps steps = new Steps();
        channel.closeFuture().addListener(closed -> steps.cancel());
        return steps;
    }

    /** Runs steps until the thread is interrupted. Several threads may do so. */
    void serve() {
        try {
            while (true) {
                Steps first = queue.peek();
                Steps newest =
                        first != null && !first.hasBegun && queue.size() > IN_ORDER_MAX ? queue.pollLast() : null;
                (newest != null ? newest : queue.take()).run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Steps implements Executor, Runnable {
        /** This connection's handshake step that waits in the queue, or null. */
        private volatile Runnable waiting;

        private volatile boolean hasBegun;

        @Override
        public void execute(Runnable task) {
            waiting = task;
            if (hasBegun) {
                queue.addFirst(this);
            } else {
                queue.addLast(this);
            }
        }

        @Override
        public void run() {
            Runnable task = waiting;
            waiting = null;
            hasBegun = true;
            task.run();
        }

        void cancel() {
            if (waiting != null) {
                queue.remove(this);
            }
        }
    }
}
