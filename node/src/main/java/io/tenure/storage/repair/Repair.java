package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.storage.wal.LogFiles;
import io.tenure.storage.wal.SnapshotFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a corrupt data directory with data from peers. The caller requests the {@link #needs} and offers the
 * responses until {@link #isDone}, then closes this and opens the {@link Journal}. Meanwhile the node does not vote,
 * acknowledge or serve clients, but it may give intact data to peers. Intact entries are dropped only if they were
 * never committed, a snapshot covers them, or the node rejoins. Confined to one thread.
 */
public final class Repair implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Repair.class);

    /** The size of each read from a stray copy of {@code logs.txt}. */
    private static final int COPY_BYTES = 1 << 20;

    /** How many of the latest terms are tried when a lost NO-OP is reconstructed. */
    private static final int GUESSED_TERMS = 1000;

    private final Disk disk;
    private final LogDirectory directory;
    private final DirectoryIdentity identity;
    private LostMetadata lost;
    private final Closeable lock;
    private final Replacements replacements;

    private CorruptDirectory scan;
    /** The cached result of {@link #needs()}, or null if it is stale. */
    private List<MissingData> needs;

    /** Whether the node must discard its lost state and rejoin before anything else can be repaired. */
    private boolean mustRejoin;

    /** False while the repair still tries what it can do without peers. */
    private boolean asksPeers;

    private SnapshotFiles snapshots;
    private RepairSource source;
    private final DiskFullRetry diskFull;

    private Repair(Disk disk, LogDirectory directory, DirectoryIdentity identity, LostMetadata lost, Closeable lock)
            throws IOException {
        this.lost = lost;
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.lock = lock;
        this.diskFull = new DiskFullRetry(disk, directory.path());
        this.replacements = new Replacements(disk, directory.path());
        rescan();
    }

    /**
     * Locks the directory and scans all of it.
     *
     * @throws StorageException with a message for the operator, if the directory is unusable or peers cannot repair it
     */
    public static Repair open(Disk disk, String directory, DirectoryIdentity identity, LostMetadata lost) {
        Closeable lock = null;
        try {
            LogDirectory files = new LogDirectory(disk, directory);
            files.create();
            lock = disk.lock(directory);
            files.finishRewrite();
            Repair repair = new Repair(disk, files, identity, lost, lock);
            repair.takeFromCopies();
            repair.takeNoOps();
            repair.asksPeers = true;
            repair.needs = null;
            return repair;
        } catch (IOException e) {
            StorageException.closeAfter(e, lock);
            throw StorageException.unusable(directory, e);
        } catch (RuntimeException e) {
            StorageException.closeAfter(e, lock);
            throw e;
        }
    }

    /** Returns the data that is still missing, in log order. */
    public List<MissingData> needs() {
        if (needs == null) {
            needs = mustRejoin || needsSurvey()
                    ? List.of(new MissingData.Majority(Math.max(1, scan.lastIndex())))
                    : scan.needs(replacements.indexes());
        }
        return needs;
    }

    /** Returns one line for the operator about each problem, limited to the first few of each segment. */
    public List<String> problems() {
        return scan.problems();
    }

    /** Returns the number of problems, including those that {@link #problems} leaves out. */
    public long problemCount() {
        return (scan.snapshotProblem != null ? 1 : 0)
                + (scan.metadataLost ? 1 : 0)
                + scan.segments.stream()
                        .mapToLong(segment -> segment.corruptCount)
                        .sum();
    }

    /** Whether the journal can be opened. */
    public boolean isDone() {
        return needs().isEmpty() && !scan.isLogCorrupt() && !diskFull.isWaiting();
    }

    /** Whether a write has failed on a full disk. Offer nothing more until {@link #retry} returns true. */
    public boolean isWaitingForSpace() {
        return diskFull.isWaiting();
    }

    /** Retries the step that failed on a full disk. Returns false if the disk is still full. */
    public boolean retry() {
        return diskFull.retry();
    }

    /** Returns the intact data that can be served to peers, valid until the files next change. */
    public RepairSource source() {
        return source;
    }

    /** Returns the data directory's random ID, or 0 if the metadata is lost or was never written. */
    public long incarnation() {
        return scan.metadata == null || scan.metadataLost ? 0 : scan.metadata.incarnation();
    }

    public long bootCount() {
        return scan.metadata == null ? 0 : scan.metadata.bootCount();
    }

    /** Whether this node has lost its state: its vote, its lease promises and its acknowledgements. */
    public boolean isRejoining() {
        return scan.metadata != null && scan.metadata.hardState().rejoining();
    }

    /**
     * Offers a peer's entries as replacements. An entry is accepted if a local checksum proves that it is the original.
     * Without such proof, it must be committed, and the two logs must match around it. If a committed entry certainly
     * differs from the original, the local log was never committed from there on, and is truncated.
     *
     * @return whether the repair made progress
     */
    public boolean offer(RepairMessage.Entries log, long peerCommitIndex) {
        return diskFull.attempt("repair", () -> take(log, peerCommitIndex));
    }

    /**
     * Before any peer is asked, restores entries from copies of {@code logs.txt}, such as a misconfigured logrotate
     * leaves when it empties the file. An entry is accepted only if a local checksum confirms it.
     */
    private void takeFromCopies() throws IOException {
        for (String name : source.copies()) {
            long taken = 0;
            while (!isWaitingForSpace() && !needs().isEmpty() && needs().get(0) instanceof MissingData.Entries wanted) {
                List<Entry> entries = readCopy(name, wanted);
                RepairMessage.Entries found =
                        new RepairMessage.Entries(wanted.firstIndex(), EntryId.NONE.term(), entries);
                if (entries.isEmpty() || !offer(found, 0)) {
                    break;
                }
                taken += entries.size();
            }
            if (taken > 0) {
                LOGGER.warn("restored {} missing log entries from {}, a copy in the data directory", taken, name);
            }
        }
    }

    /**
     * Reconstructs NO-OPs lost from the end of the log, by trying recent terms against their index records. Such a loss
     * happens when an operator puts back an older copy of {@code logs.txt} after further elections.
     */
    private void takeNoOps() throws IOException {
        if (isWaitingForSpace()
                || needs().isEmpty()
                || !(needs().get(0) instanceof MissingData.Entries wanted)
                || wanted.lastIndex() != scan.lastIndex()) {
            return;
        }
        long latest = scan.metadata.hardState().term();
        long index = wanted.firstIndex();
        CorruptSegment segment = corruptSegment(index);
        while (segment != null) {
            Replacement noOp = new Replacement.Evidence(
                            segment, scan.after(segment), index, replacements.get(index - 1))
                    .proveNoOp(Math.max(0, latest - GUESSED_TERMS), latest);
            if (noOp == null) {
                break;
            }
            replacements.put(index, noOp);
            needs = null;
            index++;
            segment = corruptSegment(index);
        }
        if (index > wanted.firstIndex()) {
            diskFull.attempt("repair", this::rewrite);
        }
    }

    /**
     * Reads the wanted entries from a stray copy of the log. An unreadable copy is skipped, because the peers may have
     * the entries.
     */
    private List<Entry> readCopy(String name, MissingData.Entries wanted) {
        try {
            return source.readCopy(name, wanted.firstIndex(), wanted.lastIndex(), COPY_BYTES);
        } catch (IOException e) {
            LOGGER.warn("can't read {}, which may be a copy of the log: {}", name, StorageException.describe(e));
            return List.of();
        }
    }

    private boolean take(RepairMessage.Entries log, long peerCommitIndex) throws IOException {
        boolean accepted = false;
        if (LogAgreement.isNeverCommitted(log.firstIndex(), scan, log, peerCommitIndex) && truncate(log.firstIndex())) {
            return true;
        }
        for (long index = log.firstIndex(); log.at(index) != null; index++) {
            CorruptSegment segment = corruptSegment(index);
            if (segment == null) {
                continue;
            }
            Entry next = index + 1 <= peerCommitIndex ? log.at(index + 1) : null;
            Replacement.Evidence evidence =
                    new Replacement.Evidence(segment, scan.after(segment), index, replacements.get(index - 1));
            Replacement replacement = evidence.prove(log.at(index));
            if (replacement == null && index <= peerCommitIndex) {
                LogAgreement agreement = LogAgreement.at(index, scan, replacements, log);
                boolean isOther = index > scan.committed()
                        && scan.corruptSegment(index - 1) == null
                        && evidence.isOther(log.at(index), next);
                if ((isOther || agreement == LogAgreement.CONTRADICTS) && truncate(index)) {
                    return true;
                }
                replacement = !isOther && agreement == LogAgreement.AGREES ? evidence.trust(log.at(index)) : null;
            }
            if (replacement != null) {
                if (!replacement.proven() && index > scan.committed()) {
                    forgetTime();
                }
                recordFormat(Format.after(scan.metadata.storageFormat(), index, replacement.entry()));
                replacements.put(index, replacement);
                needs = null;
                keepWhatFollows(index + 1);
                accepted = true;
            }
        }
        if (accepted) {
            diskFull.attempt("repair", this::rewrite);
        }
        return accepted;
    }

    /** Whether the log is truncated, and only the peers can tell if they are a majority without this node. */
    boolean needsSurvey() {
        return asksPeers && lost.needsSurvey() && scan.isTruncated() && !isRejoining();
    }

    /** Records that the peers can form a majority without this node. */
    void onOthersLead() {
        lost = lost.withOthersLeading();
        needs = null;
    }

    /**
     * Records that the peers cannot form a majority without this node. {@code membersIndex} is the last committed
     * change of members.
     */
    void onOthersDependent(long membersIndex) {
        lost = lost.withOthersDependent(membersIndex);
        diskFull.attempt("repair", () -> {
            rescan();
            takeFromCopies();
            takeNoOps();
            return true;
        });
    }

    /** Discards the lost state and marks the node as rejoining. Call it only once intact peers form a majority. */
    public void discardLostState() {
        diskFull.attempt("repair", () -> {
            lost.discardLostState(scan);
            return rescan();
        });
    }

    /**
     * Drops corrupt segments that the snapshot covers, for when no peer has their entries. Returns whether there were
     * any.
     */
    public boolean dropCovered() {
        return diskFull.attempt("repair", () -> {
            LogStart start = mustRejoin || needsSurvey() ? null : scan.startAfterCoveredCorruption();
            if (start != null) {
                new MetadataFiles(disk, directory.path()).write(scan.metadata.withLogStart(start));
                replacements.clear();
            }
            return start != null && rescan();
        });
    }

    /**
     * Returns the index that a peer's snapshot must reach. To replace the local snapshot, that is the index in
     * {@link MissingData.Snapshot}. To replace entries, it is the end of the log, which covers all that this node
     * acknowledged.
     */
    public long lowestSnapshotIndex() {
        return scan.snapshotNeeded() > 0 ? scan.snapshotNeeded() : Math.max(1, scan.lastIndex());
    }

    /**
     * Stores a chunk of a peer's snapshot, like {@link Journal#receive}. Once complete and verified, the snapshot
     * replaces the local one. It also replaces the log, unless the log continues after it.
     *
     * @return the offset of the next chunk to request, or 0 if the snapshot is of no use
     */
    public long offerSnapshot(SnapshotChunk chunk) {
        try {
            if (chunk.last().index() < lowestSnapshotIndex()) {
                return 0;
            }
            if (snapshots == null) {
                snapshots = new SnapshotFiles(disk, directory, EntryId.NONE);
            }
            long wanted = snapshots.receive(chunk.last(), chunk.totalBytes(), chunk.offset(), chunk.bytes());
            if (wanted == chunk.offset() && wanted < chunk.totalBytes()) {
                diskFull.defer(() -> true); // The disk is full, so the chunk is requested again later.
            }
            if (wanted < chunk.totalBytes()) {
                return wanted;
            }
            ReceivedSnapshot received = snapshots.verify();
            boolean helps =
                    received != null && diskFull.attempt("take a snapshot", () -> installSnapshot(received.header()));
            return helps ? wanted : 0;
        } catch (IOException e) {
            throw JournalFailure.of("take a snapshot", directory.path(), e);
        }
    }

    /** Closes the files and unlocks the directory. */
    @Override
    public void close() {
        try (lock;
                replacements) {
            if (snapshots != null) {
                snapshots.close();
            }
            source.close();
        } catch (IOException e) {
            throw JournalFailure.of("close files", directory.path(), e);
        }
    }

    private boolean rescan() throws IOException {
        needs = null;
        if (source != null) {
            source.close();
        }
        scan = lost.scan(disk, directory, identity);
        source = new RepairSource(disk, directory, scan);
        Metadata metadata = scan.metadata;
        if (metadata != null && !metadata.identity().plain().equals(identity)) {
            throw StorageException.foreign(directory.path(), metadata.identity(), identity);
        }
        mustRejoin = lost.hasLost(scan);
        if (mustRejoin) {
            return !lost.isReadableAgain(scan) || rescan();
        }
        boolean wholeLog = metadata != null
                && metadata.install() == null
                && metadata.logStart().base().equals(EntryId.NONE);
        if (scan.snapshotProblem != null && wholeLog) {
            // The log was never compacted, so once it is repaired it has everything that the snapshot had.
            if (!scan.isLogCorrupt()) {
                disk.delete(directory.snapshot());
                disk.syncDirectory(directory.path());
            }
            scan.snapshotProblem = null;
        }
        if (isDone() && metadata != null && metadata.install() == null) {
            try {
                directory.createFiles();
            } catch (DiskFullException e) {
                diskFull.defer(this::rescan);
            }
        }
        return true;
    }

    /** Returns the segment of this entry if the entry is corrupt and has no replacement yet, and otherwise null. */
    private CorruptSegment corruptSegment(long index) {
        return replacements.indexes().contains(index) ? null : scan.corruptSegment(index);
    }

    /**
     * Keeps the following entries that failed verification only because the previous record in the checksum chain was
     * corrupt.
     */
    private void keepWhatFollows(long firstIndex) throws IOException {
        long index = firstIndex;
        Replacement own = null;
        do {
            CorruptSegment segment = corruptSegment(index);
            Replacement before = replacements.get(index - 1);
            own = segment == null
                    ? null
                    : new Replacement.Evidence(segment, scan.after(segment), index, before).proveOwn();
            if (own != null) {
                replacements.put(index, own);
                index++;
            }
        } while (own != null);
    }

    /**
     * Rewrites each segment whose corrupt entries all have replacements, and commits the rewrites atomically. A
     * replacement that no checksum confirms changes all later checksums, so it waits until every segment can be
     * rewritten.
     */
    private boolean rewrite() throws IOException {
        boolean complete = scan.segments.stream()
                .allMatch(segment -> replacements.indexes().containsAll(segment.corruptEntries));
        boolean changed = false;
        Segment start = scan.metadata.logStart().segment();
        long term = scan.metadata.logStart().base().term();
        try {
            for (CorruptSegment segment : scan.segments) {
                boolean proven = replacements.areProven(segment.corruptEntries);
                boolean moved = complete && !segment.start.equals(start);
                if (moved || (!segment.corruptEntries.isEmpty() && (complete || proven))) {
                    recordLostTags(segment);
                    SegmentRewrite rewrite =
                            new SegmentRewrite(disk, directory, segment, moved ? start : segment.start, replacements);
                    start = rewrite.run(term).next();
                    changed = true;
                    if (proven && !moved && segment.result.endsCorrupt()) {
                        // The next segment's starting checksum is known only now, so it must be scanned again.
                        break;
                    }
                } else {
                    start = segment.whole().next();
                }
                term = Math.max(term, segment.result.lastTerm());
            }
            if (changed) {
                directory.commitRewrite();
            }
        } catch (DiskFullException e) {
            directory.finishRewrite(); // Deletes the partial files, because other writers need the space.
            throw e;
        }
        if (changed) {
            replacements.clear();
            rescan();
        }
        return changed;
    }

    /** Data that this node may never have had can come from a leader that has set the cluster time back. */
    private void forgetTime() throws IOException {
        new TimeFile(disk, directory.path()).delete();
    }

    /** Records the storage format in the metadata. This must precede storing the data that has it. */
    private void recordFormat(StorageFormat format) throws IOException {
        if (!scan.metadataLost) {
            scan.metadata = new MetadataFiles(disk, directory.path()).writeFormat(scan.metadata, format);
        }
    }

    private void recordLostTags(CorruptSegment segment) throws IOException {
        if (segment.tagsLostUpTo() > scan.metadata.tagsLostUpTo()) {
            scan.metadata =
                    new MetadataFiles(disk, directory.path()).write(scan.metadata.withTagsLost(segment.tagsLostUpTo()));
        }
    }

    /** Truncates the log from {@code from} on. Returns false without truncating if the entry before it is corrupt. */
    private boolean truncate(long from) throws IOException {
        lost = lost.withoutLastIndex();
        try {
            List<Segment> extents =
                    scan.segments.stream().map(CorruptSegment::whole).toList();
            long base = scan.metadata.logStart().base().index();
            if (!LogFiles.truncateCorruptLog(disk, directory, extents, base, from)) {
                return false;
            }
        } catch (DiskFullException e) {
            // The files may have changed already, so scan them again once there is space.
            replacements.clear();
            diskFull.defer(this::rescan);
            return true;
        }
        replacements.clear();
        return rescan();
    }

    /** Installs the verified snapshot. Returns false if it is not known yet whether the local log continues it. */
    private boolean installSnapshot(SnapshotHeader header) throws IOException {
        EntryId last = header.last();
        recordFormat(header.format().and(scan.metadata.storageFormat()));
        MetadataFiles files = new MetadataFiles(disk, directory.path());
        boolean reached = scan.lastIndex() >= last.index() && scan.snapshotNeeded() > 0;
        boolean isBase = scan.metadata.logStart().base().equals(last);
        if (reached && !isBase && last.index() > scan.metadata.committed()) {
            long term = scan.termAt(last.index());
            if (term == EntryId.NONE.term()) {
                return false;
            }
            reached = term == last.term();
        }
        directory.markAsCopy();
        if (reached) {
            snapshots.install();
        } else {
            lost = lost.withoutLastIndex();
            forgetTime();
            files.write(scan.metadata.withInstall(last));
            snapshots.install();
        }
        replacements.clear();
        rescan();
        return true;
    }
}
