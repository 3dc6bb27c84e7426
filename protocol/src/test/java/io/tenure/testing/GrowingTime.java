package io.tenure.testing;

import java.time.Duration;

/**
 * For a test that waits until a real timeout or measurement ends, and needs some progress before that. No fixed time is
 * both short on an idle machine and sufficient on a busy one.
 */
public final class GrowingTime {
    private static final Duration SUFFICIENT = Duration.ofSeconds(20);

    private GrowingTime() {}

    /** A part of a test that can be repeated. */
    @FunctionalInterface
    public interface Attempt {
        void run(Duration time) throws Exception;
    }

    /** Runs assertions that no lack of time can excuse. Their failure ends the test without another attempt. */
    public static void always(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            throw new Violation(e);
        }
    }

    private static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1;

        Violation(AssertionError cause) {
            super(cause);
        }
    }

    /** Repeats the attempt with four times as much time until it passes. It must pass once it has 20 s or more. */
    public static void fromMillis(long firstMillis, Attempt attempt) {
        for (Duration time = Duration.ofMillis(firstMillis); ; time = time.multipliedBy(4)) {
            try {
                attempt.run(time);
                return;
            } catch (Violation e) {
                throw e;
            } catch (Exception | AssertionError e) {
                if (time.compareTo(SUFFICIENT) >= 0 || e instanceof InterruptedException) {
                    throw new AssertionError("failed even with " + time.toMillis() + " ms", e);
                }
                System.err.println("repeating an attempt that failed with " + time.toMillis() + " ms: " + e);
            }
        }
    }
}
