package io.tenure.storage.wal;

import io.tenure.cluster.KnownPeer;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.MemberView;
import io.tenure.raft.Persist;
import io.tenure.raft.SnapshotChunk;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FormatUpgrades;
import io.tenure.storage.format.FormatsFile;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StateFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A node's durable state (docs/internals/storage.md): the human-readable write-ahead log {@code logs.txt}, its binary
 * index {@code logs.idx}, and {@code metadata.txt}. Confined to one thread at a time.
 *
 * <p>Any disk error other than a full disk is fatal: that call and all later ones throw {@link JournalFailure}.
 */
public final class Journal implements AutoCloseable {
    private final LogDirectory folder;
    private final Closeable lock;
    private final MetadataFiles metadataFiles;
    private final RecoveredState recovery;
    private final LogFiles log;
    private final SnapshotFiles snapshots;
    private final Backlog backlog;
    private Metadata metadata;
    private boolean failed;

    /** Of the snapshot that takes the place of the log. */
    private FormatUpgrades installedUpgrades = FormatUpgrades.NONE;

    private Journal(LogDirectory folder, JournalLimits limits, Closeable lock, JournalRecovery.Opened opened) {
        this.folder = folder;
        this.lock = lock;
        this.metadataFiles = opened.metadataFiles();
        this.recovery = opened.recovery();
        this.metadata = opened.metadata();
        this.log = opened.log();
        this.snapshots = opened.snapshots();
        this.backlog = new Backlog(folder, log, limits.segmentBytes());
    }

    /**
     * Opens the journal in {@code folder}, which it makes if need be, and takes it for this process. All that it found and
     * kept is durable when this returns, and so is the new boot count.
     *
     * @param folder the node's own, in the data directory
     * @param random draws the incarnation of a new folder
     * @param visitor sees the snapshot and every entry after it, before this returns
     * @throws StorageException if the folder can't be used; the message is for people
     */
    public static Journal open(
            Disk disk,
            String folder,
            DirectoryIdentity identity,
            JournalLimits limits,
            RandomGenerator random,
            JournalVisitor visitor) {
        Closeable lock = null;
        try {
            LogDirectory files = new LogDirectory(disk, folder);
            files.create();
            lock = disk.lock(folder);
            JournalRecovery.Opened opened = new JournalRecovery(disk, files, identity, limits, random, visitor).open();
            return new Journal(files, limits, lock, opened);
        } catch (IOException e) {
            StorageException.closeAfter(e, lock);
            throw StorageException.unusable(folder, e);
        } catch (RuntimeException e) {
            StorageException.closeAfter(e, lock);
            throw e;
        }
    }

    /** What was there when it was opened. The log in it is the core's from then on. */
    public RecoveredState recovery() {
        return recovery;
    }

    /**
     * Does all of this in order and returns when it is durable: what waited for the disk is one group, with one write and
     * one force of {@code logs.txt} if nothing is to be cut away. Of several hard states only the last is written, after
     * everything else; so after a crash the log may be ahead of the term, which recovery makes up for.
     *
     * @return whether it is done; if not, the disk is full, no record is torn, and {@link #finishWrite} is to be called until
     *     it is, before anything else is written
     * @throws JournalFailure if the disk failed
     * @throws IllegalStateException if a write does not fit this log
     */
    public boolean write(List<Persist> persists) {
        backlog.add(persists);
        return finishWrite();
    }

    /** Goes on with a {@link #write} that a full disk has stopped; whether it is done. */
    public boolean finishWrite() {
        return run("write", () -> {
            try {
                backlog.writeEntries(this::putInPlace, this::truncate, this::noteUpgrades);
                if (backlog.hardState() != null) {
                    metadata = metadataFiles.write(metadata.withHardState(backlog.hardState()));
                }
                backlog.end();
                return true;
            } catch (DiskFullException e) {
                return false; // The caller tells.
            }
        });
    }

    /**
     * Reads entries from disk, for a peer that is far behind: at least one if there is one, then as many as stay within
     * {@code bytesMax}, until there are as many as a message carries. None if {@code firstIndex} is beyond the log or not
     * above its {@link #base}.
     *
     * @throws JournalFailure if they can't be read
     * @throws CorruptionException if they are not what was written
     */
    public List<Entry> read(long firstIndex, int bytesMax) {
        return run("read", () -> log.read(firstIndex, bytesMax));
    }

    /** Index of the last entry, which is durable. */
    public long lastIndex() {
        return log.forcedIndex();
    }

    /** What {@code metadata.txt} says. */
    Metadata metadata() {
        return metadata;
    }

    /** Commit length that {@code metadata.txt} has, at most {@link #lastIndex}. */
    public long notedCommit() {
        return metadata.committed();
    }

    /**
     * Notes in {@code metadata.txt} that entries up to here are committed, as far as they are in this journal. Their index
     * records are forced before, so that recovery need not write those again.
     *
     * @param commitIndex about this log: no write that the commit index takes for done may still wait
     */
    public void noteCommit(long commitIndex) {
        long committed = Math.min(commitIndex, log.forcedIndex());
        if (committed > metadata.committed()) {
            forceIndex();
            noteIfRoom("record the commit index", () -> metadataFiles.note(metadata.withCommitted(committed)));
        }
    }

    /** Writes both copies of the metadata anew: somebody found one of them rotten. */
    public void repairMetadata() {
        noteIfRoom("write metadata", () -> metadataFiles.write(metadata));
    }

    /** Repairs what the scrub found in {@code notes}. If the disk is full, the next pass finds it again. */
    void repairNotes(StateFiles notes) {
        noteIfRoom("repair members.txt, formats.txt or time.txt", () -> {
            notes.repair();
            return metadata;
        });
    }

    /** Whether {@code logs.idx} holds records that are not forced. */
    public boolean hasUnforcedIndex() {
        return log.hasUnforcedIndex();
    }

    /** Forces {@code logs.idx}. */
    public void forceIndex() {
        if (log.hasUnforcedIndex()) {
            run("fsync the index", () -> {
                log.forceIndex();
                return null;
            });
        }
    }

    /** With which folder each peer was last seen, as {@code metadata.txt} has it. */
    public List<KnownPeer> notedPeers() {
        return metadata.peers();
    }

    /** Has {@code metadata.txt} remember with which folder each peer was last seen; if the disk is full, the next time. */
    public void notePeers(List<KnownPeer> peers) {
        if (!peers.equals(metadata.peers())) {
            noteIfRoom("record the peers", () -> metadataFiles.write(metadata.withPeers(peers)));
        }
    }

    /** Notes which formats the peers allow, unless {@code file} says so already; if the disk is full, the next time. */
    void noteFormats(FormatsFile file, Map<Integer, Integer> allowed) {
        if (!allowed.equals(file.noted())) {
            noteIfRoom("record the formats of the peers", () -> {
                file.write(allowed);
                return metadata;
            });
        }
    }

    /** Records what this node knows of the members, unless {@code file} has it already. */
    void noteMembers(ConfigurationFile file, MemberView members) {
        if (!file.has(members)) {
            noteIfRoom("record the members", () -> {
                file.write(members);
                return metadata;
            });
        }
    }

    /** Notes cluster time, unless {@code file} has it already. */
    void noteTime(TimeFile file, TimeReading time) {
        if (!time.equals(file.noted())) {
            run("record the cluster time", () -> {
                file.write(time);
                return null;
            });
        }
    }

    /** Position of the last entry that is in the log files no more; {@link EntryId#NONE} if all are there. */
    public EntryId base() {
        return metadata.logStart().base();
    }

    /** Position of the last entry that the snapshot includes; {@link EntryId#NONE} if there is no snapshot. */
    public EntryId snapshot() {
        return snapshots.current();
    }

    /** Size of the snapshot, 0 if there is none. */
    public long snapshotBytes() {
        return run("inspect the snapshot", () -> folder.size(folder.snapshot()));
    }

    /**
     * Makes the finished {@code snapshot.tmp} the snapshot, durably. One that includes less than the present snapshot is
     * dropped instead: a newer one came from a peer meanwhile.
     *
     * <p>A log that holds its last entry, of the same term, holds what it includes, and never changes there again: so there is no
     * need to wait for writes that wait for room, and often they wait for this.
     *
     * @return position of the snapshot now; null if the log has not forced all that the new one includes, as others may
     *     have committed it or it is yet to be written in the place of other entries, or if the disk is full: ask again later
     */
    public EntryId adoptSnapshot() {
        return run("adopt a snapshot", () -> {
            EntryId finished = snapshots.finished();
            if (finished.index() <= snapshots.current().index()) {
                snapshots.dropFinished();
            } else if (!log.hasForced(finished) || !noteSnapshot(finished.index())) {
                return null;
            } else {
                snapshots.adopt(finished);
            }
            return snapshots.current();
        });
    }

    /**
     * Deletes the rolled pairs all of whose entries are below {@code keepFrom} and in the snapshot.
     *
     * @return the log's {@link #base} now; null if the disk has no room to note it: ask again later
     */
    public EntryId compact(long keepFrom) {
        return run("compact", () -> {
            LogStart logStart = log.startAfterDrop(
                    Math.min(keepFrom - 1, snapshots.current().index()));
            try {
                if (logStart != null) {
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
     * First index of the oldest pair that must stay, so that at least {@code bytes} of text are left; and what comes after a
     * snapshot that a peer is being sent, else it would need another one right away. Of that, {@code heldBytes} or twice the
     * snapshot's size is kept at most: past that another snapshot is less to send.
     */
    public long firstIndexKeeping(long bytes, long heldBytes) {
        long bound = log.firstIndexKeeping(bytes + Math.max(heldBytes, 2 * snapshots.largestSending()));
        return Math.min(log.firstIndexKeeping(bytes), Math.max(bound, snapshots.oldestSending() + 1));
    }

    /** Has the next snapshot free all of the log so far: only pairs that are rolled can be deleted. */
    void rollEarly() {
        noteIfRoom("roll the log", () -> {
            backlog.rollEarly();
            return metadata;
        });
    }

    /** From where on to keep the log so that {@link #compact} deletes about so much text, and one pair at least. */
    long firstIndexDropping(long bytes) {
        return log.firstIndexDropping(bytes);
    }

    /**
     * Takes a piece of a peer's snapshot, if it is the next one. A piece of offset 0 of another snapshot drops what was
     * there; anything else changes nothing. Nothing is durable yet.
     *
     * @param last which snapshot it is
     * @param totalBytes how large it is
     * @return offset of the piece that is wanted next of this snapshot; {@code totalBytes} once it is complete
     */
    public long receive(EntryId last, long totalBytes, long offset, byte[] bytes) {
        return run("receive a snapshot", () -> snapshots.receive(last, totalBytes, offset, bytes));
    }

    /**
     * Forces the complete snapshot of a peer and reads what of it was not verified as it arrived.
     *
     * @return what it holds besides values; null if it is not good, and was dropped
     */
    public ReceivedSnapshot verifyReceived() {
        return run("verify a snapshot", () -> snapshots.verify());
    }

    /** Drops a verified snapshot that will never be installed, as this journal holds its last entry by now. */
    public void dropNeedlessSnapshot() {
        run("drop a snapshot", () -> {
            EntryId verified = snapshots.verified();
            if (verified != null && (verified.index() <= snapshots.current().index() || log.hasForced(verified))) {
                snapshots.dropIncoming();
            }
            return null;
        });
    }

    /**
     * Puts the verified snapshot of a peer in the place of the snapshot and of the whole log, which is empty afterwards and
     * goes on after {@code last}. A crash at any point leaves all of the old state or, once opened, all of the new one.
     */
    public void install(EntryId last) {
        run("install a snapshot", () -> {
            putInPlace(last);
            return null;
        });
    }

    /**
     * Reads a piece of the snapshot for a peer. What was begun goes on from the same file though a newer snapshot was
     * adopted meanwhile; when two were without a piece in between, it is let go.
     *
     * @param wanted which snapshot; {@link EntryId#NONE}, or one that this peer is not being sent, for the present one
     * @param offset looked at only if the piece is of the snapshot that is wanted
     * @return null if there is no snapshot
     * @throws CorruptionException if it is not what was written; nothing of a damaged part is ever returned
     */
    public SnapshotChunk readSnapshot(int peer, EntryId wanted, long offset, int bytesMax) {
        return run("read the snapshot", () -> snapshots.read(peer, wanted, offset, bytesMax));
    }

    /** Whether an earlier call broke off, so that nothing can be done any more but to close. */
    public boolean hasFailed() {
        return failed;
    }

    /** Closes the files and gives the folder back; forces and notes nothing. */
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

    /** Something to be done with the disk. */
    private interface DiskWork<T> {
        T run() throws IOException;
    }

    /** Writes metadata that can wait: if the disk is full, whoever asks the next time has as much noted. */
    private void noteIfRoom(String what, DiskWork<Metadata> note) {
        metadata = run(what, () -> {
            try {
                return note.run();
            } catch (DiskFullException e) {
                return metadata;
            }
        });
    }

    /** Unless the call comes to its end, the journal has failed, whatever the reason. */
    private <T> T run(String what, DiskWork<T> work) {
        if (failed) {
            throw new JournalFailure("The journal in " + folder.path() + " is closed or has failed before", null);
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
                "Can't " + what + " in " + folder.path() + ": " + StorageException.describe(cause)
                        + ". This node stops, because the state of its files is"
                        + " unknown. Check the disk, and then restart the node",
                cause);
    }

    /** Has noted that the log is committed, and so its index forced, up to here; false if the disk is full. */
    private boolean noteSnapshot(long index) throws IOException {
        if (index > metadata.committed()) {
            log.forceIndex();
            try {
                metadata = metadataFiles.note(metadata.withCommitted(index));
            } catch (DiskFullException e) {
                return false;
            }
        }
        return true;
    }

    private void truncate(long from) throws IOException {
        if (from <= Math.max(metadata.committed(), base().index()) || from > log.forcedIndex() + 1) {
            throw new IllegalStateException("truncation from " + from + "; committed is " + metadata.committed()
                    + ", the last entry " + log.forcedIndex());
        }
        log.verify(from - 1);
        log.truncate(from);
        metadata = metadataFiles.writeUpgrades(
                metadata, metadata.identity().upgrades().before(from));
    }

    private void noteUpgrades(FormatUpgrades more) throws IOException {
        metadata = metadataFiles.writeUpgrades(
                metadata, metadata.identity().upgrades().and(more));
    }

    private void putInPlace(EntryId last) throws IOException {
        if (!last.equals(snapshots.current())) {
            if (!last.equals(snapshots.verified())) {
                throw new IllegalStateException("installation of " + last + "; verified is " + snapshots.verified());
            }
            installedUpgrades = FormatUpgrades.of(snapshots.verify().header());
            noteUpgrades(installedUpgrades);
            metadata = metadataFiles.write(metadata.withInstall(last));
            snapshots.install();
        }
        log.reset(LogStart.after(last));
        metadata = metadataFiles.write(metadata.withInstalled().withUpgrades(installedUpgrades));
    }
}
