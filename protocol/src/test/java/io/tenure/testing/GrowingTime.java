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

    /** A step or an assertion that shows progress. */
    @FunctionalInterface
    public interface Progress {
        void check() throws Exception;
    }

    /** Runs a check that too short a time can fail. Results, such as the outcome of a write, belong outside of it. */
    public static void needsTime(Progress progress) throws InterruptedException {
        try {
            progress.check();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | AssertionError e) {
            throw new TooShort(e);
        }
    }

    private static final class TooShort extends AssertionError {
        private static final long serialVersionUID = 1;

        TooShort(Throwable cause) {
            super(cause);
        }
    }

    /**
     * Repeats the attempt with four times as much time while a check in {@link #needsTime} fails. It must pass once it
     * has 20 s or more. Any other failure ends the test at once.
     */
    public static void fromMillis(long firstMillis, Attempt attempt) {
        for (Duration time = Duration.ofMillis(firstMillis); ; time = time.multipliedBy(4)) {
            try {
                attempt.run(time);
                return;
            } catch (TooShort e) {
                if (time.compareTo(SUFFICIENT) >= 0) {
                    throw new AssertionError("failed even with " + time.toMillis() + " ms", e.getCause());
                }
                System.err.println("repeating an attempt that failed with " + time.toMillis() + " ms: " + e.getCause());
            } catch (Exception e) {
                throw new AssertionError("failed with " + time.toMillis() + " ms", e);
            }
        }
    }
}
