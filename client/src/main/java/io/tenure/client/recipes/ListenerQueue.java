package io.tenure.client.recipes;

import io.tenure.client.KeyEntry;
import io.tenure.client.TenureClient;
import io.tenure.client.driver.ClientLog;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Calls the listener of a {@link CachedView} on a thread of its own, so that the listener cannot stop the view. */
final class ListenerQueue implements AutoCloseable {
    private static final ClientLog log = new ClientLog(ListenerQueue.class);
    private static final int BACKLOG_BYTES_MAX = 16 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    private record Batch(List<KeyEntry> changes, int bytes) {}

    private final BlockingQueue<Batch> backlog = new LinkedBlockingQueue<>();
    private final Semaphore freeBytes = new Semaphore(BACKLOG_BYTES_MAX);
    private final Worker worker;

    ListenerQueue(TenureClient client, Consumer<List<KeyEntry>> listener) {
        worker = new Worker("tenure-view-listener", () -> deliverNext(listener) || !client.isClosed());
    }

    /** Waits while the backlog is full. */
    void add(List<KeyEntry> changes) throws InterruptedException {
        long bytes = changes.stream()
                .mapToLong(change -> ENTRY_OVERHEAD_BYTES + change.keyBytes().length + change.valueBytes().length)
                .sum();
        Batch batch = new Batch(changes, (int) Math.min(bytes, BACKLOG_BYTES_MAX));
        freeBytes.acquire(batch.bytes());
        backlog.add(batch);
    }

    /** Returns false if there was nothing to deliver for a second. */
    private boolean deliverNext(Consumer<List<KeyEntry>> listener) throws InterruptedException {
        Batch batch = backlog.poll(1, TimeUnit.SECONDS);
        if (batch == null) {
            return false;
        }
        freeBytes.release(batch.bytes());
        try {
            listener.accept(batch.changes());
        } catch (Throwable e) {
            log.warn("the listener of a CachedView failed; it still receives later changes", e);
        }
        return true;
    }

    @Override
    public void close() {
        worker.close();
    }
}
