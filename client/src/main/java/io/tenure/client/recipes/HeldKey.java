package io.tenure.client.recipes;

import io.tenure.client.Condition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A key that a {@link KeepAlive} renews for this process. A process can be paused right after {@link #isHeld} has said yes; so what
 * must not be done late is written with {@link #guard}, or elsewhere with {@link #token}. Any thread.
 */
public final class HeldKey implements AutoCloseable {
    /** Decides when a key ends that has not been released. */
    enum Kind {
        /** Excludes others, so it ends as soon as it may have expired. Users get only this kind. */
        EXCLUSIVE,
        /** Only shows that the process is alive, so it is renewed until the cluster reports that it is gone. */
        PRESENCE
    }

    /** Not the common pool, which the application may keep busy. It grows, so one blocked callback delays no other. */
    private static final Executor CALLBACKS =
            Executors.newCachedThreadPool(work -> Worker.daemon("tenure-key-ended", work));

    final String key;
    final Kind kind;
    final int keyBytes;
    final int valueBytes;
    final AtomicInteger renewalsInFlight = new AtomicInteger();

    private final KeepAlive keepAlive;
    private final long token;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private long heldUntilNanos;

    HeldKey(KeepAlive keepAlive, Kind kind, String key, String value, long token, long heldUntilNanos) {
        this.keepAlive = keepAlive;
        this.kind = kind;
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

    /** Completes once the key is lost or released. Callbacks run on a thread of their own and may block. */
    public CompletableFuture<Void> ended() {
        return ended.thenRunAsync(() -> {}, CALLBACKS);
    }

    synchronized long leftNanos() {
        if (ended.isDone()) {
            return 0;
        }
        return kind == Kind.PRESENCE ? Long.MAX_VALUE : heldUntilNanos - System.nanoTime();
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

    /**
     * Deletes the key, unless it belongs to somebody else by now. Waits for the deletion for up to the client's timeout, also on an
     * interrupted thread, but not in a callback of the client. It never throws: a failed deletion is logged and retried in the
     * background while the {@link KeepAlive} is open, and otherwise the key expires.
     */
    @Override
    public void close() {
        keepAlive.await(keepAlive.release(List.of(this)));
    }
}
