package io.tenure.transport.tls;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The time that the other side of a connection has left. It stops while this node is at work. Confined to the loop. */
public final class Countdown {
    /** A timer that is this late shows that the node was paused. It then gets as long to read what has arrived. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventExecutor loop;
    private final Runnable onExpiry;
    private long leftNanos;
    private long startedNanos;
    private boolean wasExtended;

    /** Null while the countdown is stopped. */
    private Future<?> timer;

    /** Creates a countdown that is stopped. */
    public Countdown(EventExecutor loop, long millis, Runnable onExpiry) {
        this.loop = loop;
        this.onExpiry = onExpiry;
        leftNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Continues with the time that is left. */
    public void start() {
        stop();
        startedNanos = loop.ticker().nanoTime();
        timer = loop.schedule(this::onTimer, leftNanos, TimeUnit.NANOSECONDS);
    }

    public void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
            leftNanos -= loop.ticker().nanoTime() - startedNanos;
        }
    }

    /** Continues with at most this much time. */
    public void shortenTo(long millis) {
        stop();
        leftNanos = Math.min(leftNanos, TimeUnit.MILLISECONDS.toNanos(millis));
        start();
    }

    private void onTimer() {
        stop();
        if (leftNanos < -PAUSE_NANOS && !wasExtended) {
            wasExtended = true;
            leftNanos = PAUSE_NANOS;
            start();
        } else {
            onExpiry.run();
        }
    }
}
