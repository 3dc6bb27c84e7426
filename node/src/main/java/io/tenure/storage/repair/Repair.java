package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.model.ReceivedSnapshot;
import io.tenure.model.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FormatUpgrades;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.StorageException;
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
 * acknowledge or serve clients, but it may give intact data to peers. Only data that is proven wrong is truncated or
 * replaced. Confined to one thread.
 */
public final class Repair implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(Repair.class);

    /** Read at once off a copy of the log. */
    private static final int COPY_BYTES = 1 << 20;

    /** The latest ones. */
    private static final int GUESSED_TERMS = 1000;

    private final Disk disk;
    private final LogDirectory folder;
    private final DirectoryIdentity identity;
    private LostMetadata lost;
    private final Closeable lock;
    private final Replacements replacements;

    private CorruptDirectory scan;
    /** What is lacking; null after a change. */
    private List<MissingData> needs;

    /** Whether this node has to forget something before the rest can be repaired. */
    private boolean mustForget;

    private SnapshotFiles snapshots;
    private RepairSource source;
    private final DiskFullRetry room;

    private Repair(Disk disk, LogDirectory folder, DirectoryIdentity identity, LostMetadata lost, Closeable lock)
            throws IOException {
        this.lost = lost;
        this.disk = disk;
        this.folder = folder;
        this.identity = identity;
        this.lock = lock;
        this.room = new DiskFullRetry(folder.path());
        this.replacements = new Replacements(disk, folder.path());
        rescan();
    }

    /**
     * Takes the folder for this process and reads everything in it.
     *
     * @throws StorageException if the folder can't be used, or peers can't help; the message is for people
     */
    public static Repair open(Disk disk, String folder, DirectoryIdentity identity, LostMetadata lost) {
        Closeable lock = null;
        try {
            LogDirectory files = new LogDirectory(disk, folder);
            files.create();
            lock = disk.lock(folder);
            files.finishRewrite();
            Repair repair = new Repair(disk, files, identity, lost, lock);
            repair.takeFromCopies();
            repair.takeNoOps();
            return repair;
        } catch (IOException e) {
            StorageException.closeAfter(e, lock);
            throw StorageException.unusable(folder, e);
        } catch (RuntimeException e) {
            StorageException.closeAfter(e, lock);
            throw e;
        }
    }

    /** What is still lacking, in the order of the log; empty if the journal can be opened. */
    public List<MissingData> needs() {
        if (needs == null) {
            needs = mustForget
                    ? List.of(new MissingData.Majority(Math.max(1, scan.lastIndex())))
                    : scan.needs(replacements.indexes());
        }
        return needs;
    }

    /** What is wrong, for people; a line each, of every log file the first few. */
    public List<String> problems() {
        return scan.problems();
    }

    /** How much is wrong, more than {@link #problems} lists. */
    public long problemCount() {
        return (scan.snapshotProblem != null ? 1 : 0)
                + (scan.metadataLost ? 1 : 0)
                + scan.pairs.stream().mapToLong(pair -> pair.damaged).sum();
    }

    /** Whether the journal can be opened. */
    public boolean isDone() {
        return needs().isEmpty() && !scan.isLogDamaged() && !room.isWaiting();
    }

    /** Whether the disk had no room for what is to be written; nothing is to be offered until {@link #goOn} has helped. */
    public boolean isWaitingForRoom() {
        return room.isWaiting();
    }

    /** Does again what a full disk has stopped; whether it has had room this time. */
    public boolean goOn() {
        return room.goOn();
    }

    /** What peers can be given, as of now. */
    public RepairSource source() {
        return source;
    }

    /** Of the folder; 0 if nothing tells it, or nothing is in it yet. */
    public long incarnation() {
        return scan.metadata == null || scan.metadataLost ? 0 : scan.metadata.incarnation();
    }

    /** How often the folder was opened. */
    public long bootCount() {
        return scan.metadata == null ? 0 : scan.metadata.bootCount();
    }

    /** Whether this node has forgotten what it voted for, promised and acknowledged. */
    public boolean isRejoining() {
        return scan.metadata != null && scan.metadata.hardState().rejoining();
    }

    /**
     * Takes entries of a peer. One is accepted if a checksum here proves that it is what stood here; if nothing here
     * proves anything of it, if it is committed and the log around it is the one in which it is. If a committed one is certainly
     * not what stood here, all from there on was never committed, and is cut.
     *
     * @param peerCommitIndex entries up to here are committed, as the peer knows
     * @return whether anything came of it
     */
    public boolean offer(RepairMessage.Entries log, long peerCommitIndex) {
        return room.attempt("repair", () -> take(log, peerCommitIndex));
    }

    /**
     * Copies of {@code logs.txt} that lie beside it, as a rotation leaves one when it empties the file by mistake. What the log lacks is
     * taken from there before any peer is asked: it counts, as what comes from peers, only if a checksum that is still here proves it.
     */
    private void takeFromCopies() throws IOException {
        for (String name : source.copies()) {
            long taken = 0;
            while (!isWaitingForRoom() && !needs().isEmpty() && needs().get(0) instanceof MissingData.Entries wanted) {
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
     * NO-OPs that are lost with the end of the file can be made anew, as there are few terms, and the record of the line proves the right
     * one. Who puts an older copy of a log in its place, loses those that leaders have written since.
     */
    private void takeNoOps() throws IOException {
        if (isWaitingForRoom()
                || needs().isEmpty()
                || !(needs().get(0) instanceof MissingData.Entries wanted)
                || wanted.lastIndex() != scan.lastIndex()) {
            return;
        }
        long latest = scan.metadata.hardState().term();
        long index = wanted.firstIndex();
        CorruptSegment pair = damagedPair(index);
        while (pair != null) {
            Replacement noOp = new Replacement.Place(pair, scan.after(pair), index, replacements.get(index - 1))
                    .proveNoOp(Math.max(0, latest - GUESSED_TERMS), latest);
            if (noOp == null) {
                break;
            }
            replacements.put(index, noOp);
            needs = null;
            index++;
            pair = damagedPair(index);
        }
        if (index > wanted.firstIndex()) {
            room.attempt("repair", this::rewrite);
        }
    }

    /** A file of somebody else's that can't be read is no reason not to ask the peers. */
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
        if (LogAgreement.isNeverCommitted(log.firstIndex(), scan, log, peerCommitIndex) && cut(log.firstIndex())) {
            return true;
        }
        for (long index = log.firstIndex(); log.at(index) != null; index++) {
            CorruptSegment pair = damagedPair(index);
            if (pair == null) {
                continue;
            }
            Entry next = index + 1 <= peerCommitIndex ? log.at(index + 1) : null;
            Replacement.Place place = new Replacement.Place(pair, scan.after(pair), index, replacements.get(index - 1));
            Replacement replacement = place.prove(log.at(index));
            if (replacement == null && index <= peerCommitIndex) {
                LogAgreement agreement = LogAgreement.at(index, scan, replacements, log);
                boolean isOther = index > scan.committed()
                        && scan.damagedPair(index - 1) == null
                        && place.isOther(log.at(index), next);
                if ((isOther || agreement == LogAgreement.CONTRADICTS) && cut(index)) {
                    return true;
                }
                replacement = !isOther && agreement == LogAgreement.AGREES ? place.trust(log.at(index)) : null;
            }
            if (replacement != null) {
                noteUpgrades(FormatUpgrades.of(index, replacement.entry()));
                replacements.put(index, replacement);
                needs = null;
                keepWhatFollows(index + 1);
                accepted = true;
            }
        }
        if (accepted) {
            room.attempt("repair", this::rewrite);
        }
        return accepted;
    }

    /**
     * Gives up what can't be known any more, and has this node rejoin. Only after the majority has answered that a
     * {@link MissingData.Majority} asks for.
     */
    public void forget() {
        room.attempt("repair", () -> {
            lost.forget(scan);
            return rescan();
        });
    }

    /** For want of a peer that can help, drops damaged log files of which the snapshot holds everything; whether there were any. */
    public boolean dropCovered() {
        return room.attempt("repair", () -> {
            LogStart start = mustForget ? null : scan.startAfterCoveredDamage();
            if (start != null) {
                new MetadataFiles(disk, folder.path()).write(scan.metadata.withLogStart(start));
                replacements.clear();
            }
            return start != null && rescan();
        });
    }

    /**
     * Lowest index that a snapshot must reach to be of help: the one that a {@link MissingData.Snapshot} names, or, in the place of
     * entries that no peer has any more, the end of the log. Nothing that was acknowledged from here is beyond that.
     */
    public long lowestSnapshotIndex() {
        return scan.snapshotNeeded() > 0 ? scan.snapshotNeeded() : Math.max(1, scan.lastIndex());
    }

    /**
     * Takes a piece of a peer's snapshot, as {@link Journal#receive} does. Once it is complete and good it is put in the
     * place of the damaged one; if the log does not reach beyond it, of the log, too.
     *
     * @return offset of the piece that is wanted next; 0 also if the snapshot is no help
     */
    public long offerSnapshot(SnapshotChunk chunk) {
        try {
            if (chunk.last().index() < lowestSnapshotIndex()) {
                return 0;
            }
            if (snapshots == null) {
                snapshots = new SnapshotFiles(disk, folder, EntryId.NONE);
            }
            long wanted = snapshots.receive(chunk.last(), chunk.totalBytes(), chunk.offset(), chunk.bytes());
            if (wanted == chunk.offset() && wanted < chunk.totalBytes()) {
                room.waitToDo(() -> true); // There was no room for the piece: it is asked for again.
            }
            if (wanted < chunk.totalBytes()) {
                return wanted;
            }
            ReceivedSnapshot received = snapshots.verify();
            boolean helps = received != null && room.attempt("take a snapshot", () -> place(received.header()));
            return helps ? wanted : 0;
        } catch (IOException e) {
            throw JournalFailure.of("take a snapshot", folder.path(), e);
        }
    }

    /** Gives the folder back. */
    @Override
    public void close() {
        try (lock;
                replacements) {
            if (snapshots != null) {
                snapshots.close();
            }
            source.close();
        } catch (IOException e) {
            throw JournalFailure.of("close files", folder.path(), e);
        }
    }

    private boolean rescan() throws IOException {
        needs = null;
        if (source != null) {
            source.close();
        }
        scan = lost.scan(disk, folder, identity);
        source = new RepairSource(disk, folder, scan);
        Metadata metadata = scan.metadata;
        if (metadata != null && !metadata.identity().plain().equals(identity)) {
            throw StorageException.foreign(folder.path(), metadata.identity(), identity);
        }
        mustForget = lost.hasLost(scan);
        if (mustForget) {
            return !lost.isBack(scan) || rescan();
        }
        boolean wholeLog = metadata != null
                && metadata.install() == null
                && metadata.logStart().base().equals(EntryId.NONE);
        if (scan.snapshotProblem != null && wholeLog) {
            // All that it held is in the log, too, once that is repaired.
            if (!scan.isLogDamaged()) {
                disk.delete(folder.snapshot());
                disk.forceFolder(folder.path());
            }
            scan.snapshotProblem = null;
        }
        if (isDone() && metadata != null && metadata.install() == null) {
            try {
                folder.createFiles();
            } catch (DiskFullException e) {
                room.waitToDo(this::rescan);
            }
        }
        return true;
    }

    /** The pair in which this entry is damaged and not replaced yet, null if there is none. */
    private CorruptSegment damagedPair(long index) {
        return replacements.indexes().contains(index) ? null : scan.damagedPair(index);
    }

    /** Entries that seemed damaged only because the record before them was. */
    private void keepWhatFollows(long firstIndex) throws IOException {
        long index = firstIndex;
        Replacement own = null;
        do {
            CorruptSegment pair = damagedPair(index);
            Replacement before = replacements.get(index - 1);
            own = pair == null ? null : new Replacement.Place(pair, scan.after(pair), index, before).proveOwn();
            if (own != null) {
                replacements.put(index, own);
                index++;
            }
        } while (own != null);
    }

    /**
     * Writes anew each pair that has a replacement for all that is damaged. If one of those is not proven, all checksums
     * after it change; then that waits until nothing else is damaged. All pairs take their places together.
     */
    private boolean rewrite() throws IOException {
        boolean complete =
                scan.pairs.stream().allMatch(pair -> replacements.indexes().containsAll(pair.damage));
        boolean changed = false;
        Segment start = scan.metadata.logStart().segment();
        long term = scan.metadata.logStart().base().term();
        try {
            for (CorruptSegment pair : scan.pairs) {
                boolean proven = replacements.areProven(pair.damage);
                boolean moved = complete && !pair.start.equals(start);
                if (moved || (!pair.damage.isEmpty() && (complete || proven))) {
                    noteLostTags(pair);
                    SegmentRewrite rewrite =
                            new SegmentRewrite(disk, folder, pair, moved ? start : pair.start, replacements);
                    start = rewrite.run(term).next();
                    changed = true;
                    if (proven && !moved && pair.result.endsDamaged()) {
                        // Only now it is known what the next pair chains over: that is to be judged anew.
                        break;
                    }
                } else {
                    start = pair.whole().next();
                }
                term = Math.max(term, pair.result.lastTerm());
            }
            if (changed) {
                folder.commitRewrite();
            }
        } catch (DiskFullException e) {
            folder.finishRewrite(); // Others need the room, too.
            throw e;
        }
        if (changed) {
            replacements.clear();
            rescan();
        }
        return changed;
    }

    /** Before something of a later format is put in the folder. */
    private void noteUpgrades(FormatUpgrades more) throws IOException {
        if (!more.equals(FormatUpgrades.NONE) && !scan.metadataLost) {
            scan.metadata = new MetadataFiles(disk, folder.path())
                    .writeUpgrades(
                            scan.metadata, scan.metadata.identity().upgrades().and(more));
        }
    }

    private void noteLostTags(CorruptSegment pair) throws IOException {
        if (pair.tagsLostUpTo() > scan.metadata.tagsLostUpTo()) {
            scan.metadata =
                    new MetadataFiles(disk, folder.path()).write(scan.metadata.withTagsLost(pair.tagsLostUpTo()));
        }
    }

    /** Cuts the log from a damaged entry on; false, and nothing is cut, if what is before it is not whole. */
    private boolean cut(long from) throws IOException {
        lost = lost.withoutLastIndex();
        try {
            List<Segment> segments =
                    scan.pairs.stream().map(CorruptSegment::whole).toList();
            long base = scan.metadata.logStart().base().index();
            if (!LogFiles.cutDamaged(disk, folder, segments, base, from)) {
                return false;
            }
        } catch (DiskFullException e) {
            // Files are no longer as they were scanned, and there is no room to go on.
            replacements.clear();
            room.waitToDo(this::rescan);
            return true;
        }
        replacements.clear();
        return rescan();
    }

    /** Puts the verified snapshot in its place; false if it can't be told yet whether the log goes on after it. */
    private boolean place(SnapshotHeader header) throws IOException {
        EntryId last = header.last();
        noteUpgrades(FormatUpgrades.of(header));
        MetadataFiles files = new MetadataFiles(disk, folder.path());
        boolean reached = scan.lastIndex() >= last.index() && scan.snapshotNeeded() > 0;
        boolean isBase = scan.metadata.logStart().base().equals(last);
        if (reached && !isBase && last.index() > scan.metadata.committed()) {
            long term = scan.termAt(last.index());
            if (term == EntryId.NONE.term()) {
                return false;
            }
            reached = term == last.term();
        }
        if (reached) {
            snapshots.install();
        } else {
            lost = lost.withoutLastIndex();
            files.write(scan.metadata.withInstall(last));
            snapshots.install();
        }
        replacements.clear();
        rescan();
        return true;
    }
}
