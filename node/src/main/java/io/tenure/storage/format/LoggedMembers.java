package io.tenure.storage.format;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.TaggedLines;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Searches the snapshot and the log for the members, when {@code configuration.txt} is lost or may be outdated. It
 * skips whatever is corrupt.
 */
public final class LoggedMembers {
    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * Consecutive reads overlap by more than the longest {@code MEMBERS} line, so that none is missed at a boundary.
     */
    private static final int OVERLAP_BYTES = 64 << 10;

    private static final String START = "\n" + Operation.MEMBERS.word() + ' ';

    private LoggedMembers() {}

    /**
     * The last configuration that is readable. Its position is only a lower bound, so use it only to choose which peers
     * to contact.
     *
     * @throws StorageException if the disk fails
     */
    public static Optional<Configuration> find(Disk disk, String path) {
        return lastOf(findAll(disk, path));
    }

    /**
     * Like {@link #find}, but empty unless the log has reached {@code known}, a configuration that a node may learn
     * from peers before it has the entry.
     */
    public static Optional<Configuration> findSince(Disk disk, String path, Configuration known) {
        List<Configuration> all = findAll(disk, path);
        return all.stream().anyMatch(each -> each.isNewerThan(known) || isSameEntry(each, known))
                ? lastOf(all)
                : Optional.empty();
    }

    /** Compares two configurations by term and text only, because a log line does not state its index. */
    private static boolean isSameEntry(Configuration one, Configuration other) {
        return one.position().term() == other.position().term()
                && ConfigurationText.of(one).equals(ConfigurationText.of(other));
    }

    private static Optional<Configuration> lastOf(List<Configuration> all) {
        return all.stream().reduce((earlier, later) -> later);
    }

    private static List<Configuration> findAll(Disk disk, String path) {
        LogDirectory directory = new LogDirectory(disk, path);
        List<Configuration> found = new ArrayList<>();
        try {
            if (disk.exists(path)) {
                Optional.ofNullable(inSnapshot(disk, directory)).ifPresent(found::add);
                for (long first : directory.rolled()) {
                    collect(disk, directory.rolledText(first), found);
                }
                collect(disk, directory.text(), found);
            }
            return found;
        } catch (IOException e) {
            throw StorageException.unusable(path, e);
        }
    }

    private static Configuration inSnapshot(Disk disk, LogDirectory directory) throws IOException {
        try {
            return disk.exists(directory.snapshot())
                    ? new SnapshotReader(disk, directory.snapshot())
                            .readHeader()
                            .cluster()
                            .configuration()
                    : null;
        } catch (CorruptSnapshotException e) {
            return null; // The repair reports the corrupt snapshot.
        }
    }

    private static void collect(Disk disk, String path, List<Configuration> found) throws IOException {
        try (DiskFile file = disk.openIfThere(path)) {
            for (long at = 0; at < file.size(); at += CHUNK_BYTES - OVERLAP_BYTES) {
                ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, file.size() - at));
                file.readFully(at, chunk);
                collect((at == 0 ? "\n" : "") + new String(chunk.array(), StandardCharsets.ISO_8859_1), found);
            }
        }
    }

    private static void collect(String text, List<Configuration> found) {
        for (int start = text.indexOf(START); start >= 0; start = text.indexOf(START, start + 1)) {
            int end = Math.max(start, text.indexOf('\n', start + 1));
            byte[] line = text.substring(start + 1, end + 1).getBytes(StandardCharsets.ISO_8859_1);
            LineParser parser = new LineParser();
            if (parser.tryParse(TaggedLines.one(0, Entry.MANY_KEYS, 0, 0, line, 0, line.length))) {
                found.add(ConfigurationText.parse(parser.text()).at(new EntryId(1, parser.term())));
            }
        }
    }
}
