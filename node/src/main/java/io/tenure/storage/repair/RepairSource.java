package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.EntryReader;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.SegmentReader;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.storage.wal.SnapshotFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves the intact parts of a data directory under repair to peers, and reports which parts are corrupt. It is valid
 * until the {@link Repair} next changes the files, and is confined to the same thread.
 */
public final class RepairSource {
    private final Disk disk;
    private final LogDirectory directory;
    private final CorruptDirectory scan;

    /** The snapshot files, which are opened when a peer first requests the snapshot. */
    private SnapshotFiles snapshots;

    private boolean foundCorruptSnapshot;

    RepairSource(Disk disk, LogDirectory directory, CorruptDirectory scan) {
        this.disk = disk;
        this.directory = directory;
        this.scan = scan;
    }

    public long term() {
        return scan.metadata == null
                ? HardState.INITIAL.term()
                : scan.metadata.hardState().term();
    }

    /** Returns the highest index that this node knows to be committed. */
    public long committed() {
        return scan.committed();
    }

    /** Whether the entry is corrupt, or was compacted into a snapshot that is now corrupt or missing. */
    public boolean isCorrupt(long index) {
        return scan.snapshotNeeded() >= index || scan.corruptSegment(index) != null;
    }

    /** Whether this node's own snapshot is corrupt, or is missing although the log needs it. */
    public boolean isSnapshotCorrupt() {
        return foundCorruptSnapshot || scan.snapshotNeeded() > 0;
    }

    /** Last index that the snapshot includes; 0 if there is no good one. */
    public long snapshotIndex() {
        return scan.snapshot == null || foundCorruptSnapshot
                ? 0
                : scan.snapshot.last().index();
    }

    /** Reads intact entries, like {@link Journal#read}. Returns none if the first is corrupt. */
    public RepairMessage.Entries read(long firstIndex, int bytesMax) {
        try {
            EntryId base = scan.metadata == null
                    ? EntryId.NONE
                    : scan.metadata.logStart().base();
            EntryReader<IOException> intact = this::readIntact;
            return intact.readForRepair(base, firstIndex, bytesMax);
        } catch (IOException e) {
            throw JournalFailure.of("read", directory.path(), e);
        }
    }

    private List<Entry> readIntact(long firstIndex, int bytesMax) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (CorruptSegment segment : scan.segments) {
            if (!segment.holds(firstIndex) || segment.corruptEntries.contains(firstIndex)) {
                continue;
            }
            long end = Math.min(segment.whole().lastIndex(), segment.corruptEntries.next(firstIndex) - 1);
            try (DiskFile lines = disk.openIfThere(segment.text);
                    DiskFile records = disk.openIfThere(segment.index)) {
                // The last lines may have no index records.
                long count = Math.min(end - segment.start.firstIndex() + 1, records.size() / IndexRecord.LENGTH);
                if (firstIndex - segment.start.firstIndex() < count) {
                    SegmentReader reader =
                            new SegmentReader(segment.start.truncatedTo(count, 0, 0), segment.text, lines, records);
                    readProven(reader, firstIndex, bytesMax, entries);
                }
            }
        }
        return entries;
    }

    /**
     * Reads only entries with a valid checksum. A line with a torn index record is kept locally, but is never sent to a
     * peer.
     */
    private static void readProven(SegmentReader reader, long firstIndex, int bytesMax, List<Entry> entries)
            throws IOException {
        for (int bytes = bytesMax; entries.isEmpty() && bytes > 0; bytes = bytes > 1 ? 1 : 0) {
            try {
                reader.read(firstIndex, bytes, 0, entries);
            } catch (CorruptionException e) {
                // If nothing was read, retry with the first entry alone. The peer requests the rest later.
            }
        }
    }

    /**
     * Reads candidates for corrupt entries from a copy of {@code logs.txt}, at the offsets that the remaining index
     * records give.
     */
    List<Entry> readCopy(String name, long firstIndex, long lastIndex, int bytesMax) throws IOException {
        CorruptSegment segment = scan.corruptSegment(firstIndex);
        List<Entry> entries = new ArrayList<>();
        IndexRecord record = new IndexRecord();
        LineParser parser = new LineParser();
        int bytes = 0;
        try (DiskFile copy = disk.openForReading(directory.path() + '/' + name)) {
            for (long index = firstIndex;
                    index <= lastIndex && segment.holds(index) && bytes < bytesMax && segment.readRecord(index, record);
                    index++) {
                byte[] line = RecordReader.readLine(copy, segment.start.baseOffset(), record);
                if (line == null) {
                    break;
                }
                parser.parse(line, 0, line.length);
                entries.add(parser.entry(record.session(), record.number()));
                bytes += line.length;
            }
        } catch (MalformedLineException e) {
            return entries; // The entries before the malformed line may still be valid.
        }
        return entries;
    }

    /** Names of files in the directory that may be copies of the log. */
    public List<String> copies() throws IOException {
        return disk.list(directory.path()).stream()
                .filter(name -> name.startsWith("logs") && !LogDirectory.isOfLog(name))
                .toList();
    }

    /**
     * Reads a chunk of the snapshot, like {@link Journal#readSnapshot}. Returns null if the snapshot is missing or
     * corrupt.
     */
    public SnapshotChunk readSnapshot(int peer, EntryId wanted, long offset, int bytesMax) {
        if (snapshotIndex() == 0) {
            return null;
        }
        try {
            if (snapshots == null) {
                snapshots = new SnapshotFiles(disk, directory, scan.snapshot.last());
            }
            return snapshots.read(peer, wanted, offset, bytesMax);
        } catch (CorruptionException e) {
            foundCorruptSnapshot = true; // The next directory scan finds the corruption too.
            return null;
        } catch (IOException e) {
            throw JournalFailure.of("read the snapshot", directory.path(), e);
        }
    }

    void close() throws IOException {
        if (snapshots != null) {
            snapshots.close();
        }
    }
}
