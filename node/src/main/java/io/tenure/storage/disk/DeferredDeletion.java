package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes or replaces files without waiting for their space to be freed. That takes about 250 ms per GB, in the thread
 * that closes the file last, so large files are closed on another thread. If the process exits first, the operating
 * system frees them. Thread-safe.
 */
final class DeferredDeletion {
    private static final Logger LOGGER = LoggerFactory.getLogger(DeferredDeletion.class);
    private static final long LARGE_BYTES = 8 << 20;
    /**
     * The size from which a read-only file is closed in the background. It is high, because each read of a rolled
     * segment opens it.
     */
    private static final long VERY_LARGE_BYTES = 128 << 20;
    /**
     * The most files that may wait to be closed, because each uses a file descriptor. Beyond that, the caller closes
     * the file.
     */
    static final int WAITING_MAX = 3;

    private final Executor releasing;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    /**
     * Counts the very large files that wait to be closed. The limit is separate, so that log segments cannot crowd out
     * a snapshot.
     */
    private final Semaphore waitingVeryLarge = new Semaphore(WAITING_MAX);

    DeferredDeletion(Executor releasing) {
        this.releasing = releasing;
    }

    /** An operation that deletes or replaces a file. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /**
     * Runs a step that deletes or replaces {@code path}. A large file is kept open meanwhile, and closed in the
     * background.
     */
    void run(Path path, Step step) throws IOException {
        FileChannel held = openIfLarge(path);
        try {
            step.run();
        } finally {
            if (held != null) {
                closeLater(path, held, isVeryLarge(held) ? waitingVeryLarge : waiting);
            }
        }
    }

    /**
     * Closes a read-only file. This may free its space, as when a snapshot was replaced while it was being sent to a
     * peer.
     */
    void closeRead(Path path, FileChannel read) throws IOException {
        if (isVeryLarge(read)) {
            closeLater(path, read, waitingVeryLarge);
        } else {
            read.close();
        }
    }

    private static boolean isVeryLarge(FileChannel file) {
        try {
            return file.size() >= VERY_LARGE_BYTES;
        } catch (IOException e) {
            LOGGER.debug("can't read the size of a deleted file, so its space is freed at once: {}", e.toString());
            return false;
        }
    }

    private static FileChannel openIfLarge(Path path) {
        try {
            return path.toFile().length() < LARGE_BYTES ? null : FileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.debug("{} is deleted at once instead of gradually: {}", path, e.toString());
            return null;
        }
    }

    private void closeLater(Path path, FileChannel held, Semaphore permits) {
        if (!permits.tryAcquire()) {
            release(path, held);
            return;
        }
        try {
            releasing.execute(() -> {
                release(path, held);
                permits.release();
            });
        } catch (RejectedExecutionException e) {
            release(path, held); // The node is shutting down.
        }
    }

    private static void release(Path path, FileChannel held) {
        try {
            held.close();
        } catch (IOException e) {
            LOGGER.warn("the deleted file {} may still use disk space: {}", path, e.toString());
        }
    }
}
