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
    private final BlockingDeque<Runnable> queue = new LinkedBlockingDeque<>();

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
                queue.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Steps implements Executor, Runnable {
        /** This connection's handshake step that waits in the queue, or null. */
        private volatile Runnable waiting;

        private boolean hasBegun;

        @Override
        public void execute(Runnable task) {
            waiting = task;
            if (hasBegun) {
                queue.addFirst(this);
            } else {
                hasBegun = true;
                queue.addLast(this);
            }
        }

        @Override
        public void run() {
            Runnable task = waiting;
            waiting = null;
            task.run();
        }

        void cancel() {
            if (waiting != null) {
                queue.remove(this);
            }
        }
    }
}
