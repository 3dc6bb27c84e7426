package io.tenure.replica.backup;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.stage.TaskPipeline;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Writes the keys of a backup to a temporary snapshot, on a second thread, while it is read. They are in order already,
 * so they need no store. A backup of an older storage format must be converted, and is loaded instead. Closing deletes
 * an unfinished copy.
 */
final class BackupCopy extends SnapshotReader.Ignoring implements AutoCloseable {
    /** G1's regions can make a large value take twice its size. */
    private static final int HELD_TIMES_MAX = 2;

    private static final int BATCH_BYTES = 256 << 10;
    private static final int AHEAD_BYTES_MAX = 2 << 20;

    private final Disk disk;
    private final String directory;
    private final UnaryOperator<SnapshotHeader> newHeader;
    private final StateLoader loader;
    private final TaskPipeline steps;
    private final List<byte[]> batch = new ArrayList<>();
    private long batchBytes;

    /** Null unless a copy is unfinished. */
    private SnapshotWriter writer;

    private SnapshotHeader header;
    private int visibleKeys;
    private long dataBytes;

    /** {@code newHeader} gets the backup's header, and returns that of the copy. */
    BackupCopy(
            Disk disk,
            String directory,
            MemoryBounds memory,
            Executor background,
            UnaryOperator<SnapshotHeader> newHeader) {
        this.disk = disk;
        this.directory = directory;
        this.newHeader = newHeader;
        loader = new StateLoader(memory);
        steps = new TaskPipeline(background, AHEAD_BYTES_MAX);
    }

    @Override
    public void begin(SnapshotHeader old) {
        if (!old.format().isLatest()) {
            loader.begin(old);
            return;
        }
        header = newHeader.apply(old);
        try {
            writer = new SnapshotWriter(disk, directory, header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void value(byte[] keyValue) {
        if (writer == null) {
            loader.value(keyValue);
            return;
        }
        visibleKeys += KeyValue.isInHiddenRange(keyValue) ? 0 : 1;
        StateMachine store = loader.store;
        int keyLength = KeyValue.keyLength(keyValue);
        dataBytes += store.addedBytes(keyLength, KeyValue.valueLength(keyValue));
        dataBytes += KeyValue.deadlineMillis(keyValue) == 0 ? 0 : store.deadlineBytes(keyLength);
        batch.add(keyValue);
        batchBytes += keyValue.length;
        if (batchBytes > BATCH_BYTES) {
            queueBatch();
        }
    }

    private void queueBatch() {
        List<byte[]> full = List.copyOf(batch);
        batch.clear();
        steps.add(batchBytes, () -> write(full));
        batchBytes = 0;
    }

    private void write(List<byte[]> keyValues) {
        try {
            for (byte[] keyValue : keyValues) {
                writer.value(keyValue);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the data of a backup of an older storage format, once it has been read. */
    SavedState loaded(SnapshotHeader old) {
        loader.finishSnapshot();
        return new SavedState(loader.store, old.last(), old.last().index(), old.timeMillis(), false);
    }

    /**
     * Syncs the copy, and returns its header. Only loading shows whether data near the memory limit fit.
     *
     * @throws io.tenure.storage.format.StorageException if they do not
     */
    SnapshotHeader finish() throws IOException {
        queueBatch();
        steps.finish();
        writer.finish();
        if (dataBytes > loader.store.bounds().dataBytesMax() / HELD_TIMES_MAX) {
            new SnapshotReader(disk, temporaryPath()).read(loader);
        }
        writer = null;
        return header;
    }

    private String temporaryPath() {
        return directory + '/' + SnapshotWriter.TEMPORARY;
    }

    int visibleKeys() {
        return visibleKeys;
    }

    @Override
    public void close() throws IOException {
        steps.awaitIdle();
        if (writer != null) {
            writer.close();
            disk.delete(temporaryPath());
        }
    }
}
