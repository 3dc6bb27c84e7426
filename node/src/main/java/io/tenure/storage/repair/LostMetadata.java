package io.tenure.storage.repair;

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
 * @param lastIndex the last durable entry when this process found the corruption, which shows how much a truncated file
 *     has lost; 0 if unknown
 */
public record LostMetadata(long incarnation, HardState hardState, boolean othersLead, long lastIndex) {
    private static final int PIECE_BYTES = 1 << 16;
    private static final String NO_LEADER =
            "with fewer than three voters, the others can't elect a leader to restore it. Nothing"
                    + " was changed. " + StorageException.RESTORE + ". The log and"
                    + " snapshot files that are still readable, on any member, are plain text";

    /** Once something was cut, as it had never been committed, or a snapshot took its place. */
    LostMetadata withoutLastIndex() {
        return new LostMetadata(incarnation, hardState, othersLead, 0);
    }

    /**
     * Reads a folder. If both copies of its metadata are lost, new ones stand in for them; they are written at once
     * only if this node need not rejoin.
     */
    CorruptDirectory scan(Disk disk, LogDirectory folder, DirectoryIdentity identity) throws IOException {
        // Of two members, the other one may lack an entry that was never committed, and can't commit another one
        // without this node.
        long lastKnown = othersLead ? lastIndex : 0;
        MetadataFiles copies = new MetadataFiles(disk, folder.path());
        Metadata metadata = null;
        boolean areLost;
        try {
            metadata = copies.read();
            areLost = metadata == null && folder.isUsed();
        } catch (CorruptionException e) {
            copies.requireReadable();
            areLost = true;
        }
        if (metadata != null) {
            folder.finishSteps(metadata);
        }
        CorruptDirectory scan = new CorruptDirectory(disk, folder, metadata, areLost, lastKnown);
        if (!areLost) {
            return scan;
        }
        Metadata made = newMetadata(identity, scan);
        if (made.hardState().rejoining()) {
            if (made.install() == null) {
                folder.finishSteps(made);
            }
            scan.readLog(made);
            return scan;
        }
        requireIntactLog(scan, made);
        copies.write(made);
        return scan(disk, folder, identity);
    }

    /** A corrupt entry may be the one that added members, to which this node has given votes. */
    private static void requireIntactLog(CorruptDirectory scan, Metadata made) throws IOException {
        if (made.install() != null) {
            return;
        }
        scan.folder.finishSteps(made);
        scan.readLog(made);
        if (scan.isLogDamaged()) {
            throw new StorageException("Corrupt data: both copies of the metadata in " + scan.folder.path()
                    + ", and the log, so this node can't tell whether it is the only member. Nothing was changed. "
                    + StorageException.RESTORE);
        }
    }

    /**
     * Metadata in the place of that of which both copies were lost; nothing is written. Tags of any entry may be lost, as what told
     * that is gone. If it can't be told where the log begins, only the snapshot is to be kept: this node has forgotten what it
     * acknowledged anyway.
     *
     * @throws StorageException if it would have to rejoin, and the others could not go on without it
     */
    private Metadata newMetadata(DirectoryIdentity identity, CorruptDirectory scan) throws IOException {
        if (hardState.rejoining() && !othersLead) {
            throw new StorageException("Corrupt data: both copies of the metadata in " + scan.folder.path()
                    + ". This node's vote is lost, and " + NO_LEADER);
        }
        Metadata metadata = Metadata.first(identity, incarnation)
                .withHardState(hardState)
                .withCommitted(scan.committed())
                .withTagsLost(lastIndexAtMost(scan));
        LogStart start = logStartOfFiles(scan);
        return start == null ? metadata.withInstall(scan.snapshot.last()) : metadata.withLogStart(start);
    }

    /** No entry of the log has a larger index: a line has a byte at least. */
    private static long lastIndexAtMost(CorruptDirectory scan) throws IOException {
        LogDirectory folder = scan.folder;
        List<Long> rolled = folder.rolled();
        long bytes = folder.size(folder.text());
        long first = 1;
        if (!rolled.isEmpty()) {
            first = rolled.get(rolled.size() - 1);
            bytes += folder.size(folder.rolledText(first));
        }
        return Math.max(first, scan.committed()) + bytes;
    }

    /**
     * Where the log begins, or null if only the snapshot is kept. A node that rejoins keeps its log only if the term before it is certain,
     * because its peers have the entries. The only member of a cluster must keep every entry after the snapshot.
     */
    private LogStart logStartOfFiles(CorruptDirectory scan) throws IOException {
        if (scan.snapshot == null && scan.snapshotProblem == null) {
            return LogStart.FIRST;
        }
        EntryId snapshotLast = scan.snapshot == null ? EntryId.NONE : scan.snapshot.last();
        LogStart start = new DirectoryScan(scan.disk, scan.folder).findLogStart(snapshotLast);
        if (start != null && (start.equals(LogStart.FIRST) || start.base().equals(snapshotLast))) {
            return start;
        }
        if (scan.snapshot != null && hardState.rejoining()) {
            return null;
        }
        if (start != null && start.base().index() < snapshotLast.index()) {
            return start;
        }
        throw new StorageException("Corrupt data: both copies of the metadata in " + scan.folder.path()
                + ", and the snapshot or the start of the log. Nothing was changed. "
                + (othersLead ? StorageException.WAY_OUT : StorageException.RESTORE));
    }

    /**
     * Whether something is lost that this node has to {@link #forget}, once others have shown that they go on without it: all metadata,
     * or the end of the log, as the disk can't read it, or the file ends too early. What stood there may have been acknowledged.
     *
     * <p>Of two members the other one has all that was ever acknowledged, and neither leads without the other's vote: what a file
     * lacks that was cut short can be had from there, and nothing is forgotten.
     *
     * @throws StorageException if the others could not go on without it
     */
    boolean hasLost(CorruptDirectory scan) throws IOException {
        CorruptSegment pair = scan.pairWithLostEnd();
        if (scan.metadataLost || pair == null) {
            return scan.metadataLost;
        }
        Segment kept = pair.result.readable();
        // What is still missing then is known to be committed, so others have it.
        boolean isDone =
                scan.metadata.hardState().rejoining() && !pair.readRecord(kept.lastIndex() + 1, new IndexRecord());
        if (pair.result.isCutShort() && (!othersLead || isDone)) {
            return false;
        }
        if (!othersLead) {
            throw new StorageException("Corrupt data: the disk can't read " + pair.text + " from byte "
                    + kept.textBytes() + " on. That part may contain acknowledged writes, and " + NO_LEADER);
        }
        return true;
    }

    /** Whether that was so for a moment only, as the disk was away: a second look, now that it has taken a write. */
    boolean isBack(CorruptDirectory scan) throws IOException {
        CorruptSegment pair = scan.pairWithLostEnd();
        if (scan.metadataLost || pair.result.isCutShort()) {
            return false;
        }
        write(scan.metadata, scan);
        return !isStillLost(scan.disk, pair);
    }

    /**
     * Writes metadata anew, or cuts the log before the end that is lost. Before that it is noted that this node has forgotten, and
     * rejoins. The records go first: they would have the node wait for entries that maybe nobody else ever got.
     */
    void forget(CorruptDirectory scan) throws IOException {
        if (scan.metadataLost) {
            write(scan.metadata, scan);
            return;
        }
        CorruptSegment pair = scan.pairWithLostEnd();
        Segment kept = pair.result.readable();
        write(scan.metadata.rejoiningAs(incarnation), scan);
        scan.folder.createFiles();
        cut(scan.disk, pair.index, kept.count() * IndexRecord.LENGTH);
        cut(scan.disk, pair.text, kept.textBytes());
    }

    private static void write(Metadata metadata, CorruptDirectory scan) throws IOException {
        new MetadataFiles(scan.disk, scan.folder.path()).write(metadata);
    }

    /** Looks once more, through a file opened anew, now that the disk has taken a write. */
    private static boolean isStillLost(Disk disk, CorruptSegment pair) throws IOException {
        try (DiskFile text = disk.openForReading(pair.text)) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            for (long at = pair.result.readable().textBytes(); at < text.size(); at += piece.limit()) {
                piece.clear().limit((int) Math.min(PIECE_BYTES, text.size() - at));
                text.readFully(at, piece);
                if (text.isUnreadable(at, at + piece.limit())) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Cuts a file, before the block if that can't be read: a file system may refuse to keep a part of it. */
    private static void cut(Disk disk, String path, long bytes) throws IOException {
        try (DiskFile file = disk.open(path)) {
            if (file.size() > bytes) {
                file.readFully(bytes, ByteBuffer.allocate(1));
                boolean isUnreadable = file.isUnreadable(bytes, bytes + 1);
                file.truncate(isUnreadable ? bytes - bytes % DiskFile.BLOCK_BYTES : bytes);
                file.force();
            }
        }
    }
}
