package io.tenure.examples;

import io.tenure.client.TenureClient;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets one process at a time write a report. A process that has lost the lock cannot overwrite the report of the next
 * one.
 */
public final class FencedReport {
    static final String LOCK = "examples/locks/report";
    static final String REPORT = "examples/report";

    /** How an attempt to write the report ended. */
    public enum Result {
        WRITTEN,
        LOCK_BUSY,
        LOCK_LOST
    }

    private final TenureClient client;
    private final FencedLock lock;

    public FencedReport(TenureClient client, KeepAlive keepAlive, String owner) {
        this.client = client;
        this.lock = new FencedLock(keepAlive, LOCK, owner);
    }

    /** Waits for the lock, computes the report, and stores it if the lock is still held. */
    public Result write(Duration waitTime, Supplier<String> computation) {
        Optional<HeldKey> acquired = lock.acquire(waitTime);
        if (acquired.isEmpty()) {
            return Result.LOCK_BUSY;
        }
        try (HeldKey held = acquired.get()) {
            String report = computation.get();
            // The lock can expire during any pause, even right after a call of isHeld().
            // With the guard, the cluster checks the lock and writes in one step.
            // To protect another system, send it held.token().
            return client.set(REPORT, report, held.guard()).held() ? Result.WRITTEN : Result.LOCK_LOST;
        }
    }

    /** Writes one report, and prints the result. */
    public static void main(String[] arguments) {
        String addresses = arguments.length > 0 ? arguments[0] : "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";
        String owner = "process-" + ProcessHandle.current().pid();
        try (TenureClient client = TenureClient.connect(addresses);
                KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(15))) {
            FencedReport report = new FencedReport(client, keepAlive, owner);
            System.out.println(report.write(Duration.ofSeconds(30), () -> "written by " + owner));
        }
    }
}
