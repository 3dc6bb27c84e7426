package io.tenure.client.recipes;

import io.tenure.client.Condition;
import io.tenure.client.Step;
import io.tenure.client.driver.ClientLog;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.SleepClock;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A key that a {@link KeepAlive} renews for this process, such as a lock or a leadership. It is thread-safe.
 *
 * <p>A process can be paused right after {@link #isHeld} returned true, and lose the key meanwhile. Protect writes to
 * Tenure with {@link #guard}, and requests to other systems with {@link #token}.
 */
public final class HeldKey implements AutoCloseable {
    /** Determines when an unreleased key is considered lost. */
    enum Kind {
        /** A lock, which is considered lost as soon as it may have expired. Applications get only this kind. */
        EXCLUSIVE,
        /**
         * A key that only shows that the process is alive, so it is renewed until the cluster reports that it is gone.
         */
        PRESENCE
    }

    private static final ClientLog log = new ClientLog(HeldKey.class);

    /** How long a lock that has expired only by the wall clock waits for the response to its renewal. */
    private static final long AFTER_SLEEP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A longer value is not compared in renewals, which must stay small. */
    private static final int OWNER_BYTES_MAX = 256;

    final String key;
    final Kind kind;

    /** The size of the key and of {@link #owner}, which each renewal sends. */
    final int sentBytes;

    final int valueBytes;
    final AtomicInteger renewalsInFlight = new AtomicInteger();

    /** The highest log index at which the key was created or renewed. */
    final AtomicLong confirmedIndex;

    volatile boolean wasRenewed;

    /** Whether the cluster has lost its data since, so that another holder may have the same token. */
    volatile boolean isTokenVoid;

    private final KeepAlive keepAlive;
    private final long token;

    /** The value of a lock, or null if it is not compared. */
    private final String owner;

    private final KeyEnd end;

    /** A time of the {@link SleepClock}. */
    private long heldUntilNanos;

    /** Like {@link #heldUntilNanos}, but without the time in which a renewal is awaited after a sleep. */
    private long confirmedUntilNanos;

    private long knownSleptNanos;

    HeldKey(KeepAlive keepAlive, Kind kind, String key, String value, long token, long heldUntilNanos) {
        this.keepAlive = keepAlive;
        end = new KeyEnd(keepAlive.callbacks);
        this.kind = kind;
        this.key = key;
        this.token = token;
        confirmedIndex = new AtomicLong(token);
        this.heldUntilNanos = heldUntilNanos;
        confirmedUntilNanos = heldUntilNanos;
        knownSleptNanos = keepAlive.clock.sleptNanos();
        valueBytes = value.getBytes(StandardCharsets.UTF_8).length;
        owner = kind == Kind.EXCLUSIVE && valueBytes <= OWNER_BYTES_MAX ? value : null;
        sentBytes = key.getBytes(StandardCharsets.UTF_8).length + (owner == null ? 0 : valueBytes);
    }

    /**
     * Limits a renewal or deletion to this holder's key. A recreated cluster may give another holder the same token.
     */
    Step ifOwned(Step step) {
        return owner == null ? step.onlyIf(guard()) : step.onlyIf(guard()).onlyIf(Condition.hasValue(key, owner));
    }

    /** Returns the fencing token, which is the key's revision. Each later holder gets a larger token. */
    public long token() {
        return token;
    }

    /**
     * Returns a condition that succeeds only while the key belongs to this holder. Add it to each write that needs the
     * lock.
     */
    public Condition guard() {
        return Condition.hasRevision(key, token);
    }

    /**
     * Returns true if the key is not released and, by this process's clocks, cannot have expired yet. Once false, it
     * stays false. If the wall clock has jumped beyond the TTL, as it does when the machine has slept, this method
     * waits for the cluster's response to a renewal, for at most two seconds.
     */
    public synchronized boolean isHeld() {
        boolean wasInterrupted = false;
        long leftNanos = leftNanos();
        while (leftNanos > 0 && kind == Kind.EXCLUSIVE && confirmedUntilNanos - keepAlive.clock.nowNanos() <= 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } catch (InterruptedException e) {
                wasInterrupted = true; // Neither result would be true yet, and the wait is short.
            }
            leftNanos = leftNanos();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return leftNanos > 0;
    }

    /** Whether a renewal can still keep the key. It never waits. */
    boolean hasTimeLeft() {
        return leftNanos() > 0;
    }

    /**
     * Returns a future that completes when the key is lost or released. Its callbacks run on their own thread and may
     * block. A callback that is attached after the end runs at once, on the calling thread.
     *
     * <p>Each call returns a future of its own, however many callers there are. Cancel that future itself, not a stage
     * that depends on it, when you no longer need it. That never affects other callers. Use {@link #isHeld} for
     * polling: a thread that has left 1,024 results pending without a callback gets a shared future, which ignores
     * {@code cancel} and {@code complete}.
     */
    public CompletableFuture<Void> ended() {
        return end.future();
    }

    synchronized long leftNanos() {
        if (end.isReached()) {
            return 0;
        }
        if (kind == Kind.PRESENCE) {
            return Long.MAX_VALUE;
        }
        long sleptNanos = keepAlive.clock.sleptNanos();
        long awakeNanos = System.nanoTime();
        long leftIfAwakeNanos = heldUntilNanos - knownSleptNanos - awakeNanos;
        long leftIfSleptNanos = heldUntilNanos - sleptNanos - awakeNanos;
        long leftNanos = Math.max(leftIfSleptNanos, Math.min(leftIfAwakeNanos, AFTER_SLEEP_NANOS));
        heldUntilNanos = sleptNanos + awakeNanos + leftNanos;
        knownSleptNanos = sleptNanos;
        return leftNanos;
    }

    synchronized void onRenewed(long untilNanos) {
        wasRenewed = true;
        if (hasTimeLeft() && untilNanos - confirmedUntilNanos > 0) {
            confirmedUntilNanos = untilNanos;
            heldUntilNanos += Math.max(0, untilNanos - heldUntilNanos);
            notifyAll();
        }
    }

    boolean hasEnded() {
        return end.isReached();
    }

    /** Ends a key that is no longer wanted. */
    void end() {
        end.reach();
        wakeWaiters();
    }

    private synchronized void wakeWaiters() {
        notifyAll();
    }

    /** Ends a key that is still wanted, and logs why, unless it has ended before. */
    void lose(String cause) {
        if (end.reach()) {
            wakeWaiters();
            String presence = LockQueue.isQueueKey(key) ? "queue position" : "registration";
            log.warn(
                    "lost the {} '{}': {}",
                    kind == Kind.EXCLUSIVE ? "lock or leadership" : presence,
                    OneLine.of(key, Limits.KEY_BYTES_MAX),
                    cause);
        }
    }

    void awaitEnd() throws InterruptedException {
        end.await();
    }

    /**
     * Deletes the key, unless it now belongs to another holder. This method waits for the deletion for up to the
     * client's timeout, even on an interrupted thread, but not in a callback of the client, nor if another deletion has
     * just timed out. It never throws: a failed deletion is logged and retried in the background while the
     * {@link KeepAlive} is open, and otherwise the key expires.
     */
    @Override
    public void close() {
        keepAlive.await(keepAlive.release(List.of(this)));
    }
}
