package io.tenure.storage.wal;

import io.tenure.cluster.FoundingClaims;
import io.tenure.cluster.KnownPeer;
import io.tenure.model.CopyMark;
import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.MemberView;
import io.tenure.raft.Persist;
import io.tenure.raft.SnapshotChunk;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.history.Retention;
import io.tenure.storage.history.SharedFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A node's durable state (docs/internals/storage.md): the human-readable write-ahead log {@code logs.txt}, its binary
 * index {@code logs.idx}, and {@code metadata.txt}. Confined to one thread at a time.
 *
 * <p>Any disk error other than a full disk is fatal: that call and all later ones throw {@link JournalFailure}.
 */
public final class Journal implements AutoCloseable {
    private final LogDirectory directory;
    private final Closeable lock;
    private final MetadataFiles metadataFiles;
    private final RecoveredState recovery;
    private final LogFiles log;
    private final SnapshotFiles snapshots;
    private final Backlog backlog;
    private final CopyMark copyMark = new CopyMark();
    private boolean hasCopyFile;
    private Metadata metadata;
    private boolean failed;
    private Optional<Retention> history = Optional.empty();

    private Journal(LogDirectory directory, JournalLimits limits, Closeable lock, JournalRecovery.Opened opened) {
        this.directory = directory;
        this.lock = lock;
        this.metadataFiles = opened.metadataFiles();
        this.recovery = opened.recovery();
        this.metadata = opened.metadata();
        this.log = opened.log();
        this.snapshots = opened.snapshots();
        this.backlog = new Backlog(directory, log, limits.segmentBytes());
        if (opened.isCopy()) {
            onCopied(1); // Every check of this process sees the copied data.
        }
    }

    /**
     * Locks the node's data directory, creating it if necessary, and recovers the journal. The recovered state and the
     * new boot count are durable when this returns.
     *
     * @param random generates the incarnation, which is the ID of a new directory
     * @param visitor receives the snapshot and every entry after it, before this returns
     * @throws StorageException with a message for the operator, if the directory is unusable
     */
    public static Journal open(
            Disk disk,
            String directory,
            DirectoryIdentity identity,
            JournalLimits limits,
            RandomGenerator random,
            JournalVisitor visitor) {
        Closeable lock = null;
        try {
            LogDirectory files = new LogDirectory(disk, directory);
            files.create();
            lock = disk.lock(directory);
            JournalRecovery.Opened opened = new JournalRecovery(disk, files, identity, limits, random, visitor).open();
            return new Journal(files, limits, lock, opened);
        } catch (IOException e) {
            StorageException.closeAfter(e, lock);
            throw StorageException.unusable(directory, e);
        } catch (RuntimeException e) {
            StorageException.closeAfter(e, lock);
            throw e;
        }
    }

    /** Returns the state found at startup. The Raft core takes ownership of its log. */
    public RecoveredState recovery() {
        return recovery;
    }

    /** Any thread may use it. */
    public CopyMark copyMark() {
        return copyMark;
    }

    private void onCopied(long index) {
        hasCopyFile = true;
        copyMark.onCopied(index);
    }

    /** Deletes the file of the {@link #copyMark} once a check has cleared that. */
    void storeCopyMark() {
        if (hasCopyFile && !copyMark.isSet()) {
            writeUnlessFull("record a consistency check", () -> {
                directory.unmarkAsCopy();
                hasCopyFile = false;
                return metadata;
            });
        }
    }

    /** From now on, keeps the files that compaction deletes. Call it before the log stage starts. */
    public Retention keepHistory(SharedFiles shared, long snapshotEveryBytes, LongUnaryOperator extraLogBytesMax) {
        Retention retention = new Retention(
                shared,
                new Retention.LiveFiles(
                        log::segments,
                        () -> log.active().firstIndex(),
                        () -> snapshot().index()),
                snapshotEveryBytes,
                extraLogBytesMax);
        history = Optional.of(retention);
        return retention;
    }

    /**
     * Lets readers of the past see the log up to an index that is committed, and that no pending write will replace.
     */
    void shareUpTo(long settledIndex) {
        if (history.isPresent()) {
            history.get().endTurn(settledIndex);
        }
    }

    /**
     * Performs the writes in order as one group commit: usually one fsync of {@code logs.txt}, and more for a
     * truncation or a snapshot installation. Only the last hard state is written, after everything else. A crash may
     * therefore leave the log ahead of the stored term, which recovery corrects.
     *
     * @return true if everything is durable; false if the disk is full. No record is torn then, and
     *     {@link #finishWrite} must succeed before the next call of this method
     * @throws JournalFailure if the disk failed
     * @throws IllegalStateException if a write does not fit this log
     */
    public boolean write(List<Persist> persists) {
        backlog.add(persists);
        return finishWrite();
    }

    /** Resumes a {@link #write} that stopped on a full disk. Returns whether it is complete. */
    public boolean finishWrite() {
        return run("write", () -> {
            try {
                backlog.writeEntries(this::installVerified, this::truncate, this::recordFormat);
                if (metadata.hardState().equals(backlog.hardState())) {
                    metadataFiles.testDisk(metadata);
                } else if (backlog.hardState() != null) {
                    metadata = metadataFiles.write(metadata.withHardState(backlog.hardState()));
                }
                backlog.end();
                return true;
            } catch (DiskFullException e) {
                return false; // The caller reports the full disk.
            }
        });
    }

    /**
     * Reads entries from disk: at least one, and then up to {@code bytesMax} or about the entry limit of a message.
     * Returns none if {@code firstIndex} is past the end of the log, or has been compacted.
     *
     * @throws JournalFailure if the disk failed
     * @throws CorruptionException if an entry is corrupt
     */
    public List<Entry> read(long firstIndex, int bytesMax) {
        return run("read", () -> log.read(firstIndex, bytesMax));
    }

    /** Returns the index of the last durable entry. */
    public long lastIndex() {
        return log.syncedIndex();
    }

    Metadata metadata() {
        return metadata;
    }

    /** Returns the commit index in {@code metadata.txt}, which is at most {@link #lastIndex}. */
    public long storedCommit() {
        return metadata.committed();
    }

    /**
     * Records the commit index in {@code metadata.txt}, capped at the last durable entry. The index file is synced
     * first, so that recovery need not rewrite the records of these entries.
     *
     * @param commitIndex must not cover an entry that a pending write will replace
     */
    public void recordCommit(long commitIndex) {
        long committed = Math.min(commitIndex, log.syncedIndex());
        if (committed > metadata.committed()) {
            syncIndex();
            recordIndexedCommit(committed);
        }
    }

    /** Like {@link #recordCommit}, for entries whose index records are synced already. */
    void recordIndexedCommit(long committed) {
        if (committed > metadata.committed()) {
            writeUnlessFull(
                    "record the commit index", () -> metadataFiles.writeOneCopy(metadata.withCommitted(committed)));
        }
    }

    /** Rewrites both copies of the metadata from memory, after one was found corrupt. */
    public void repairMetadata() {
        writeUnlessFull("write metadata", () -> metadataFiles.write(metadata));
    }

    /**
     * Rewrites the state files that the scrub found corrupt. If the disk is full, the next scrub reports them again.
     */
    void repairStateFiles(StateFiles stateFiles) {
        writeUnlessFull("repair members.txt, configuration.txt, time.txt or founding.txt", () -> {
            stateFiles.repair();
            return metadata;
        });
    }

    /** From now on, pads the log only if that leaves this much disk space free. */
    void keepFreeOfPadding(LongSupplier bytes) {
        log.keepFreeOfPadding(bytes);
    }

    /** Durably truncates {@code logs.txt} after its last line, if it is padded. */
    void removePadding() {
        run("truncate the log's padding", () -> {
            log.removePadding();
            return null;
        });
    }

    public boolean hasUnsyncedIndex() {
        return log.hasUnsyncedIndex();
    }

    /** Fsyncs {@code logs.idx} if it has unsynced records. */
    public void syncIndex() {
        if (log.hasUnsyncedIndex()) {
            run("fsync the index", () -> {
                log.syncIndex();
                return null;
            });
        }
    }

    /** Returns each peer's last known data directory and boot, as stored in {@code metadata.txt}. */
    public List<KnownPeer> storedPeers() {
        return metadata.peers();
    }

    /** Records each peer's last known data directory and boot. If the disk is full, the next call tries again. */
    public void recordPeers(List<KnownPeer> peers) {
        if (!peers.equals(metadata.peers())) {
            writeUnlessFull("record the peers", () -> metadataFiles.write(metadata.withPeers(peers)));
        }
    }

    /** Records what this node knows of the members, unless {@code file} has it already. */
    void recordMembers(ConfigurationFile file, MemberView members) {
        if (!file.has(members)) {
            writeUnlessFull("record the members", () -> {
                file.write(members);
                return metadata;
            });
        }
    }

    /** Records the founding ID, if it has changed and the disk has space. */
    void recordFounding(FoundingFile file, FoundingClaims claims) {
        if (!file.has(claims)) {
            writeUnlessFull("record the founding ID", () -> {
                file.write(claims);
                return metadata;
            });
        }
    }

    /** Records the cluster time, if it has changed. */
    void recordTime(TimeFile file, TimeReading time) {
        if (!time.equals(file.stored())) {
            run("record the cluster time", () -> {
                file.write(time);
                return null;
            });
        }
    }

    /** Returns the last entry that compaction has removed from the log, or {@link EntryId#NONE}. */
    public EntryId base() {
        return metadata.logStart().base();
    }

    /** Position of the last entry that the snapshot includes; {@link EntryId#NONE} if there is no snapshot. */
    public EntryId snapshot() {
        return snapshots.current();
    }

    /** Size of the snapshot, 0 if there is none. */
    public long snapshotBytes() {
        return run("inspect the snapshot", () -> directory.size(directory.snapshot()));
    }

    /**
     * Durably makes the finished {@code snapshot.tmp} the current snapshot, or deletes it if a newer one has come from
     * a peer.
     *
     * <p>It is enough that the log has synced the snapshot's last entry with the same term, because the log never
     * changes up to there. So this does not wait for writes that are blocked on a full disk, which often need the space
     * that compaction then frees.
     *
     * @return the current snapshot's last entry, or null to retry later. That happens if the disk is full, or if the
     *     entry is not synced here yet, because peers committed it first or it has yet to replace a conflicting entry
     */
    public EntryId adoptSnapshot() {
        return run("adopt a snapshot", () -> {
            EntryId finished = snapshots.finished();
            if (finished.index() <= snapshots.current().index()) {
                snapshots.dropFinished();
            } else if (!log.hasSynced(finished) || !recordSnapshot(finished.index())) {
                return null;
            } else {
                history.ifPresent(Retention::keepSnapshot);
                snapshots.adopt(finished);
            }
            return snapshots.current();
        });
    }

    /**
     * Deletes the rolled segments whose entries are all below {@code keepFrom} and in the snapshot.
     *
     * @return the log's new {@link #base}, or null to retry later because the disk is too full to record it
     */
    public EntryId compact(long keepFrom) {
        return run("compact", () -> {
            LogStart logStart = log.startAfterDrop(
                    Math.min(keepFrom - 1, snapshots.current().index()));
            try {
                if (logStart != null) {
                    history.ifPresent(
                            retention -> retention.keepLogUpTo(logStart.base().index()));
                    metadata = metadataFiles.write(metadata.withLogStart(logStart));
                    log.drop(logStart);
                }
            } catch (DiskFullException e) {
                return null;
            }
            return base();
        });
    }

    /**
     * Returns the first index that compaction must keep to retain at least {@code bytes} of log. It also keeps the
     * entries after a snapshot that is being sent, or the peer would need another snapshot at once. That extra log is
     * limited to the larger of {@code heldBytes} and twice the snapshot's size, beyond which a new snapshot is cheaper
     * to send.
     */
    public long firstIndexKeeping(long bytes, long heldBytes) {
        long bound = log.firstIndexKeeping(bytes + Math.max(heldBytes, 2 * snapshots.largestTransferBytes()));
        return Math.min(log.firstIndexKeeping(bytes), Math.max(bound, snapshots.oldestTransferIndex() + 1));
    }

    /** Rolls the active segment so that the next snapshot can free it, because only rolled segments can be deleted. */
    void rollEarly() {
        rollIfAtLeast(Backlog.EARLY_ROLL_BYTES_MIN);
    }

    /** Rolls the segment with this entry if it is active. Returns its last index, or 0 if the disk is too full. */
    long closeSegmentOf(long index) {
        if (index >= log.active().firstIndex()) {
            rollIfAtLeast(1);
        }
        return index >= log.active().firstIndex() ? 0 : log.segmentOf(index).lastIndex();
    }

    /** Discards the history, ends the transfers of snapshots from before a revision, and fsyncs the data directory. */
    void finishPurge(long revision) {
        run("purge the history", () -> {
            history.ifPresent(Retention::discardAll);
            snapshots.purgeBefore(revision);
            return null;
        });
    }

    private void rollIfAtLeast(long bytes) {
        writeUnlessFull("roll the log", () -> {
            backlog.rollEarly(bytes);
            return metadata;
        });
    }

    /** Returns the index to pass to {@link #compact} to delete about {@code bytes} of log, and at least one segment. */
    long firstIndexDropping(long bytes) {
        return log.firstIndexDropping(bytes);
    }

    /**
     * Stores a chunk of a peer's snapshot, not yet durably. The first chunk of another snapshot restarts the transfer,
     * and any other chunk that is out of order is ignored.
     *
     * @param last the snapshot's last entry, which identifies it
     * @return the offset of the next chunk that is needed, or {@code totalBytes} once the snapshot is complete
     */
    public long receive(EntryId last, long totalBytes, long offset, byte[] bytes) {
        return run("receive a snapshot", () -> snapshots.receive(last, totalBytes, offset, bytes));
    }

    /**
     * Fsyncs a completely received snapshot, and finishes verifying it.
     *
     * @return its header and sessions, or null if it was corrupt and has been deleted
     */
    public ReceivedSnapshot verifyReceived() {
        return run("verify a snapshot", () -> snapshots.verify());
    }

    /**
     * Deletes a received snapshot that will never be installed, because the journal has meanwhile caught up with it.
     */
    public void dropNeedlessSnapshot() {
        run("drop a snapshot", () -> {
            EntryId verified = snapshots.verified();
            if (verified != null && (verified.index() <= snapshots.current().index() || log.hasSynced(verified))) {
                snapshots.dropIncoming();
            }
            return null;
        });
    }

    /**
     * Replaces the snapshot and the whole log with the verified snapshot from a peer. The log then continues after
     * {@code last}. After a crash at any point, recovery yields either the old state or the new one.
     */
    public void install(EntryId last) {
        run("install a snapshot", () -> {
            installVerified(last);
            return null;
        });
    }

    /**
     * Reads a chunk of the snapshot for a peer. A transfer keeps its file even after a newer snapshot replaces it,
     * until two snapshots are adopted with no read in between.
     *
     * @param wanted the snapshot that this peer is being sent; any other value selects the current snapshot
     * @param offset ignored unless the chunk comes from the wanted snapshot
     * @return null if there is no snapshot
     * @throws CorruptionException if the snapshot is corrupt; no byte of a corrupt part is ever returned
     */
    public SnapshotChunk readSnapshot(int peer, EntryId wanted, long offset, int bytesMax) {
        return run("read the snapshot", () -> snapshots.read(peer, wanted, offset, bytesMax));
    }

    /** Whether an earlier call has failed. If so, only {@link #close} is allowed. */
    public boolean hasFailed() {
        return failed;
    }

    /** Closes the files and unlocks the directory, without writing or syncing anything. */
    @Override
    public void close() {
        failed = true;
        try {
            try (lock;
                    log) {
                snapshots.close();
            }
        } catch (IOException e) {
            throw failure("close files", e);
        }
    }

    private interface DiskWork<T> {
        T run() throws IOException;
    }

    /** Runs a write that can be postponed. On a full disk it is skipped, and it is up to the caller to try again. */
    private void writeUnlessFull(String what, DiskWork<Metadata> write) {
        metadata = run(what, () -> {
            try {
                return write.run();
            } catch (DiskFullException e) {
                return metadata;
            }
        });
    }

    /** Runs a disk operation. If it throws anything at all, the journal stays failed. */
    private <T> T run(String what, DiskWork<T> work) {
        if (failed) {
            throw new JournalFailure("The journal in " + directory.path() + " is closed or has failed before", null);
        }
        failed = true;
        try {
            T result = work.run();
            failed = false;
            return result;
        } catch (IOException e) {
            throw failure(what, e);
        }
    }

    private JournalFailure failure(String what, IOException cause) {
        return new JournalFailure(
                "Can't " + what + " in " + directory.path() + ": " + StorageException.describe(cause)
                        + ". This node stops, because the state of its files is"
                        + " unknown. Check the disk, and then restart the node",
                cause);
    }

    /**
     * Syncs the index file, and records that the log is committed up to a snapshot's index. Returns false if the disk
     * is full.
     */
    private boolean recordSnapshot(long index) throws IOException {
        if (index > metadata.committed()) {
            log.syncIndex();
            try {
                metadata = metadataFiles.writeOneCopy(metadata.withCommitted(index));
            } catch (DiskFullException e) {
                return false;
            }
        }
        return true;
    }

    private void truncate(long from) throws IOException {
        if (from <= Math.max(metadata.committed(), base().index()) || from > log.syncedIndex() + 1) {
            throw new IllegalStateException("truncation from " + from + "; committed is " + metadata.committed()
                    + ", the last entry " + log.syncedIndex());
        }
        log.verify(from - 1);
        log.truncate(from);
        metadata = metadataFiles.writeFormat(metadata, metadata.storageFormat().truncatedFrom(from));
    }

    private void recordFormat(long index, Entry entry) throws IOException {
        metadata = metadataFiles.writeFormat(metadata, Format.after(metadata.storageFormat(), index, entry));
    }

    private void installVerified(EntryId last) throws IOException {
        if (!last.equals(snapshots.current())) {
            if (!last.equals(snapshots.verified())) {
                throw new IllegalStateException("installation of " + last + "; verified is " + snapshots.verified());
            }
            StorageFormat format = snapshots.verify().header().format();
            directory.markAsCopy();
            onCopied(last.index());
            metadata = metadataFiles.write(metadata.withInstall(last).withFormat(format));
            history.ifPresent(Retention::keepSnapshot);
            log.removePadding(); // The history may keep the active segment.
            history.ifPresent(retention -> retention.keepLogUpTo(metadata.committed()));
            snapshots.install();
        }
        log.reset(LogStart.after(last));
        metadata = metadataFiles.write(metadata.withInstalled());
    }
}
