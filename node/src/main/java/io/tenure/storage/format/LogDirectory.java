package io.tenure.storage.format;

import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Names the log files in a data directory, and rolls and unrolls segments (F is a segment's first index). Every step is
 * synced, so a crash leaves one of these states. Rolling passes through them in this order, and unrolling in reverse:
 *
 * <pre>
 * 0  logs.txt    logs.idx
 * 1  logs-F.txt  logs.idx
 * 2  logs-F.txt  logs-F.idx
 * 3  logs-F.txt  logs-F.idx  logs.txt (empty)
 * 4  logs-F.txt  logs-F.idx  logs.txt (empty)  logs.idx (empty)
 * </pre>
 *
 * Both files are synced before the first step, so a file with a rolled name is known to be complete. Recovery moves
 * forward from states 1, 2 and 3 to state 4.
 */
public final class LogDirectory {
    static final String TEXT = "logs.txt";
    static final String INDEX = "logs.idx";
    static final String MEMBERS = "members.txt";
    static final String CONFIGURATION = "configuration.txt";
    static final String TIME = "time.txt";

    /** The temporary files in which a repair collects the entries that it has fetched. */
    public static final String REPAIR_LINES = "repair-lines.tmp";

    public static final String REPAIR_RECORDS = "repair-records.tmp";

    private static final Pattern FIRST_INDEX = Pattern.compile("[1-9][0-9]{0,17}");
    private static final String SNAPSHOT = "snapshot.txt";
    private static final String INCOMING_SNAPSHOT = "snapshot.in";

    private static final String ROLLED = "logs-";
    private static final String TEXT_END = ".txt";
    private static final String INDEX_END = ".idx";
    private static final String TEMPORARY = ".tmp";

    /**
     * Temporary files that a killed process may leave. Only these are deleted, because others may be an operator's
     * copies.
     */
    private static final Set<String> LEFTOVERS = Set.of(
            TEXT + TEMPORARY,
            INDEX + TEMPORARY,
            MetadataFiles.NAME + TEMPORARY,
            MetadataFiles.COPY_NAME + TEMPORARY,
            MEMBERS + TEMPORARY,
            CONFIGURATION + TEMPORARY,
            TIME + TEMPORARY,
            EtcdAddressFile.NAME + TEMPORARY,
            RefusalFile.NAME + TEMPORARY,
            FoundingFile.NAME + TEMPORARY,
            REPAIR_LINES,
            REPAIR_RECORDS,
            SnapshotWriter.TEMPORARY,
            INCOMING_SNAPSHOT);

    /** The suffix of a repaired file that will replace the file without the suffix. */
    private static final String REWRITTEN = ".rewritten";

    /**
     * The commit marker of a rewrite. Once it exists, all rewritten files are complete, and replace the originals even
     * after a crash.
     */
    private static final String REWRITE_COMMITTED = "/rewrite-is-whole";

    /** The marker file of an unfinished restore. No node may start from a directory that contains it. */
    private static final String RESTORE_UNFINISHED = "/restore-unfinished";

    /** The marker file of data that came from a peer, and that no consistency check has confirmed. */
    private static final String COPIED = "/copied-from-peer";

    private final Disk disk;
    private final String path;

    public LogDirectory(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    public String path() {
        return path;
    }

    public String text() {
        return path + '/' + TEXT;
    }

    public String index() {
        return path + '/' + INDEX;
    }

    public String rolledText(long firstIndex) {
        return path + '/' + ROLLED + firstIndex + TEXT_END;
    }

    public String rolledIndex(long firstIndex) {
        return path + '/' + ROLLED + firstIndex + INDEX_END;
    }

    /**
     * Creates the directory and any missing parents, and fsyncs it. A killed process may have left a rename only in the
     * page cache, and no later step may become durable before that rename.
     */
    public void create() throws IOException {
        for (int at = path.indexOf('/', 1); at >= 0; at = path.indexOf('/', at + 1)) {
            createDirectory(path.substring(0, at));
        }
        createDirectory(path);
        disk.syncDirectory(path);
    }

    public long usableBytes() throws IOException {
        return disk.usableBytes(path);
    }

    /** Fsyncs this directory and its parent, which is the {@code dataDir} of the settings. */
    public void syncWithParent() throws IOException {
        disk.syncDirectory(path);
        disk.syncDirectory(Disk.parent(path));
    }

    /** Fsyncs the parent of {@code dataDir}, which makes the creation of {@code dataDir} durable. */
    public void syncDataDirParent() throws IOException {
        disk.syncDirectory(Disk.parent(Disk.parent(path)));
    }

    /** Returns the first index of each rolled segment that has at least one of its two files, in ascending order. */
    public List<Long> rolled() throws IOException {
        SortedSet<Long> firstIndexes = new TreeSet<>();
        for (String name : disk.list(path)) {
            long firstIndex = rolledFirstIndex(name);
            if (firstIndex > 0) {
                firstIndexes.add(firstIndex);
            }
        }
        return new ArrayList<>(firstIndexes);
    }

    /**
     * Whether a roll stopped in state 1 (see the class comment): the text file is renamed, but the index file is not.
     */
    public boolean isHalfRolled(long firstIndex) throws IOException {
        return disk.exists(rolledText(firstIndex))
                && !disk.exists(rolledIndex(firstIndex))
                && disk.exists(index())
                && !disk.exists(text());
    }

    /**
     * Completes a rename that a crash interrupted: of a snapshot that is being installed, or of a half-rolled segment's
     * index file.
     */
    public void finishSteps(Metadata metadata) throws IOException {
        if (metadata.install() != null) {
            if (snapshotOf(metadata.install()).equals(incomingSnapshot())) {
                rename(incomingSnapshot(), snapshot());
            }
            return;
        }
        List<Long> rolled = rolled();
        long newest = rolled.isEmpty() ? 0 : rolled.get(rolled.size() - 1);
        if (newest > metadata.logStart().base().index() && isHalfRolled(newest)) {
            rename(index(), rolledIndex(newest));
        }
    }

    /**
     * The file names of one log segment.
     *
     * @param last the last entry that a rolled segment must hold, given where the next rolled segment begins; 0 if no
     *     rolled segment follows
     */
    public record SegmentPaths(String text, String index, boolean isRolled, long last) {}

    /**
     * Lists the segments from {@code firstIndex} on: the rolled ones, then the active one, unless a roll is half done.
     * Their files may be missing.
     */
    public List<SegmentPaths> segmentsFrom(long firstIndex) throws IOException {
        List<Long> firsts = new ArrayList<>(rolled());
        firsts.removeIf(first -> first < firstIndex);
        boolean isHalfRolled = !firsts.isEmpty() && isHalfRolled(firsts.get(firsts.size() - 1));
        if (!firsts.isEmpty() && firsts.get(0) != firstIndex) {
            firsts.add(0, firstIndex);
        }
        List<SegmentPaths> segments = new ArrayList<>();
        for (int i = 0; i < firsts.size(); i++) {
            boolean isNewest = i + 1 == firsts.size();
            String index = isNewest && isHalfRolled ? index() : rolledIndex(firsts.get(i));
            segments.add(
                    new SegmentPaths(rolledText(firsts.get(i)), index, true, isNewest ? 0 : firsts.get(i + 1) - 1));
        }
        if (!isHalfRolled) {
            segments.add(new SegmentPaths(text(), index(), false, 0));
        }
        return segments;
    }

    /**
     * Creates the next segment's files under temporary names, so that the roll itself needs no disk space. It can be
     * repeated.
     */
    public void prepareRoll() throws IOException {
        for (String file : List.of(text() + TEMPORARY, index() + TEMPORARY)) {
            if (disk.exists(file)) {
                disk.delete(file); // A leftover file may have contents, and the new segment must be empty.
            }
            createFile(file);
        }
    }

    /** Rolls the active segment (state 0 to 4). Call {@link #prepareRoll} first, and sync and close both files. */
    public void roll(long firstIndex) throws IOException {
        rename(text(), rolledText(firstIndex));
        rename(index(), rolledIndex(firstIndex));
        rename(text() + TEMPORARY, text());
        rename(index() + TEMPORARY, index());
    }

    /** Makes the last rolled segment active again (state 4 to 0). The active files must be empty, synced and closed. */
    public void unroll(long firstIndex) throws IOException {
        delete(index());
        delete(text());
        rename(rolledIndex(firstIndex), index());
        rename(rolledText(firstIndex), text());
    }

    /** Creates any missing file of the active segment (state 2 or 3 to 4). */
    public void createFiles() throws IOException {
        createFile(text());
        createFile(index());
    }

    /** Deletes the files of all rolled segments whose first index is at most {@code index}. */
    public void deleteRolled(long index) throws IOException {
        boolean changed = false;
        for (String name : disk.list(path)) {
            long firstIndex = rolledFirstIndex(name);
            if (firstIndex > 0 && firstIndex <= index) {
                disk.delete(path + '/' + name);
                changed = true;
            }
        }
        if (changed) {
            disk.syncDirectory(path);
        }
    }

    /** Deletes all log files. The caller must have closed them. */
    public void deleteAll() throws IOException {
        for (String name : disk.list(path)) {
            if (isOfLog(name)) {
                disk.delete(path + '/' + name);
            }
        }
        disk.syncDirectory(path);
    }

    /** Whether a file of that name holds a part of the log. */
    public static boolean isOfLog(String name) {
        return rolledFirstIndex(name) > 0 || name.equals(TEXT) || name.equals(INDEX);
    }

    /** Deletes the temporary files that a killed process has left. */
    public void deleteLeftovers() throws IOException {
        for (String name : disk.list(path)) {
            if (LEFTOVERS.contains(name)) {
                disk.delete(path + '/' + name);
            }
        }
    }

    /** Creates an empty replacement for {@code file}. The caller fills and syncs it before {@link #commitRewrite}. */
    public DiskFile newRewritten(String file) throws IOException {
        return disk.openNew(file + REWRITTEN);
    }

    /**
     * Replaces the originals with the rewritten files, which must be synced and closed. After a crash, all or none take
     * effect.
     */
    public void commitRewrite() throws IOException {
        disk.syncDirectory(path);
        createFile(path + REWRITE_COMMITTED);
        finishRewrite();
    }

    /** Completes an interrupted {@link #commitRewrite}, or deletes the rewritten files if they were never committed. */
    public void finishRewrite() throws IOException {
        boolean isWhole = disk.exists(path + REWRITE_COMMITTED);
        for (String name : disk.list(path)) {
            String file = path + '/' + name;
            if (name.endsWith(REWRITTEN) && isWhole) {
                disk.rename(file, file.substring(0, file.length() - REWRITTEN.length()));
            } else if (name.endsWith(REWRITTEN)) {
                disk.delete(file);
            }
        }
        if (isWhole) {
            disk.syncDirectory(path);
            delete(path + REWRITE_COMMITTED);
        }
    }

    /** Durably marks the directory as incomplete, and deletes what an earlier restore has left in it. */
    public void beginRestore() throws IOException {
        createFile(path + RESTORE_UNFINISHED);
        disk.syncDirectory(path);
        List<String> others = List.of(
                SNAPSHOT, MEMBERS, CONFIGURATION, TIME, FoundingFile.NAME, MetadataFiles.NAME, MetadataFiles.COPY_NAME);
        for (String name : disk.list(path)) {
            if (others.contains(name)) {
                disk.delete(path + '/' + name);
            }
        }
        deleteLeftovers();
        deleteAll();
    }

    /**
     * Deletes the marker of an unfinished restore, so that a node can start. All restored files must have been synced.
     */
    public void finishRestore() throws IOException {
        delete(path + RESTORE_UNFINISHED);
    }

    public boolean hasUnfinishedRestore() throws IOException {
        return disk.exists(path + RESTORE_UNFINISHED);
    }

    /**
     * Throws if a restore is unfinished. A node that started from it would lack keys, and would issue old fencing
     * tokens again.
     */
    public void requireNoUnfinishedRestore() throws IOException {
        if (hasUnfinishedRestore()) {
            throw new StorageException(path + " is incomplete, because \"tenure restore\" or \"tenure recover\" has not"
                    + " finished. Repeat that command, or delete the directory to start with no data");
        }
    }

    /** Durably marks the data as a peer's copy. Call it before they become one. */
    public void markAsCopy() throws IOException {
        createFile(path + COPIED);
    }

    public boolean isMarkedAsCopy() throws IOException {
        return disk.exists(path + COPIED);
    }

    /** It does not sync, because a mark that comes back only waits for another check. */
    public void unmarkAsCopy() throws IOException {
        if (isMarkedAsCopy()) {
            disk.delete(path + COPIED);
        }
    }

    public String snapshot() {
        return path + '/' + SNAPSHOT;
    }

    public String incomingSnapshot() {
        return path + '/' + INCOMING_SNAPSHOT;
    }

    /**
     * Returns the path of the snapshot to load. During an installation, that may still be the received file. A received
     * file that holds another snapshot arrived later, and is ignored.
     *
     * @param install the snapshot that is being installed, or null
     */
    public String snapshotOf(EntryId install) throws IOException {
        if (install == null || !disk.exists(incomingSnapshot())) {
            return snapshot();
        }
        try {
            EntryId incoming =
                    new SnapshotReader(disk, incomingSnapshot()).readHeader().last();
            return incoming.equals(install) ? incomingSnapshot() : snapshot();
        } catch (CorruptSnapshotException e) {
            return snapshot();
        }
    }

    /** Whether the directory contains a snapshot or any log data. */
    public boolean isUsed() throws IOException {
        return disk.exists(snapshot()) || !rolled().isEmpty() || size(text()) > 0 || size(index()) > 0;
    }

    /** Bytes of a file; 0 if it is missing. */
    public long size(String file) throws IOException {
        try (DiskFile opened = disk.openIfThere(file)) {
            return opened.size();
        }
    }

    /** Creates a temporary index file. The caller fills and syncs it before {@link #replaceIndex}. */
    public DiskFile newIndex() throws IOException {
        return disk.openNew(index() + TEMPORARY);
    }

    public void replaceIndex() throws IOException {
        rename(index() + TEMPORARY, index());
    }

    /** Renames a file in this directory durably. */
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
        disk.syncDirectory(path);
    }

    private void delete(String file) throws IOException {
        disk.delete(file);
        disk.syncDirectory(path);
    }

    private void createDirectory(String directory) throws IOException {
        if (!disk.exists(directory)) {
            disk.createDirectory(directory);
            disk.syncDirectory(Disk.parent(directory));
        }
    }

    private void createFile(String file) throws IOException {
        if (!disk.exists(file)) {
            try (DiskFile created = disk.open(file)) {
                created.sync();
            }
            disk.syncDirectory(path);
        }
    }

    private static long rolledFirstIndex(String name) {
        boolean named = name.startsWith(ROLLED) && (name.endsWith(TEXT_END) || name.endsWith(INDEX_END));
        String digits = named ? name.substring(ROLLED.length(), name.length() - TEXT_END.length()) : "";
        return FIRST_INDEX.matcher(digits).matches() ? Long.parseLong(digits) : 0;
    }

    /** Whether the path is that of {@code logs.txt}, or of the temporary file that replaces it in a roll. */
    public static boolean isActiveText(String path) {
        return path.endsWith("/" + TEXT) || path.endsWith("/" + TEXT + TEMPORARY);
    }
}
