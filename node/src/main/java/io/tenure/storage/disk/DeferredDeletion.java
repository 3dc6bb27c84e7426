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
    /** More than a file of the log, which is opened for each read. */
    private static final long VERY_LARGE_BYTES = 128 << 20;
    /** Each takes a descriptor, of which a node keeps only so many for its files. Beyond, the caller does wait. */
    static final int WAITING_MAX = 3;

    private final Executor releasing;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    /** Places of their own: many files of the log must not take those of a snapshot. */
    private final Semaphore waitingVeryLarge = new Semaphore(WAITING_MAX);

    /** Makes one that lets go of large files in {@code releasing}. */
    DeferredDeletion(Executor releasing) {
        this.releasing = releasing;
    }

    /** Takes a name from a file: deletes it, or puts another one in its place. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Takes the step by which the file at {@code path}, if there is one, loses that name. */
    void take(Path path, Step step) throws IOException {
        FileChannel held = hold(path);
        try {
            step.run();
        } finally {
            if (held != null) {
                letGo(path, held, isVeryLarge(held) ? waitingVeryLarge : waiting);
            }
        }
    }

    /** Closes a file that was only read: it may have lost its name meanwhile, as a snapshot does while a peer is sent it. */
    void closeRead(Path path, FileChannel read) throws IOException {
        if (isVeryLarge(read)) {
            letGo(path, read, waitingVeryLarge);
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

    private static FileChannel hold(Path path) {
        try {
            return path.toFile().length() < LARGE_BYTES ? null : FileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException | UnsupportedOperationException e) {
            LOGGER.debug("{} is deleted at once instead of gradually: {}", path, e.toString());
            return null;
        }
    }

    private void letGo(Path path, FileChannel held, Semaphore places) {
        if (!places.tryAcquire()) {
            release(path, held);
            return;
        }
        try {
            releasing.execute(() -> {
                release(path, held);
                places.release();
            });
        } catch (RejectedExecutionException e) {
            release(path, held); // The node ends.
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
