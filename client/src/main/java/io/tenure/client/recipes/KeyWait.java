package io.tenure.client.recipes;

import io.tenure.client.CallInterruptedException;
import io.tenure.client.Changes;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Page;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.client.driver.ClientLog;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One thread's wait for a key, which continues through outages until its timeout. */
final class KeyWait {
    private static final ClientLog log = new ClientLog(KeyWait.class);

    private final KeepAlive keepAlive;
    private final Supplier<Duration> patience;
    private final long startNanos = System.nanoTime();
    private boolean hasWarnedOfNoTtl;

    KeyWait(KeepAlive keepAlive, Duration patience) {
        this(keepAlive, () -> patience);
    }

    /** A wait whose timeout may change while it runs. */
    KeyWait(KeepAlive keepAlive, Supplier<Duration> patience) {
        this.keepAlive = keepAlive;
        this.patience = patience;
    }

    boolean isOver() {
        return !remaining().isPositive();
    }

    Duration remaining() {
        Duration whole = patience.get();
        return whole.isPositive() ? whole.minusNanos(System.nanoTime() - startNanos) : Duration.ZERO;
    }

    /**
     * Runs the attempt at least once, and until it returns a key. If the last attempt fails, its exception is thrown.
     */
    Optional<HeldKey> repeat(Supplier<Optional<HeldKey>> attempt) {
        boolean hasFailed = false;
        while (true) {
            keepAlive.checkMayContinue();
            try {
                Optional<HeldKey> held = attempt.get();
                if (held.isPresent() || isOver()) {
                    return held;
                }
                hasFailed = false;
            } catch (NotDoneException | OutcomeUnknownException e) {
                if (e.isInterrupted()) {
                    // An attempt leaves no key behind, so the caller has no outcome to ask for.
                    throw new CallInterruptedException();
                }
                boolean isClusterGone = e instanceof NotDoneException notDone && notDone.isClusterGone();
                if (KeepAlive.isDenial(e) || isClusterGone || isOver()) {
                    throw e;
                }
                if (!hasFailed && !keepAlive.isClosed()) {
                    log.warn("a request failed while waiting for a key; retrying: {}", e.getMessage());
                }
                hasFailed = true;
                LockSupport.parkNanos(KeepAlive.RETRY_NANOS);
            }
        }
    }

    /** Returns true once the key may be absent, and false if the wait ends first. */
    boolean untilAbsent(String key, BooleanSupplier endsEarly) {
        KeyRange range = KeyRange.key(key);
        Page page =
                keepAlive.background.scan(Scan.of(range).keysOnly().withReadOptions(ReadOptions.of(ReadMode.SESSION)));
        if (!hasWarnedOfNoTtl && page.entries().stream().anyMatch(entry -> !entry.hasTimeToLive())) {
            hasWarnedOfNoTtl = true;
            log.warn(
                    "the awaited key \"{}\" has no TTL, so it will not expire; delete it only if it is an abandoned lock",
                    OneLine.of(key, Limits.REASON_CHARS_MAX));
        }
        return page.count() == 0 || untilChanged(range, page.position(), endsEarly);
    }

    /** Returns true once the range may have changed after that position, and false if the wait ends first. */
    boolean untilChanged(KeyRange range, WatchPosition after, BooleanSupplier endsEarly) {
        Watch watch = keepAlive.background.watch(range, after);
        while (!isOver() && !endsEarly.getAsBoolean()) {
            keepAlive.checkMayContinue();
            if (awaitChange(watch)) {
                return true;
            }
        }
        return false;
    }

    private static boolean awaitChange(Watch watch) {
        try {
            Changes changes = watch.next();
            return changes.isResync() || !changes.entries().isEmpty();
        } catch (InvalidRequestException e) {
            if (watch.failure().isEmpty()) {
                throw e;
            }
            log.warn("the wait for a key starts again: {}", e.getMessage());
            return true;
        }
    }
}
