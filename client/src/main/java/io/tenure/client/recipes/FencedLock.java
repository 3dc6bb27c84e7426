package io.tenure.client.recipes;

import java.time.Duration;
import java.util.Optional;

/**
 * A distributed lock with fencing tokens. The lock is a key that exists while a process holds it. A holder that is
 * paused or cut off for longer than the TTL loses the lock; {@link HeldKey} describes how to make that safe. The lock
 * is not reentrant. Waiters are served in the order of their arrival, through queue keys under
 * {@code __tenure/lock-queue/}. Clients that use TLS keep them under {@code KEY.waiters/__tenure/lock-queue/}, so a
 * user needs only the right to write a prefix of the lock's key.
 *
 * <p>There is at most one holder, for these reasons:
 *
 * <ol>
 *   <li>The only way to take the lock is a transaction that creates its key if it is absent. The key's revision is the
 *       fencing token, and each later holder gets a larger one.
 *   <li>Every renewal and every deletion is conditional on that revision, so a delayed or retried request cannot touch
 *       the key of a later holder. A claim whose outcome is unknown is never handed to the caller; it is settled and
 *       then deleted in the same way.
 *   <li>{@link HeldKey#isHeld} turns false before the key can expire, because it counts less than the TTL from the
 *       moment the last confirmed renewal was sent. It also turns false before a release is sent, and it never turns
 *       true again.
 *   <li>The queue decides only who tries next. A lost queue key, two waiters that both believe they are first, or a
 *       client that does not queue at all ({@link #tryAcquire}) can change the order, but all of them must still pass
 *       the first step.
 * </ol>
 */
public final class FencedLock {
    private final KeepAlive keepAlive;
    private final String key;
    private final String owner;

    /**
     * Creates a lock on the given key, without taking it. While this process holds the lock, the key's value is
     * {@code owner}, which should name the process.
     */
    public FencedLock(KeepAlive keepAlive, String key, String owner) {
        this.keepAlive = keepAlive;
        this.key = key;
        this.owner = owner;
    }

    /**
     * Takes the lock if it is free now, even if others are waiting. The result is empty if the lock is taken. Close the
     * key to release the lock.
     */
    public Optional<HeldKey> tryAcquire() {
        return keepAlive.claim(key, owner);
    }

    /**
     * Waits for the lock in a queue. The result is empty if this caller's turn has not come when {@code patience} ends.
     * Close the key to release the lock.
     *
     * <p>The call may return up to a second late. It keeps waiting through an outage, and may then take the client's
     * timeout longer. A waiter that crashes delays those behind it until its key expires. A key without a TTL blocks
     * the lock until someone deletes it, and the first waiter logs a warning about it.
     *
     * @param patience the maximum time to wait. If it is zero or negative, this method behaves like
     *     {@link #tryAcquire}.
     * @throws io.tenure.client.CallInterruptedException if the thread is interrupted
     * @throws io.tenure.client.TenureException if the cluster is unreachable when the wait ends
     * @throws io.tenure.client.DeniedException as soon as the client is denied
     * @throws IllegalStateException if the {@link KeepAlive} or its client is closed
     */
    public Optional<HeldKey> acquire(Duration patience) {
        if (patience.isZero() || patience.isNegative()) {
            return tryAcquire();
        }
        KeyWait wait = new KeyWait(keepAlive, patience);
        try (LockQueue queue = new LockQueue(keepAlive, key, wait)) {
            return wait.repeat(() -> queue.advance(this::tryAcquire));
        }
    }
}
