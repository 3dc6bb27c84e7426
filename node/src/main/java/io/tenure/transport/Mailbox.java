package io.tenure.transport;

import io.netty.channel.EventLoop;
import io.tenure.stage.WakeupFlag;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/**
 * Carries tasks to one event loop from others, in the order of each sender. Waking a thread costs as much as several
 * requests, so a sender wakes the receiver only once for a whole batch. Each connection's flow control bounds the
 * queue.
 */
public final class Mailbox {
    /** After this time, the receiver serves its sockets and timers before it continues. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int TASKS_BETWEEN_CHECKS = 16;

    private final ManyToOneConcurrentLinkedQueue<Runnable> tasks = new ManyToOneConcurrentLinkedQueue<>();
    private final WakeupFlag wakeupFlag = new WakeupFlag();
    private final Runnable turn = this::turn;
    private final EventLoop receiver;
    private final Consumer<Throwable> onFailure;

    /** {@code onFailure} receives what a task throws. The later tasks still run. */
    public Mailbox(EventLoop receiver, Consumer<Throwable> onFailure) {
        this.receiver = receiver;
        this.onFailure = onFailure;
    }

    /** Returns an executor that only {@code sender} may use. A batch ends when that loop has done its current work. */
    public Executor from(EventLoop sender) {
        return new Executor() {
            private boolean isBatchOpen;

            private void endBatch() {
                isBatchOpen = false;
                wake();
            }

            @Override
            public void execute(Runnable task) {
                tasks.offer(task);
                if (!isBatchOpen) {
                    sender.execute(this::endBatch);
                    isBatchOpen = true;
                }
            }
        };
    }

    private void wake() {
        if (wakeupFlag.set() && !receiver.isShuttingDown()) {
            receiver.execute(turn);
        }
    }

    private void turn() {
        wakeupFlag.clear();
        long startNanos = System.nanoTime();
        int count = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
            }
            if (++count % TASKS_BETWEEN_CHECKS == 0 && System.nanoTime() - startNanos >= TURN_NANOS) {
                wake();
                return;
            }
        }
    }
}
