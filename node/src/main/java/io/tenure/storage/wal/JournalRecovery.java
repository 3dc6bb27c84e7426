package io.tenure.storage.wal;

import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.RaftLog;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a journal at startup (docs/internals/storage.md). The steps can be interrupted anywhere and started again:
 *
 * <ol>
 *   <li>Read the metadata, and refuse another node's directory.
 *   <li>Finish an interrupted repair, snapshot installation or roll.
 *   <li>Read the snapshot and the log, and find the last synced index. On corruption, stop without a change.
 *   <li>Write the metadata: the new boot count, and up to where request IDs are lost, before the evidence of that is
 *       gone.
 *   <li>Truncate a torn write, rewrite the text after the last synced index, and fsync. Reading a line back does not
 *       prove that it is on disk, because a failed fsync leaves pages that look clean.
 *   <li>Do the same for the index file, or rebuild and replace it if records were lost.
 *   <li>Delete the leftovers of an interrupted compaction, snapshot or transfer.
 *   <li>Sync the data directory and its parent.
 * </ol>
 */
final class JournalRecovery {
    private static final Logger LOGGER = LoggerFactory.getLogger(JournalRecovery.class);
    private static final SnapshotHeader NO_SNAPSHOT =
            new SnapshotHeader(EntryId.NONE, 0, 0, 0, 0, 0, ClusterState.NONE);

    private final Disk disk;
    private final LogDirectory directory;
    private final DirectoryScan walk;
    private final MetadataFiles metadataFiles;
    private final DirectoryIdentity identity;
    private final JournalLimits limits;
    private final RandomGenerator random;
    private final JournalVisitor visitor;

    private final List<Segment> rolled = new ArrayList<>();
    private Metadata metadata;
    private RaftLog log = new RaftLog();
    private SnapshotHeader snapshot = NO_SNAPSHOT;
    private long commitIndex;
    private long tagsLostUpTo;
    /** The storage format that the snapshot and the entries read so far show. */
    private StorageFormat format;

    private boolean mayLackFormat;

    /** The scan result of the segment that was read last. Once the whole log is read, that is the active segment. */
    private SegmentScan.Result found;

    record Opened(
            Metadata metadata,
            MetadataFiles metadataFiles,
            LogFiles log,
            SnapshotFiles snapshots,
            RecoveredState recovery,
            boolean isCopy) {}

    JournalRecovery(
            Disk disk,
            LogDirectory directory,
            DirectoryIdentity identity,
            JournalLimits limits,
            RandomGenerator random,
            JournalVisitor visitor) {
        this.disk = disk;
        this.directory = directory;
        this.walk = new DirectoryScan(disk, directory);
        this.metadataFiles = new MetadataFiles(disk, directory.path());
        this.identity = identity;
        this.limits = limits;
        this.random = random;
        this.visitor = visitor;
    }

    Opened open() throws IOException {
        directory.requireNoUnfinishedRestore();
        metadata = metadataFiles.read();
        if (metadata == null) {
            metadata = initialize();
        } else if (!metadata.identity().plain().equals(identity)) {
            throw StorageException.foreign(directory.path(), metadata.identity(), identity);
        } else {
            warnOfBadMetadata();
        }
        directory.finishRewrite();
        directory.finishSteps(metadata);
        tagsLostUpTo = metadata.tagsLostUpTo();
        readSnapshot();
        format = snapshot.format();
        log = new RaftLog(metadata.logStart().base());
        commitIndex = Math.max(metadata.committed(), snapshot.last().index());
        walk.readLog(metadata, commitIndex, Loading::new);
        if (found.isEndLost()) {
            throw new CorruptionException("Corrupt data: " + directory.text() + ", line "
                    + (found.good().count() + 1) + ": " + found.torn()
                    + ", and the rest of the file is lost. It may contain acknowledged writes. Nothing was changed");
        }
        directory.createFiles();
        if (metadata.hardState().rejoining()) {
            directory.markAsCopy();
        }
        boolean isCopy = directory.isMarkedAsCopy();
        boot();
        LogFiles files = recoverTail();
        return new Opened(
                metadata,
                metadataFiles,
                files,
                new SnapshotFiles(disk, directory, snapshot.last()),
                recovery(),
                isCopy);
    }

    /**
     * Truncates any torn write or padding, makes the rest of the active segment durable, and deletes leftover files.
     */
    private LogFiles recoverTail() throws IOException {
        DiskFile text = disk.open(directory.text());
        DiskFile index = null;
        try {
            index = disk.open(directory.index());
            TailRecovery.recoverText(found, text);
            Segment active = found.good();
            if (found.firstLost() == active.count()) {
                TailRecovery.recoverIndex(active, metadata.committed(), index);
            } else {
                index.close();
                index = null;
                int checksum = TailRecovery.rebuildIndex(disk, directory, active, format, text);
                active = active.truncatedTo(active.count(), active.textBytes(), checksum);
                index = disk.open(directory.index());
            }
            directory.deleteRolled(metadata.logStart().base().index());
            directory.deleteLeftovers();
            directory.syncWithParent();
            // The entry that set the recorded format may have been truncated from the log, or never written to it.
            metadata = metadataFiles.writeFormat(metadata, format);
            return new LogFiles(disk, directory, limits, rolled, active, text, index);
        } catch (IOException | RuntimeException e) {
            StorageException.closeAfter(e, text, index);
            throw e;
        }
    }

    /**
     * Warns about a corrupt copy of the metadata. Startup rewrites both copies, which would otherwise hide a failing
     * disk.
     */
    private void warnOfBadMetadata() throws IOException {
        // A power failure during the very first write may have left only one copy.
        String problems = metadata.write() > 1 ? metadataFiles.problemsOfBoth() : metadataFiles.problems();
        if (!problems.isEmpty()) {
            LOGGER.warn(
                    "Corrupt data: {}. The node restores it from the other copy,"
                            + " which is intact. Check the disk, which may be failing",
                    problems);
        }
    }

    /** Initializes a new data directory. It counts as initialized only once the metadata is written. */
    private Metadata initialize() throws IOException {
        if (directory.isUsed()) {
            throw new CorruptionException("Corrupt data: " + directory.path() + '/' + MetadataFiles.NAME
                    + " and its copy are missing, though there is a log, so this node"
                    + " has lost its term and vote. Nothing was changed");
        }
        directory.createFiles();
        directory.syncWithParent();
        directory.syncDataDirParent();
        return Metadata.first(identity, random.nextLong(1, Long.MAX_VALUE));
    }

    /**
     * Reads the snapshot, and completes an interrupted installation. The old log is deleted only after the snapshot is
     * verified.
     */
    private void readSnapshot() throws IOException {
        EntryId install = metadata.install();
        SnapshotHeader header;
        try {
            header = walk.readSnapshot(install, visitor);
        } catch (CorruptSnapshotException e) {
            throw new CorruptionException("Corrupt data: " + e.getMessage() + ". The log was not changed");
        }
        snapshot = header == null ? NO_SNAPSHOT : header;
        metadata = metadata.withFormatOf(header);
        mayLackFormat = metadata.mayLackFormat(header);
        boolean isOther = install != null && !install.equals(snapshot.last());
        if (isOther || snapshot.last().index() < metadata.snapshotNeeded()) {
            throw new CorruptionException("Corrupt data: " + directory.snapshot()
                    + (header == null
                            ? " is missing"
                            : " ends at entry " + snapshot.last().index()) + ", though the log begins after entry "
                    + metadata.snapshotNeeded() + ". The log was not changed");
        }
        if (install != null) {
            directory.deleteAll();
            directory.createFiles();
            metadata = metadataFiles.write(metadata.withInstalled());
        }
    }

    /**
     * Records this boot. The stored term is raised to the last entry's, because entries are synced before the metadata.
     * The snapshot's index is not recorded as committed here, because the index records up to it may not be synced yet.
     */
    private void boot() throws IOException {
        Metadata booted = metadata.withBoot(tagsLostUpTo);
        HardState hardState = metadata.hardState();
        if (hardState.term() < found.lastTerm()) {
            booted = booted.withHardState(hardState.inTerm(found.lastTerm()));
        }
        metadata = metadataFiles.write(booted);
    }

    private RecoveredState recovery() {
        return new RecoveredState(
                metadata.hardState(),
                commitIndex,
                log,
                snapshot.last(),
                Math.max(metadata.tagsLostUpTo(), snapshot.tagsLostUpTo()),
                metadata.bootCount(),
                metadata.incarnation(),
                metadata.peers());
    }

    /** Fills the Raft core's log, and passes the entries after the snapshot to the visitor. It throws on corruption. */
    private final class Loading implements SegmentScan.Findings {
        private final SegmentFiles segment;

        Loading(SegmentFiles segment) {
            this.segment = segment;
            if (segment.missing() != null) {
                throw new CorruptionException(
                        "Corrupt data: " + segment.missing() + " is missing. Nothing was changed");
            }
        }

        @Override
        public void entry(long index, Entry entry, boolean recordLost) {
            if (index == 1 && recordLost && mayLackFormat) {
                throw new CorruptionException(
                        "Corrupt data: " + segment.index()
                                + " lacks the record of entry 1, which this node needs because it has lost its metadata. Nothing was changed");
            }
            format = index > snapshot.last().index() ? Format.after(format, index, entry) : format;
            boolean isWrite = !entry.opensTerm(log.last().term());
            if (isWrite && recordLost) {
                tagsLostUpTo = Math.max(tagsLostUpTo, index);
            }
            boolean tagLost = isWrite && entry.session() == Entry.NO_SESSION && index <= tagsLostUpTo;
            if (index > snapshot.last().index()) {
                visitor.visit(index, entry, index <= commitIndex, tagLost);
            }
            log.append(entry);
            log.evict(Math.min(index, commitIndex), Math.min(RaftLog.SPARE_BYTES, limits.windowBytesMax()));
        }

        @Override
        public void corruption(long line, long index, String problem) {
            long syncedUpTo = Math.max(index, segment.isRolled() ? commitIndex : segment.last());
            throw new CorruptionException(
                    "Corrupt data: " + segment.text() + ", line " + line + " (entry " + index + "): " + problem
                            + ". Entries up to " + syncedUpTo
                            + " had been synced to disk, so this is not a torn write and is not truncated. Nothing was changed");
        }

        @Override
        public void gap(long line, long first, long last) {
            throw new CorruptionException("Corrupt data: " + directory.rolledText(last + 1) + " starts after entry "
                    + (first - 1) + ", and the log segments before it are missing. Nothing was changed");
        }

        @Override
        public void end(SegmentScan.Result result) {
            found = result;
            if (segment.isRolled()) {
                rolled.add(result.good());
            }
        }
    }
}
