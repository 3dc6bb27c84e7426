package io.tenure.replica.backup;

import io.tenure.config.Settings;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotValues;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.MembersFile;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.SnapshotWriter;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Creates the data directory of a new one-member cluster from a {@link SavedState}. The metadata is written last, so an interrupted
 * restore can be repeated.
 *
 * <p>The new log begins at the wall clock in microseconds. No log grows by a million entries a second, so revisions and fencing tokens
 * are higher than any that the old cluster, or an earlier restore of the same backup, has issued.
 */
public final class Restore {
    private final Disk disk;
    private final Settings settings;
    private final LogDirectory directory;

    /**
     * Checks the settings and the target directory, and changes nothing.
     *
     * @throws io.tenure.config.SettingsException if the settings list several members
     * @throws StorageException if the directory has data
     */
    public Restore(Disk disk, Settings settings) {
        this.disk = disk;
        this.settings = settings;
        directory = new LogDirectory(disk, settings.nodeFolder());
        if (settings.members().size() > 1) {
            throw settings.source()
                    .refuse(
                            "members",
                            settings.members().size() + " of them",
                            "a restored cluster begins with one member, so that no two nodes can start from different data",
                            "only this node");
        }
        requireEmpty();
    }

    /** Refuses the old cluster's ID, which would let its nodes and clients mistake the new cluster for theirs. */
    public void requireNewClusterId(String oldClusterId) {
        if (settings.clusterId().equals(oldClusterId)) {
            throw settings.source()
                    .refuse(
                            "clusterId",
                            oldClusterId,
                            "it is the ID of the old cluster, whose nodes and clients must be kept out",
                            "a new ID, such as " + oldClusterId + "-2");
        }
    }

    private void requireEmpty() {
        try {
            String path = directory.path();
            if (disk.exists(path)
                    && (directory.isUsed() || disk.list(path).stream().anyMatch(MetadataFiles.NAMES::contains))) {
                throw new StorageException(
                        path
                                + " already has data, and nothing was changed. Set another dataDir, or move that directory away");
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory.path(), e);
        }
    }

    /**
     * Writes the directory, syncs it and reads it back.
     *
     * @return the index after which the new log begins
     */
    public long write(SavedState state, Instant now, RandomGenerator random) {
        requireNewClusterId(state.clusterId());
        long wallMicros = TimeUnit.MILLISECONDS.toMicros(now.toEpochMilli());
        EntryId base = new EntryId(
                Math.max(wallMicros, state.last().index() + 1), state.last().term());
        DirectoryIdentity identity = new DirectoryIdentity(settings.clusterId(), settings.nodeId());
        try {
            directory.create();
            new MembersFile(disk, directory.path(), settings.nodeId())
                    .hold(settings.memberIds(), settings.source().fileName());
            Closeable lock = disk.lock(directory.path());
            try (lock) {
                requireEmpty();
                writeSnapshot(state, base);
                new TimeFile(disk, directory.path()).write(TimeReading.of(TimeReading.ZERO.term(), state.timeMillis()));
                directory.forceNames();
                directory.forceDataName();
                new MetadataFiles(disk, directory.path())
                        .write(Metadata.first(identity, random.nextLong(1, Long.MAX_VALUE))
                                .withInstall(base));
            }
            // Opening the journal verifies the snapshot and finishes its installation, as after a crash.
            JournalLimits limits = new JournalLimits(
                    settings.limits().segmentBytes(), settings.limits().logWindowBytesMax());
            Journal.open(disk, directory.path(), identity, limits, random, (index, entry, committed, tagLost) -> {})
                    .close();
        } catch (IOException e) {
            throw StorageException.unusable(directory.path(), e);
        }
        return base.index();
    }

    /** Sessions are dropped. Keys keep their revisions, and keys of format 1 get their first. */
    private void writeSnapshot(SavedState state, EntryId base) throws IOException {
        StateMachine store = state.store();
        if (store.switchIndex() == 0) {
            store.loadSwitch(base.index());
        }
        SnapshotHeader header =
                new SnapshotHeader(base, 0, 0, 0, store.switchIndex(), state.timeMillis(), base.index());
        try (SnapshotWriter writer = new SnapshotWriter(disk, directory.path(), header);
                SnapshotValues values = store.snapshot()) {
            while (values.next()) {
                writer.value(values.keyValue());
            }
            writer.finish();
        }
        directory.rename(directory.path() + '/' + SnapshotWriter.TEMPORARY, directory.incomingSnapshot());
    }
}
