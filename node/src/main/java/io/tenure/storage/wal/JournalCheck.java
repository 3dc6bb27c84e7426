package io.tenure.storage.wal;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.SegmentFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.KeyCount;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a whole data directory by the same rules as recovery, without changing it. It is meant for a stopped node;
 * on a running node, the last lines may look like a torn write.
 */
public final class JournalCheck {
    /** The identity of a directory that has lost its metadata. */
    private static final DirectoryIdentity UNKNOWN = new DirectoryIdentity("", 0);

    private static final int PROBLEMS_MAX = 100;

    private final Disk disk;
    private final LogDirectory directory;
    private final DirectoryScan walk;
    private final List<Problem> problems = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private long entries;
    private long terms;
    private long lastTerm;
    private long textBytes;
    private long tagsLost;
    private long syncedUpTo;
    private EntryId last = EntryId.NONE;

    /**
     * One case of corruption.
     *
     * @param line counted from 1; 0 if it concerns the whole file
     * @param isRepairedAtStart whether the next start repairs it from local data; any other problem stops recovery
     */
    public record Problem(String file, long line, String text, boolean isRepairedAtStart) {
        @Override
        public String toString() {
            return line > 0 ? file + ", line " + line + ": " + text : file + ": " + text;
        }
    }

    /**
     * The result of a check.
     *
     * @param entries the number of valid entries
     * @param terms the number of different terms among them
     * @param textBytes the size of their lines
     * @param syncedUpTo the index up to which entries are proven to have been synced
     * @param last the last valid entry of the log, or else of the snapshot; {@link EntryId#NONE} if there is none
     * @param isRejoining whether the node has lost its state and has not caught up yet
     * @param problems the first hundred cases of corruption
     * @param notes findings that are not corruption, such as a torn write at the end
     */
    public record Report(
            long entries,
            long terms,
            long textBytes,
            long syncedUpTo,
            EntryId last,
            boolean isRejoining,
            List<Problem> problems,
            List<String> notes) {
        public boolean isCorrupt() {
            return !problems.isEmpty();
        }
    }

    private JournalCheck(Disk disk, String path) {
        this.disk = disk;
        this.directory = new LogDirectory(disk, path);
        this.walk = new DirectoryScan(disk, directory);
    }

    /**
     * Verifies a data directory.
     *
     * @throws StorageException if it is missing or unreadable
     */
    public static Report check(Disk disk, String directory) {
        try {
            requireDataDirectory(disk, directory);
            return new JournalCheck(disk, directory).check();
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /**
     * Throws if the directory is missing, or is the parent of a node's data directory, which would otherwise be
     * reported as corrupt.
     */
    public static void requireDataDirectory(Disk disk, String directory) throws IOException {
        if (!disk.exists(directory)) {
            throw new StorageException(directory + " does not exist");
        }
        List<String> names = disk.list(directory);
        List<String> children = names.stream()
                .filter(name -> name.matches("logs_node_\\d+"))
                .sorted()
                .toList();
        if (!children.isEmpty() && !names.contains("logs.txt")) {
            throw new StorageException(directory + " is not a node's data directory, but contains one. Use " + directory
                    + "/" + children.get(0));
        }
    }

    private Report check() throws IOException {
        if (directory.hasUnfinishedRestore()) {
            problem(
                    directory.path(),
                    0,
                    "\"tenure restore\" or \"tenure recover\" has not finished. Repeat that command");
            return new Report(0, 0, 0, 0, last, false, List.copyOf(problems), List.of());
        }
        Metadata metadata = checkMetadata();
        syncedUpTo = Math.max(metadata.committed(), checkSnapshot(metadata));
        if (metadata.install() == null) {
            for (long firstIndex : directory.rolled()) {
                if (firstIndex <= metadata.logStart().base().index()) {
                    notes.add(directory.rolledText(firstIndex)
                            + ": left over from a compaction; the next start deletes it");
                }
            }
        }
        lastTerm = metadata.logStart().base().term();
        walk.readLog(metadata, syncedUpTo, segment -> {
            if (segment.missing() != null) {
                problem(segment.missing(), 0, "it is missing");
                return null; // Without this file, the position of later segments is unknown.
            }
            return new CountingEntries(segment);
        });
        for (String note : walk.corruptStateFiles()) {
            problems.add(new Problem(note, 0, "its checksum is wrong. The node can start without it", true));
        }
        if (tagsLost > 0) {
            notes.add(tagsLost + " writes lost their request IDs in a power failure");
        }
        return new Report(
                entries,
                terms,
                textBytes,
                syncedUpTo,
                last,
                metadata.hardState().rejoining(),
                List.copyOf(problems),
                List.copyOf(notes));
    }

    /** Returns the newer valid copy of the metadata, or a substitute derived from the log files if there is none. */
    private Metadata checkMetadata() throws IOException {
        MetadataFiles files = new MetadataFiles(disk, directory.path());
        String invalid = files.problemsOfBoth();
        Metadata metadata = null;
        try {
            metadata = files.read();
            if (metadata == null) {
                problem(directory.path() + '/' + MetadataFiles.NAME, 0, "it is missing, and so is its copy");
            }
        } catch (StorageException e) {
            problem(directory.path() + '/' + MetadataFiles.NAME, 0, "no valid copy is left: " + invalid);
        }
        if (metadata == null) {
            return Metadata.first(UNKNOWN, 0).withLogStart(firstLeft());
        }
        if (!invalid.isEmpty()) {
            problems.add(new Problem(
                    directory.path(),
                    0,
                    invalid + ". The other copy is intact; the next start replaces this one",
                    true));
        }
        notes.add(metadata.identity().plain() + ", boot " + metadata.bootCount() + ", term "
                + metadata.hardState().term() + ", committed " + metadata.committed());
        return metadata;
    }

    /** Where the log begins according to its files. A corrupt first entry is reported when the log is read. */
    private LogStart firstLeft() throws IOException {
        EntryId snapshot = EntryId.NONE;
        try {
            if (disk.exists(directory.snapshot())) {
                snapshot = new SnapshotReader(disk, directory.snapshot())
                        .readHeader()
                        .last();
            }
        } catch (CorruptSnapshotException e) {
            notes.add("without the metadata and the snapshot's header, the start of the log is uncertain");
        }
        LogStart start = walk.findLogStart(snapshot);
        if (start != null) {
            return start;
        }
        List<Long> rolled = directory.rolled();
        return LogStart.after(rolled.isEmpty() ? snapshot : new EntryId(rolled.get(0) - 1, 0));
    }

    /** Verifies the snapshot, and returns the last index that it includes. */
    private long checkSnapshot(Metadata metadata) throws IOException {
        String file = directory.snapshotOf(metadata.install());
        KeyCount values = new KeyCount();
        try {
            SnapshotHeader header = walk.readSnapshot(metadata.install(), values);
            if (header != null) {
                last = header.last();
                notes.add(file + ": " + values.text() + ", up to entry " + last.index() + " of term " + last.term());
            }
        } catch (CorruptSnapshotException e) {
            problem(file, e.line(), e.problem());
            return metadata.snapshotNeeded();
        }
        if (last.index() < metadata.snapshotNeeded()) {
            problem(
                    file,
                    0,
                    (last.index() == 0 ? "it is missing" : "it ends at entry " + last.index())
                            + ", though the log begins after entry " + metadata.snapshotNeeded());
        }
        return last.index();
    }

    private void problem(String file, long line, String text) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(new Problem(file, line, text, false));
        }
    }

    private final class CountingEntries implements SegmentScan.Findings {
        private final SegmentFiles segment;

        CountingEntries(SegmentFiles segment) {
            this.segment = segment;
        }

        @Override
        public void entry(long index, Entry entry, boolean recordLost) {
            entries++;
            textBytes += entry.length();
            terms += entry.term() != lastTerm ? 1 : 0;
            tagsLost += entry.kind() == Entry.Kind.WRITE && recordLost ? 1 : 0;
            lastTerm = entry.term();
            if (index > last.index()) {
                last = new EntryId(index, entry.term());
            }
        }

        @Override
        public void corruption(long line, long index, String problem) {
            problem(segment.text(), line, problem + " (entry " + index + ")");
        }

        @Override
        public void missing(long line, long first, long last) {
            String entries = first == last ? "entry " + first : "entries " + first + " to " + last;
            problem(segment.text(), line, SegmentScan.MISSING + " (" + entries + ")");
        }

        @Override
        public void gap(long line, long first, long last) {
            problem(
                    directory.rolledText(last + 1),
                    0,
                    "it starts after entry " + (first - 1) + ", and the log segments before it are missing");
        }

        @Override
        public void end(SegmentScan.Result result) {
            syncedUpTo = Math.max(syncedUpTo, segment.isRolled() ? result.good().lastIndex() : segment.last());
            if (segment.isRolled() || result.torn() == null) {
                return;
            }
            long line = result.good().count() + 1;
            if (result.isEndLost()) {
                problem(segment.text(), line, result.torn() + ", and the rest of the file is lost");
            } else {
                notes.add(segment.text() + ", line " + line + ": " + result.torn()
                        + ". This is a torn write with no record of an fsync; the next start truncates it");
            }
        }
    }
}
