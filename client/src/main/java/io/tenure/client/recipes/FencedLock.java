package io.tenure.client.recipes;

import java.time.Duration;
import java.util.Optional;

/**
 * A lock across processes: a key that exists while somebody holds it. Its holder loses it if it is paused or cut off for longer than
 * the time to live; see {@link HeldKey} for what keeps that harmless. It is not reentrant. Waiters are served in the order of their
 * arrival, through queue keys under {@code __tenure/lock-queue/}.
 *
 * <p>Why there is at most one holder:
 *
 * <ol>
 *   <li>The only way to take the lock is a transaction that creates its key if it is absent. The key's revision is the fencing token,
 *       and each later holder gets a larger one.
 *   <li>Every renewal and every deletion is conditional on that revision, so a delayed or retried request cannot touch the key of a
 *       later holder. A claim whose outcome is unknown is never handed to the caller; it is settled and then deleted in the same way.
 *   <li>{@link HeldKey#isHeld} turns false before the key can expire, because it counts less than the time to live from the moment the
 *       last confirmed renewal was sent. It also turns false before a release is sent, and it never turns true again.
 *   <li>The queue decides only who tries next. A lost queue key, two waiters that both believe they are first, or a client that does
 *       not queue at all (an older SDK, {@link #tryAcquire}) can change the order, but all of them must still pass the first step.
 * </ol>
 */
public final class FencedLock {
    private final KeepAlive keepAlive;
    private final String key;
    private final String owner;

    /** The lock under that key; {@code owner} is its value while this process holds it, for people. */
    public FencedLock(KeepAlive keepAlive, String key, String owner) {
        this.keepAlive = keepAlive;
        this.key = key;
        this.owner = owner;
    }

    /** Takes the lock if it is free at this moment, even if others are waiting. Closing the result releases it. */
    public Optional<HeldKey> tryAcquire() {
        return keepAlive.claim(key, owner);
    }

    /**
     * Waits for the lock behind those that were waiting before, up to a second longer than {@code patience}. The result is empty if
     * the lock is still held by then. With no patience, this is {@link #tryAcquire}. The wait outlasts an outage, and may then
     * take the client's timeout longer. A waiter that crashes delays those behind it for up to its time to live.
     *
     * @throws io.tenure.client.TenureException if the cluster is unreachable when the patience ends, or the thread is interrupted
     * @throws IllegalStateException if the {@link KeepAlive} or its client is closed
     */
    public Optional<HeldKey> acquire(Duration patience) {
        if (patience.isZero() || patience.isNegative()) {
            return tryAcquire();
        }
        KeyWait wait = new KeyWait(keepAlive, patience);
        try (LockQueue queue = new LockQueue(keepAlive, key, wait)) {
            // A waiter that has crashed may stand ahead in the queue while the lock is free.
            return wait.repeat(() -> queue.advance(this::tryAcquire)).or(this::tryAcquire);
        }
    }
}
