package io.tenure.client.recipes;

import io.tenure.client.Changes;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Page;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.Watch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A lock across processes: a key that is there while somebody holds it. Its holder loses it if it is paused or cut off for longer than
 * the time to live; see {@link HeldKey} for what keeps that harmless. Neither reentrant nor fair.
 */
public final class FencedLock {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final KeepAlive keepAlive;
    private final String key;
    private final String owner;

    /** The lock under that key; {@code owner} is its value while this process holds it, for people. */
    public FencedLock(KeepAlive keepAlive, String key, String owner) {
        this.keepAlive = keepAlive;
        this.key = key;
        this.owner = owner;
    }

    /** Takes it if it is free. Closing the result gives it back. */
    public Optional<HeldKey> tryAcquire() {
        return keepAlive.claim(key, owner);
    }

    /**
     * Waits for it, up to a second longer than {@code patience}; empty if it has not come free. Once the cluster has answered, the wait
     * outlasts an outage, and may then take the client's time-out longer.
     */
    public Optional<HeldKey> acquire(Duration patience) {
        long startNanos = System.nanoTime();
        BooleanSupplier isPatient =
                () -> Duration.ofNanos(System.nanoTime() - startNanos).compareTo(patience) < 0;
        Optional<HeldKey> held = tryAcquire();
        while (held.isEmpty() && isPatient.getAsBoolean()) {
            try {
                awaitChange(isPatient);
                held = tryAcquire();
            } catch (NotDoneException | OutcomeUnknownException e) {
                if (!isPatient.getAsBoolean()
                        || keepAlive.isClosed()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
        return held;
    }

    private void awaitChange(BooleanSupplier isPatient) {
        Page page = keepAlive.client.scan(
                Scan.of(KeyRange.key(key)).withLimit(0).withReadOptions(ReadOptions.of(ReadMode.SESSION)));
        Watch watch = keepAlive.client.watch(KeyRange.key(key), page.position());
        boolean mayBeFree = page.count() == 0;
        while (!mayBeFree && isPatient.getAsBoolean() && !keepAlive.isClosed()) {
            Changes changes = watch.next();
            mayBeFree = changes.isResync() || !changes.entries().isEmpty();
        }
    }
}
