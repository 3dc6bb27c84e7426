package io.tenure.storage.repair;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Recovers a node that has lost its metadata or the end of its log. The node keeps the rest of its data directory and
 * rejoins as a member that has lost its state (docs/internals/lease.md, 7.2).
 *
 * @param incarnation a new random ID, so that peers treat the directory as a different one
 * @param hardState the vote and promises to assume without metadata
 * @param othersLead whether the other members can elect a leader without this node, which a rejoin requires
 * @param othersMayLead whether they can, or could after a change of members whose end this node may have missed
 * @param lastIndex the last durable entry when this process found the corruption, which shows how much a truncated file
 *     has lost; 0 if unknown
 * @param needsSurvey whether {@code othersLead} is false only according to the local files. If the log is truncated,
 *     they may be outdated, and a {@link VoterSurvey} must decide.
 */
public record LostMetadata(
        long incarnation,
        HardState hardState,
        boolean othersLead,
        boolean othersMayLead,
        long lastIndex,
        boolean needsSurvey) {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final String NO_LEADER =
            "with fewer than three voters, the others can't elect a leader to restore it. Nothing"
                    + " was changed. " + StorageException.RESTORE + ". The log and"
                    + " snapshot files that are still readable, on any member, are plain text";

    /**
     * Clears the last index, which is stale once uncommitted entries were truncated or a snapshot has replaced the log.
     */
    LostMetadata withoutLastIndex() {
        return new LostMetadata(incarnation, hardState, othersLead, othersMayLead, 0, needsSurvey);
    }

    /** Returns a copy for when the peers have shown that they are a majority without this node. */
    LostMetadata withOthersLeading() {
        return new LostMetadata(incarnation, hardState, true, true, lastIndex, false);
    }

    /**
     * Returns a copy for when every majority includes this node. The repaired log then need not reach its former end,
     * which the peers may lack and cannot replace alone. It must reach the last committed membership change, or an
     * outdated configuration would apply.
     */
    LostMetadata withOthersDependent(long membersIndex) {
        return new LostMetadata(incarnation, hardState, false, othersMayLead, membersIndex, false);
    }

    /**
     * Scans a directory, with substitute metadata if both copies are lost. The substitute is written now only if no
     * rejoin is needed.
     */
    CorruptDirectory scan(Disk disk, LogDirectory directory, DirectoryIdentity identity) throws IOException {
        MetadataFiles copies = new MetadataFiles(disk, directory.path());
        Metadata metadata = null;
        boolean areLost;
        try {
            metadata = copies.read();
            areLost = metadata == null && directory.isUsed();
        } catch (CorruptionException e) {
            copies.requireReadable();
            areLost = true;
        }
        if (metadata != null) {
            directory.finishSteps(metadata);
        }
        CorruptDirectory scan = new CorruptDirectory(disk, directory, metadata, areLost, lastIndex);
        if (!areLost) {
            return scan;
        }
        Metadata made = newMetadata(identity, scan);
        if (made.hardState().rejoining()) {
            if (made.install() == null) {
                directory.finishSteps(made);
            }
            scan.readLog(made);
            return scan;
        }
        requireIntactLog(scan, made);
        // A new log would otherwise be replayed as an old one. The reverse harms nobody: its keys had no revisions yet,
        // and no other member can report different ones.
        copies.write(scan.isFormatUnknown() ? made.withFormat(StorageFormat.FROM_START) : made);
        return scan(disk, directory, identity);
    }

    /**
     * Throws if the log is corrupt on a node that seems to be the only member, because a corrupt entry may have added
     * members.
     */
    private static void requireIntactLog(CorruptDirectory scan, Metadata made) throws IOException {
        if (made.install() != null) {
            return;
        }
        scan.directory.finishSteps(made);
        scan.readLog(made);
        if (scan.isLogCorrupt()) {
            throw new StorageException("Corrupt data: both copies of the metadata in " + scan.directory.path()
                    + ", and the log, so this node can't tell whether it is the only member. Nothing was changed. "
                    + StorageException.RESTORE);
        }
    }

    /**
     * Builds substitute metadata without writing it. Any entry may have lost its request ID, because the record of such
     * losses is gone. If the start of the log is unknown, only the snapshot is kept: a rejoining node's earlier
     * acknowledgements no longer count anyway.
     *
     * @throws StorageException if the node must rejoin, but the others cannot elect a leader without it
     */
    private Metadata newMetadata(DirectoryIdentity identity, CorruptDirectory scan) throws IOException {
        if (hardState.rejoining() && !othersMayLead) {
            throw new StorageException("Corrupt data: both copies of the metadata in " + scan.directory.path()
                    + ". This node's vote is lost, and " + NO_LEADER);
        }
        Metadata metadata = Metadata.first(identity, incarnation)
                .withHardState(hardState)
                .withCommitted(scan.committed())
                .withTagsLost(lastIndexAtMost(scan));
        LogStart start = logStartOfFiles(scan);
        return start == null ? metadata.withInstall(scan.snapshot.last()) : metadata.withLogStart(start);
    }

    /** Returns an upper bound on the last index, based on each line having at least one byte. */
    private static long lastIndexAtMost(CorruptDirectory scan) throws IOException {
        LogDirectory directory = scan.directory;
        List<Long> rolled = directory.rolled();
        long bytes = directory.size(directory.text());
        long first = 1;
        if (!rolled.isEmpty()) {
            first = rolled.get(rolled.size() - 1);
            bytes += directory.size(directory.rolledText(first));
        }
        return Math.max(first, scan.committed()) + bytes;
    }

    /**
     * Where the log begins, or null if only the snapshot is kept. A node that rejoins keeps its log only if the log's
     * base term is certain, because its peers have the entries. The only member of a cluster must keep every entry
     * after the snapshot.
     */
    private LogStart logStartOfFiles(CorruptDirectory scan) throws IOException {
        if (scan.snapshot == null && scan.snapshotProblem == null) {
            return LogStart.FIRST;
        }
        EntryId snapshotLast = scan.snapshot == null ? EntryId.NONE : scan.snapshot.last();
        LogStart start = new DirectoryScan(scan.disk, scan.directory).findLogStart(snapshotLast);
        if (start != null && (start.equals(LogStart.FIRST) || start.base().equals(snapshotLast))) {
            return start;
        }
        if (scan.snapshot != null && hardState.rejoining()) {
            return null;
        }
        if (start != null && start.base().index() < snapshotLast.index()) {
            return start;
        }
        throw new StorageException("Corrupt data: both copies of the metadata in " + scan.directory.path()
                + ", and the snapshot or the start of the log. Nothing was changed. "
                + (othersLead ? StorageException.HOW_TO_RECOVER : StorageException.RESTORE));
    }

    /**
     * Whether the node must discard its lost state and rejoin, once the others have shown that they can continue
     * without it. That is so if all metadata is lost, if the log's storage format was lost with it, or if the end of
     * the log, which may have been acknowledged, is unreadable or truncated.
     *
     * <p>With two members, a truncated log needs no rejoin and is restored from the peer. The peer has every
     * acknowledged write, and neither node can lead without the other's vote.
     *
     * @throws StorageException if the node must rejoin, but the others cannot elect a leader without it
     */
    boolean hasLost(CorruptDirectory scan) throws IOException {
        CorruptSegment segment = scan.segmentWithLostEnd();
        if (scan.metadataLost || hasLostFormat(scan)) {
            return true;
        }
        if (segment == null) {
            return false;
        }
        Segment kept = segment.result.readable();
        // If the lost end was already discarded, whatever is still missing is committed, so the peers have it.
        boolean isDone =
                scan.metadata.hardState().rejoining() && !segment.readRecord(kept.lastIndex() + 1, new IndexRecord());
        if (segment.result.isTruncated()) {
            return (othersLead || needsSurvey) && !isDone;
        }
        if (!othersMayLead) {
            throw new StorageException("Corrupt data: the disk can't read " + segment.text + " from byte "
                    + kept.textBytes() + " on. That part may contain acknowledged writes, and " + NO_LEADER);
        }
        return true;
    }

    /** A node that replayed such a log would report other revisions than its peers, so it must drop the log. */
    private static boolean hasLostFormat(CorruptDirectory scan) {
        return scan.isFormatUnknown() && scan.metadata.mayLackFormat(scan.snapshot);
    }

    /**
     * Whether the end of the log was only temporarily unreadable. It is read again after a write has shown that the
     * disk responds.
     */
    boolean isReadableAgain(CorruptDirectory scan) throws IOException {
        CorruptSegment segment = scan.segmentWithLostEnd();
        if (scan.metadataLost || hasLostFormat(scan) || segment.result.isTruncated()) {
            return false;
        }
        write(scan.metadata, scan);
        return !isStillLost(scan.disk, segment);
    }

    /**
     * Persists that the node is rejoining, and only then truncates the lost end of the log, if any. The index file is
     * truncated first: leftover records would make the node wait for entries that perhaps no peer ever received.
     */
    void discardLostState(CorruptDirectory scan) throws IOException {
        if (scan.metadataLost) {
            write(scan.metadata, scan);
            return;
        }
        // Only the active segment can have a lost end, or lack a record without being corrupt.
        CorruptSegment segment = scan.segments.get(scan.segments.size() - 1);
        Segment kept = hasLostFormat(scan) ? segment.start : segment.result.readable();
        write(scan.metadata.rejoiningAs(incarnation), scan);
        scan.directory.createFiles();
        truncate(scan.disk, segment.index, kept.count() * IndexRecord.LENGTH);
        truncate(scan.disk, segment.text, kept.textBytes());
    }

    private static void write(Metadata metadata, CorruptDirectory scan) throws IOException {
        new MetadataFiles(scan.disk, scan.directory.path()).write(metadata);
    }

    /** Reopens the text file, and checks whether its end is still unreadable. */
    private static boolean isStillLost(Disk disk, CorruptSegment segment) throws IOException {
        try (DiskFile text = disk.openForReading(segment.text)) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            for (long at = segment.result.readable().textBytes(); at < text.size(); at += chunk.limit()) {
                chunk.clear().limit((int) Math.min(CHUNK_BYTES, text.size() - at));
                text.readFully(at, chunk);
                if (text.isUnreadable(at, at + chunk.limit())) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Truncates a file. An unreadable block is removed entirely, because a file system may refuse to keep a part of it.
     */
    private static void truncate(Disk disk, String path, long bytes) throws IOException {
        try (DiskFile file = disk.open(path)) {
            if (file.size() > bytes) {
                file.readFully(bytes, ByteBuffer.allocate(1));
                boolean isUnreadable = file.isUnreadable(bytes, bytes + 1);
                file.truncate(isUnreadable ? bytes - bytes % DiskFile.BLOCK_BYTES : bytes);
                file.sync();
            }
        }
    }
}
