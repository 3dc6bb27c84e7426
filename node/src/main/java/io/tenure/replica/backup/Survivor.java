package io.tenure.replica.backup;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.SegmentFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.wal.JournalCheck;
import java.io.IOException;

/** The data directory of a stopped member whose cluster has lost its majority. No file in it is changed. */
public final class Survivor {
    private final Disk disk;
    private final LogDirectory directory;
    private final Metadata metadata;

    /**
     * Reads the metadata.
     *
     * @throws StorageException if the path is not a data directory, or its metadata is lost
     */
    public Survivor(Disk realDisk, String path) {
        disk = new ReadOnlyDisk(realDisk);
        directory = new LogDirectory(disk, path);
        try {
            JournalCheck.requireDataDirectory(disk, path);
            directory.requireNoUnfinishedRestore();
            metadata = new MetadataFiles(disk, path).readIfValid();
        } catch (IOException e) {
            throw StorageException.unusable(path, e);
        }
        if (metadata == null) {
            throw refusal("it has no intact " + MetadataFiles.NAME);
        }
    }

    public DirectoryIdentity identity() {
        return metadata.identity().plain();
    }

    /** Whether the node had lost its data and has not caught up since. */
    public boolean isRejoining() {
        return metadata.hardState().rejoining();
    }

    /**
     * Loads the snapshot and the whole log after it, including entries that may not have been committed.
     *
     * @throws StorageException if they are corrupt, are empty, cannot be read or do not fit in memory
     */
    public SavedState load(MemoryBounds memory) {
        StateLoader loader = new StateLoader(memory);
        DirectoryScan scan = new DirectoryScan(disk, directory);
        try {
            SnapshotHeader snapshot = scan.readSnapshot(metadata.install(), loader);
            loader.finishSnapshot();
            if (loader.last().index() < metadata.snapshotNeeded()) {
                throw refusal("it lacks a snapshot up to entry " + metadata.snapshotNeeded());
            }
            long committedIndex = Math.max(metadata.committed(), loader.last().index());
            scan.readLog(metadata, committedIndex, new LogReader(loader)::begin);
            if (loader.last().equals(EntryId.NONE)) {
                throw refusal("it has no log entries");
            }
            return withTime(loader, snapshot, committedIndex);
        } catch (CorruptSnapshotException e) {
            throw refusal(e.getMessage());
        } catch (OutOfMemoryError e) {
            throw new StorageException(StateLoader.HEAP_TOO_SMALL);
        } catch (IOException e) {
            throw StorageException.unusable(directory.path(), e);
        }
    }

    /**
     * Returns the loaded state with its cluster time, the clock for TTLs. If {@code time.txt} is lost, the snapshot's
     * time is the estimate, because zero would extend every TTL by the old cluster's age. A leader of a later term may
     * have set the time back, though. So if the log ends in a later term than the snapshot, the estimate is used only
     * if every expiry time lies after the estimate.
     */
    private SavedState withTime(StateLoader loader, SnapshotHeader snapshot, long committedIndex) {
        long recordedMillis =
                new TimeFile(disk, directory.path()).read(TimeReading.ZERO).millis();
        boolean isLost = recordedMillis == 0 && loader.store.deadlines().size() > 0;
        long millis = recordedMillis;
        if (snapshot != null) {
            boolean isSameLeader = snapshot.last().term() == loader.last().term();
            if (isSameLeader || (isLost && loader.store.deadlines().firstMillis() > snapshot.timeMillis())) {
                millis = Math.max(millis, snapshot.timeMillis());
            }
        }
        return new SavedState(loader.store, loader.last(), committedIndex, millis, isLost);
    }

    private StorageException refusal(String problem) {
        return new StorageException(directory.path() + " cannot be recovered: " + problem
                + ". Use another member's data directory, or a backup");
    }

    /** Applies the entries after the snapshot. Corruption of those that the snapshot includes does not matter. */
    private final class LogReader implements SegmentScan.Findings {
        private final StateLoader loader;
        private SegmentFiles segment;
        private boolean followsCorruption;

        LogReader(StateLoader loader) {
            this.loader = loader;
        }

        LogReader begin(SegmentFiles next) {
            segment = next;
            boolean isInSnapshot = segment.isRolled()
                    && segment.last() > 0
                    && segment.last() <= loader.last().index();
            if (segment.missing() != null && !isInSnapshot) {
                throw refusal(segment.missing() + " is missing");
            }
            if (followsCorruption && !isInSnapshot && !beginsWhereExpected()) {
                throw refusal("the log before " + segment.text() + " is corrupt, so its first index is unknown");
            }
            return this;
        }

        /**
         * Whether the segment's first index record confirms its expected first index. Earlier corruption can change the
         * line count.
         */
        private boolean beginsWhereExpected() {
            try (DiskFile records = disk.openIfThere(segment.index())) {
                IndexRecord first = new IndexRecord();
                return RecordReader.readOne(records, 0, first)
                        ? first.syncedUpTo() == segment.start().firstIndex() - 1
                        : directory.size(segment.text()) == 0;
            } catch (IOException e) {
                throw StorageException.unusable(directory.path(), e);
            }
        }

        @Override
        public void entry(long index, Entry entry, boolean recordLost) {
            if (index > loader.last().index()) {
                if (index == 1 && recordLost && metadata.mayLackFormat(null)) {
                    throw refusal("it has lost both its metadata and the record of entry 1 in " + segment.index());
                }
                loader.apply(index, entry);
            }
        }

        @Override
        public void corruption(long line, long index, String problem) {
            followsCorruption = true;
            if (index > loader.last().index()) {
                throw refusal(segment.text() + ", line " + line + ": " + problem + " (entry " + index + ")");
            }
        }

        @Override
        public void missing(long line, long first, long last) {
            long needed = Math.min(last, Math.max(first, loader.last().index() + 1));
            corruption(line + needed - first, needed, SegmentScan.MISSING);
        }

        @Override
        public void end(SegmentScan.Result result) {
            if (result.isEndLost() && !segment.isRolled()) {
                throw refusal("the end of " + segment.text() + " is lost");
            }
        }
    }

    /**
     * Protects the survivor's files from the storage classes that read them, which would, for example, delete a corrupt
     * {@code time.txt}.
     */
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
        public void syncDirectory(String path) {}
    }
}
