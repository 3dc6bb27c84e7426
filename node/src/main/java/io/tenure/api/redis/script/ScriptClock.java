package io.tenure.api.redis.script;

import io.tenure.stage.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The clock for the deadlines of scripts. It leaves out the interpreter's start, so that the first script does not time
 * out. Thread-safe.
 */
final class ScriptClock {
    private final Clock clock;
    private final ScriptEngine engine;
    private final long startNanos;

    ScriptClock(Clock clock, ScriptEngine engine) {
        this.clock = clock;
        this.engine = engine;
        startNanos = clock.nanoTime();
    }

    long nowNanos() {
        return clock.nanoTime() - startNanos - engine.startupNanos();
    }

    boolean isLate(Submission submission) {
        return submission.isOverdue || nowNanos() >= submission.deadlineNanos;
    }

    /**
     * Returns the time until the deadline. It is rounded up, so that a request that times out ends after the deadline.
     */
    int millisUntil(long deadlineNanos) {
        return (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos())) + 1;
    }
}
