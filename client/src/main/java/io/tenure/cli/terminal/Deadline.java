package io.tenure.cli.terminal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A moment on the monotonic clock. It does not overflow, however long a time the user has given. */
public record Deadline(long startNanos, long lengthNanos) {
    public static Deadline after(Duration time) {
        return new Deadline(System.nanoTime(), TimeUnit.NANOSECONDS.convert(time));
    }

    public long remainingNanos() {
        return lengthNanos - (System.nanoTime() - startNanos);
    }

    public boolean hasPassed() {
        return remainingNanos() <= 0;
    }
}
