package io.tenure.bench.measure.baseline;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * Does the minimum disk work of three journals. Each of three threads appends the pending records to its own file, and
 * syncs them as a group. The files are not deleted. Thread-safe.
 */
final class SyncedFiles implements AutoCloseable {
    static final int FILES = 3;
    private static final int GROUP_RECORDS_MAX = 4096;

    private final Runnable onDurable;
    private final Consumer<IOException> onFailure;
    private final AtomicLongArray synced = new AtomicLongArray(FILES);
    private final AtomicLong notified = new AtomicLong();
    private final List<Semaphore> wakeups = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile long wanted;
    private volatile boolean isClosed;

    /**
     * Starts the threads, which create their files in {@code directory} and call the callbacks.
     *
     * @param onDurable called when {@link #durable} has increased
     * @param onFailure called when a file cannot be written
     */
    SyncedFiles(Path directory, Runnable onDurable, Consumer<IOException> onFailure) {
        this.onDurable = onDurable;
        this.onFailure = onFailure;
        for (int i = 0; i < FILES; i++) {
            int file = i;
            Semaphore wakeup = new Semaphore(0);
            wakeups.add(wakeup);
            Thread thread = new Thread(() -> appendLoop(directory, file, wakeup), "echo-file-" + file);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    /** Asks the threads to extend their files to this many records. */
    void growTo(long records) {
        if (records > wanted) {
            wanted = records;
            wakeups.forEach(Semaphore::release);
        }
    }

    /** Returns the number of records that a majority of the files have synced. */
    long durable() {
        long[] counts = new long[FILES];
        Arrays.setAll(counts, synced::get);
        Arrays.sort(counts);
        return counts[FILES / 2];
    }

    private void appendLoop(Path directory, int file, Semaphore wakeup) {
        ByteBuffer group = ByteBuffer.allocateDirect(GROUP_RECORDS_MAX * FsyncBaseline.RECORD_BYTES);
        try (FileChannel channel =
                FileChannel.open(Files.createTempFile(directory, "echo-", ".log"), StandardOpenOption.WRITE)) {
            while (!isClosed) {
                int records = (int) Math.min(GROUP_RECORDS_MAX, wanted - synced.get(file));
                if (records == 0) {
                    wakeup.acquireUninterruptibly();
                    wakeup.drainPermits();
                    continue;
                }
                group.clear().limit(records * FsyncBaseline.RECORD_BYTES);
                while (group.hasRemaining()) {
                    channel.write(group);
                }
                channel.force(false);
                synced.addAndGet(file, records);
                long durable = durable();
                if (notified.getAndAccumulate(durable, Math::max) < durable) {
                    onDurable.run();
                }
            }
        } catch (IOException e) {
            onFailure.accept(e);
        }
    }

    /** Waits for the fsyncs in progress. */
    @Override
    public void close() {
        isClosed = true;
        wakeups.forEach(Semaphore::release);
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
