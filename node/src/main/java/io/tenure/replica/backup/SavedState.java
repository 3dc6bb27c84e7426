package io.tenure.replica.backup;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.stage.Inbox;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.wal.JournalCheck;
import java.io.IOException;
import java.util.List;

/**
 * The keys and values of an old cluster, loaded into memory from a backup or from a surviving data directory.
 *
 * @param last the last log entry that they include
 * @param committedIndex entries up to here are known to have been committed
 * @param timeMillis the cluster time, or a lower bound of it
 */
public record SavedState(String clusterId, StateMachine store, EntryId last, long committedIndex, long timeMillis) {
    /**
     * Loads a backup.
     *
     * @throws StorageException if it is corrupt or cannot be read
     */
    public static SavedState of(BackupFile backup) {
        Loader loader = new Loader();
        try {
            SnapshotHeader header = backup.read(loader);
            loader.store.finishLoad(header.last().index());
            return new SavedState(
                    backup.header().clusterId(),
                    loader.store,
                    header.last(),
                    header.last().index(),
                    header.timeMillis());
        } catch (CorruptSnapshotException e) {
            throw new StorageException(
                    "the backup is corrupt or incomplete: " + e.getMessage() + ". Use another backup");
        }
    }

    /**
     * Loads a stopped node's snapshot and whole log, including entries that may not have been committed. It changes no file.
     *
     * @throws StorageException if the directory is corrupt, is empty or cannot be read
     */
    public static SavedState ofDirectory(Disk realDisk, String path) {
        Disk disk = new ReadOnlyDisk(realDisk);
        JournalCheck.check(disk, path).problems().stream()
                .filter(problem -> !problem.isMendedAtStart())
                .findFirst()
                .ifPresent(problem -> {
                    throw new StorageException(path + " cannot be recovered: " + problem
                            + ". Use another member's data directory, or a backup");
                });
        try {
            return load(disk, path, new MetadataFiles(disk, path).read());
        } catch (IOException e) {
            throw StorageException.unusable(path, e);
        }
    }

    private static SavedState load(Disk disk, String path, Metadata metadata) throws IOException {
        Loader loader = new Loader();
        DirectoryScan scan = new DirectoryScan(disk, new LogDirectory(disk, path));
        SnapshotHeader snapshot = scan.readSnapshot(metadata.install(), loader);
        if (snapshot != null) {
            loader.store.finishLoad(snapshot.last().index());
        }
        long committedIndex = Math.max(metadata.committed(), loader.last.index());
        scan.readLog(metadata, committedIndex, segment -> loader);
        if (loader.last.equals(EntryId.NONE)) {
            throw new StorageException(path + " has no log entries. Use the data directory of another member");
        }
        // As at a start: under a later leader, cluster time may have gone back since the snapshot.
        long snapshotMillis =
                snapshot != null && snapshot.last().term() == loader.last.term() ? snapshot.timeMillis() : 0;
        TimeReading time = new TimeFile(disk, path).read(TimeReading.of(TimeReading.ZERO.term(), snapshotMillis));
        return new SavedState(
                metadata.identity().plain().clusterId(), loader.store, loader.last, committedIndex, time.millis());
    }

    private static final class Loader extends SnapshotReader.Ignoring implements SegmentScan.Findings {
        private final StateMachine store = new StateMachine();
        private final Applier applier =
                new Applier(store, () -> 0, unused(), unused(), unused(), (index, entries, leader) -> {});
        private EntryId last = EntryId.NONE;

        private static <T> Inbox<T> unused() {
            return new Inbox<>(2, () -> {});
        }

        @Override
        public void begin(SnapshotHeader header) {
            store.startLoad();
            store.loadSwitch(header.switchIndex());
            last = header.last();
        }

        @Override
        public void expect(long values) {
            store.expect(values);
        }

        @Override
        public void value(byte[] keyValue) {
            store.load(keyValue);
        }

        @Override
        public void entry(long index, Entry entry, boolean recordLost) {
            if (index > last.index()) {
                applier.apply(index, List.of(entry));
                last = new EntryId(index, entry.term());
            }
        }

        @Override
        public void damage(long line, long index, String problem) {
            throw new StorageException("entry " + index + " changed while it was being read: " + problem);
        }
    }

    /** Reading a corrupt {@code time.txt} would delete it. */
    private static final class ReadOnlyDisk extends ForwardingDisk {
        ReadOnlyDisk(Disk disk) {
            super(disk);
        }

        @Override
        public DiskFile open(String path) throws IOException {
            return openForReading(path);
        }

        @Override
        public void delete(String path) {}

        @Override
        public void forceFolder(String path) {}
    }
}
