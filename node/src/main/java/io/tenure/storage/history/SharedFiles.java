package io.tenure.storage.history;

import io.tenure.stage.Wakeable;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * What the log stage and the history stage exchange. The log stage renames and replaces files, so only it can open the
 * right one. The history stage does all that is slow: it reads the files, and it deletes them. Neither ever waits for
 * the other.
 */
public final class SharedFiles {
    /** A request to open a file. */
    record Order(HistoryFile.Id id, CompletableFuture<OpenedFile> result) {}

    final HistoryDirectory directory;
    final long bytesMax;
    final Wakeable historyStage;
    /** The pending requests to open a file, at most one for each reader. */
    final Queue<Order> orders = new ConcurrentLinkedQueue<>();

    final AtomicLong settledIndex = new AtomicLong();
    final AtomicLong keptBytes = new AtomicLong();
    final AtomicLong discardedBytes = new AtomicLong();
    final AtomicLong marksBytes = new AtomicLong();
    volatile Catalog catalog = new Catalog(List.of());
    /** Whether the disk would be short of space even without old segments and snapshots. Nothing is stored then. */
    volatile boolean isDiskShort;

    private final Wakeable logStage;
    private final Queue<HistoryFile> discarded = new ConcurrentLinkedQueue<>();

    /** {@code bytesMax} limits the size of the directory; with 0, it stays empty. */
    public SharedFiles(HistoryDirectory directory, long bytesMax, Wakeable logStage, Wakeable historyStage) {
        this.directory = directory;
        this.bytesMax = bytesMax;
        this.logStage = logStage;
        this.historyStage = historyStage;
    }

    public HistoryDirectory directory() {
        return directory;
    }

    /** Whether discarded files still wait for {@link #deleteDiscarded}. */
    public boolean hasDiscarded() {
        return !discarded.isEmpty();
    }

    public Catalog catalog() {
        return catalog;
    }

    /** The size of the files in {@code history/}. */
    public long bytes() {
        return keptBytes.get() + discardedBytes.get() + marksBytes.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Up to this index, the entries on disk are committed, and no pending write will replace them. */
    public long settledIndex() {
        return settledIndex.get();
    }

    /** Has the log stage update {@link #settledIndex}. A commit alone does not wake it. */
    public void askToSettle() {
        logStage.wake();
    }

    public void wakeHistory() {
        historyStage.wake();
    }

    /**
     * Has the log stage open a file, and then wake the history stage. The result is null if the file is no longer kept.
     */
    public CompletableFuture<OpenedFile> open(HistoryFile.Id id) {
        Order order = new Order(id, new CompletableFuture<>());
        orders.removeIf(earlier -> earlier.result().isCancelled());
        orders.add(order);
        logStage.wake();
        return order.result();
    }

    public boolean isDiskShort() {
        return isDiskShort;
    }

    boolean isStoring() {
        return bytesMax > 0 && !isDiskShort;
    }

    void discard(HistoryFile file) {
        discardedBytes.addAndGet(file.bytes());
        discarded.add(file);
        historyStage.wake();
    }

    /** Deletes one discarded file after {@code closeReaders} has closed it, and returns whether there was one. */
    public boolean deleteDiscarded(Consumer<HistoryFile.Id> closeReaders) {
        HistoryFile file = discarded.poll();
        if (file == null) {
            return false;
        }
        closeReaders.accept(file.id());
        file.paths().forEach(directory::delete);
        discardedBytes.addAndGet(-file.bytes());
        return true;
    }
}
