package io.tenure.client.recipes;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.protocol.tls.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * One waiter's position in the queue of a {@link FencedLock}. One thread uses it.
 *
 * <p>A queue key is {@code __tenure/lock-queue/HASH/INDEX-TIME-RANDOM}. The hash of the lock's key has a fixed length,
 * so any key can have a queue and no queue lies inside another. The index is that of the log when the waiter arrived:
 * it is larger than the index in every queue key created before, so the keys sort by arrival. The wall clock only
 * breaks ties.
 *
 * <p>A user of a secured cluster may have rights only to the prefix that contains the lock. So every client that uses
 * TLS keeps the queue at {@code KEY.waiters/__tenure/lock-queue/INDEX-TIME-RANDOM} instead, unless the lock's key is
 * too long for that. It must not be under {@code KEY/}, where etcd's locks and elections take every key for a
 * contender.
 *
 * <p>Each waiter watches the key just before its own, and the first one watches the lock. When that key changes, the
 * waiter reads the queue again, because its predecessor may have given up or crashed with others still ahead.
 */
final class LockQueue implements AutoCloseable {
    private static final String ROOT = "__tenure/lock-queue/";
    private static final int HASH_BYTES = 16;
    /** The longest lock key that can have its queue nested under it, since a queue key adds 79 bytes. */
    private static final int NESTING_KEY_BYTES_MAX = 4_000;

    private final KeepAlive keepAlive;
    private final String lockKey;
    private final KeyWait wait;
    private final long arrivalMillis = System.currentTimeMillis();
    private final String prefix;
    /** This waiter's queue key, or null while it is not in the queue. */
    private HeldKey own;

    LockQueue(KeepAlive keepAlive, String lockKey, KeyWait wait) {
        this.keepAlive = keepAlive;
        this.lockKey = lockKey;
        this.wait = wait;
        boolean isNested = keepAlive.client.credentials().ca().isPresent()
                && lockKey.getBytes(StandardCharsets.UTF_8).length <= NESTING_KEY_BYTES_MAX;
        prefix = isNested ? lockKey + ".waiters/" + ROOT : ROOT + hash(lockKey) + "/";
    }

    static boolean isQueueKey(KeyEntry entry) {
        return entry.isKeyText() && isQueueKey(entry.key());
    }

    static boolean isQueueKey(String key) {
        return key.startsWith(ROOT) || key.contains("/" + ROOT);
    }

    private static String hash(String key) {
        byte[] digest = Sha256.newDigest().digest(key.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
    }

    /**
     * Joins the queue or waits for it to move, and calls {@code takeLock} if it is this waiter's turn. Call it until it
     * returns the lock.
     */
    Optional<HeldKey> advance(Supplier<Optional<HeldKey>> takeLock) {
        if (own == null) {
            return takeOrJoin(takeLock);
        }
        Page page = keepAlive.background.scan(Scan.of(KeyRange.between(prefix, own.key + '\0'))
                .reversed()
                .withLimit(2)
                .withReadOptions(ReadOptions.of(ReadMode.SESSION)));
        List<KeyEntry> ownAndPrevious = page.entries();
        if (isLost() || ownAndPrevious.isEmpty() || ownAndPrevious.get(0).revision() != own.token()) {
            close();
            return takeOrJoin(takeLock);
        }
        if (ownAndPrevious.size() == 1) {
            return wait.untilAbsent(lockKey, this::isLost) ? takeLock.get() : Optional.empty();
        }
        wait.untilChanged(KeyRange.key(ownAndPrevious.get(1).keyBytes()), page.position(), this::isLost);
        return Optional.empty();
    }

    private Optional<HeldKey> takeOrJoin(Supplier<Optional<HeldKey>> takeLock) {
        ReadMode mode = keepAlive.client.options().linearizableReadMode();
        Page queue = keepAlive.background.scan(
                Scan.of(KeyRange.prefix(prefix)).withLimit(0).withReadOptions(ReadOptions.of(mode)));
        Optional<HeldKey> lock = queue.count() == 0 ? takeLock.get() : Optional.empty();
        if (lock.isEmpty() && !wait.isOver()) {
            HexFormat hex = HexFormat.of();
            String key = prefix + hex.toHexDigits(queue.index()) + "-" + hex.toHexDigits(arrivalMillis) + "-"
                    + hex.toHexDigits(UUID.randomUUID().getLeastSignificantBits());
            own = keepAlive.claim(key, "", HeldKey.Kind.PRESENCE).orElse(null);
        }
        return lock;
    }

    private boolean isLost() {
        return !own.isHeld();
    }

    /** Leaves the queue, which wakes the next waiter. */
    @Override
    public void close() {
        if (own != null) {
            keepAlive.awaitBriefly(keepAlive.release(List.of(own)));
            own = null;
        }
    }
}
