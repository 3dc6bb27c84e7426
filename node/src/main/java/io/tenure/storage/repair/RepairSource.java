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
    private final LogDirectory folder;
    private final CorruptDirectory scan;

    /** Null until a peer asks. */
    private SnapshotFiles snapshots;

    private boolean hasRotted;

    RepairSource(Disk disk, LogDirectory folder, CorruptDirectory scan) {
        this.disk = disk;
        this.folder = folder;
        this.scan = scan;
    }

    /** The term of this node. */
    public long term() {
        return scan.metadata == null
                ? HardState.INITIAL.term()
                : scan.metadata.hardState().term();
    }

    /** Entries up to here are known here to be committed. */
    public long committed() {
        return scan.committed();
    }

    /** Whether the entry is damaged here; or was in a snapshot that is. */
    public boolean isDamaged(long index) {
        return scan.snapshotNeeded() >= index || scan.damagedPair(index) != null;
    }

    /** Whether this node's own snapshot is damaged or missing. */
    public boolean isSnapshotDamaged() {
        return hasRotted || scan.snapshotNeeded() > 0;
    }

    /** Last index that the snapshot includes; 0 if there is no good one. */
    public long snapshotIndex() {
        return scan.snapshot == null || hasRotted ? 0 : scan.snapshot.last().index();
    }

    /** Reads intact entries, as {@link Journal#read} does; none if the first is damaged. */
    public RepairMessage.Entries read(long firstIndex, int bytesMax) {
        try {
            EntryId base = scan.metadata == null
                    ? EntryId.NONE
                    : scan.metadata.logStart().base();
            EntryReader<IOException> intact = this::readIntact;
            return intact.readForRepair(base, firstIndex, bytesMax);
        } catch (IOException e) {
            throw JournalFailure.of("read", folder.path(), e);
        }
    }

    /** Reads intact entries, as {@link #read} says. */
    private List<Entry> readIntact(long firstIndex, int bytesMax) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (CorruptSegment pair : scan.pairs) {
            if (!pair.holds(firstIndex) || pair.damage.contains(firstIndex)) {
                continue;
            }
            long end = Math.min(pair.whole().lastIndex(), pair.damage.next(firstIndex) - 1);
            try (DiskFile lines = disk.openIfThere(pair.text);
                    DiskFile records = disk.openIfThere(pair.index)) {
                // The last lines may be without records.
                long count = Math.min(end - pair.start.firstIndex() + 1, records.size() / IndexRecord.LENGTH);
                if (firstIndex - pair.start.firstIndex() < count) {
                    SegmentReader reader = new SegmentReader(pair.start.cutTo(count, 0, 0), pair.text, lines, records);
                    readProven(reader, firstIndex, bytesMax, entries);
                }
            }
        }
        return entries;
    }

    /** A line whose record is torn is good for this node, but proves nothing to a peer; what is before it does. */
    private static void readProven(SegmentReader reader, long firstIndex, int bytesMax, List<Entry> entries)
            throws IOException {
        for (int bytes = bytesMax; entries.isEmpty() && bytes > 0; bytes = bytes > 1 ? 1 : 0) {
            try {
                reader.read(firstIndex, bytes, 0, entries);
            } catch (CorruptionException e) {
                // Then the first one alone, if there is none yet; a peer asks again for those after it.
            }
        }
    }

    /** Reads entries that are damaged here off a copy of the current file; as many as are whole there by the records that are left. */
    List<Entry> readCopy(String name, long firstIndex, long lastIndex, int bytesMax) throws IOException {
        CorruptSegment pair = scan.damagedPair(firstIndex);
        List<Entry> entries = new ArrayList<>();
        IndexRecord record = new IndexRecord();
        LineParser parser = new LineParser();
        int bytes = 0;
        try (DiskFile copy = disk.openForReading(folder.path() + '/' + name)) {
            for (long index = firstIndex;
                    index <= lastIndex && pair.holds(index) && bytes < bytesMax && pair.readRecord(index, record);
                    index++) {
                byte[] line = RecordReader.readLine(copy, pair.start.baseOffset(), record);
                if (line == null) {
                    break;
                }
                parser.parse(line, 0, line.length);
                entries.add(parser.entry(record.session(), record.number()));
                bytes += line.length;
            }
        } catch (MalformedLineException e) {
            return entries; // Those before it may be good.
        }
        return entries;
    }

    /** Names of files in the folder that may be copies of the log. */
    public List<String> copies() throws IOException {
        return disk.list(folder.path()).stream()
                .filter(name -> name.startsWith("logs") && !LogDirectory.isOfLog(name))
                .toList();
    }

    /** Reads a piece of the snapshot, as {@link Journal#readSnapshot} does; null if there is no good one. */
    public SnapshotChunk readSnapshot(int peer, EntryId wanted, long offset, int bytesMax) {
        if (snapshotIndex() == 0) {
            return null;
        }
        try {
            if (snapshots == null) {
                snapshots = new SnapshotFiles(disk, folder, scan.snapshot.last());
            }
            return snapshots.read(peer, wanted, offset, bytesMax);
        } catch (CorruptionException e) {
            hasRotted = true; // The next look at the files finds it, too.
            return null;
        } catch (IOException e) {
            throw JournalFailure.of("read the snapshot", folder.path(), e);
        }
    }

    void close() throws IOException {
        if (snapshots != null) {
            snapshots.close();
        }
    }
}
