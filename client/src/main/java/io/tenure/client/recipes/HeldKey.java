package io.tenure.client.recipes;

import io.tenure.client.Condition;
import io.tenure.client.TenureClient;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A key that a {@link KeepAlive} renews for this process. A process can be paused right after {@link #isHeld} has said yes; so what
 * must not be done late is written with {@link #guard}, or elsewhere with {@link #token}. Any thread.
 */
public final class HeldKey implements AutoCloseable {
    final String key;
    final int keyBytes;
    final int valueBytes;

    private final TenureClient client;
    private final long token;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private long heldUntilNanos;

    HeldKey(TenureClient client, String key, String value, long token, long heldUntilNanos) {
        this.client = client;
        this.key = key;
        this.token = token;
        this.heldUntilNanos = heldUntilNanos;
        keyBytes = key.getBytes(StandardCharsets.UTF_8).length;
        valueBytes = value.getBytes(StandardCharsets.UTF_8).length;
    }

    /** The fencing token: the key's revision, which is larger for each later holder. */
    public long token() {
        return token;
    }

    /** Holds as long as the key is this holder's; the store refuses a write with it afterwards. */
    public Condition guard() {
        return Condition.hasRevision(key, token);
    }

    /** Whether the key can't have expired yet, by this process's clock. Once false, it stays so. */
    public boolean isHeld() {
        return leftNanos() > 0;
    }

    /** Completes, on a thread of the common pool, once the key is lost or given back. */
    public CompletableFuture<Void> ended() {
        return ended.thenRunAsync(() -> {});
    }

    synchronized long leftNanos() {
        return ended.isDone() ? 0 : heldUntilNanos - System.nanoTime();
    }

    synchronized void onRenewed(long untilNanos) {
        if (isHeld() && untilNanos - heldUntilNanos > 0) {
            heldUntilNanos = untilNanos;
        }
    }

    void end() {
        ended.complete(null);
    }

    void awaitEnd() throws InterruptedException {
        try {
            ended.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("it ends without an exception", e);
        }
    }

    /** Deletes the key, unless it is somebody else's by now. If that fails, the key expires. */
    @Override
    public void close() {
        end();
        client.delete(key, guard());
    }
}
