package io.tenure.api.redis.script.lua;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action when a time limit is exceeded. Thousands of scripts a second set and clear it, so it wakes its thread
 * only about once per limit. Thread-safe.
 */
final class Alarm {
    private final ScheduledExecutorService timer;

    /** Null while the alarm is not set. */
    private Runnable action;

    private long dueNanos;

    /** Null unless a check is scheduled, which is then due at {@link #checkNanos}. */
    private ScheduledFuture<?> check;

    private long checkNanos;

    Alarm(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** {@code atNanos} is a value of {@link System#nanoTime}. */
    synchronized void set(long atNanos, Runnable onExceeded) {
        action = onExceeded;
        dueNanos = atNanos;
        if (check == null || dueNanos - checkNanos < 0) {
            schedule();
        }
    }

    /** Cancels the alarm. The action does not run after this has returned. */
    synchronized void clear() {
        action = null;
    }

    private void schedule() {
        if (check != null) {
            check.cancel(false);
        }
        checkNanos = dueNanos;
        check = timer.schedule(this::check, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private synchronized void check() {
        check = null;
        if (action != null && dueNanos - System.nanoTime() > 0) {
            schedule();
        } else if (action != null) {
            action.run();
        }
    }
}
