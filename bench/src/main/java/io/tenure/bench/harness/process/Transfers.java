package io.tenure.bench.harness.process;

import io.tenure.client.NotDoneException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Moves leadership as a step of a setup. Code that tests or measures the transfer itself must call the SDK directly.
 */
public final class Transfers {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private Transfers() {}

    /**
     * Repeats a transfer until it is done, because it can time out on an overloaded machine. Each failed attempt is
     * reported on standard error.
     *
     * @throws NotDoneException if the transfer still fails after {@link Await#TIMEOUT}
     */
    public static void retry(Runnable transfer) throws InterruptedException {
        retry(transfer, Await.TIMEOUT, System.err::println);
    }

    static void retry(Runnable transfer, Duration timeout, Consumer<String> warnings) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                transfer.run();
                return;
            } catch (NotDoneException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                warnings.accept("retrying a leadership transfer that was " + e.getMessage());
                Await.pause(RETRY_PAUSE);
            }
        }
    }
}
