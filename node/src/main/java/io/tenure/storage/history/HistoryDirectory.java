package io.tenure.storage.history;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Segment;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names, lists and deletes the files in {@code history/}. Every name begins with the incarnation of the data directory,
 * so that no crash can make the files of an earlier one look valid. Files with other names are left alone. Thread-safe.
 */
public final class HistoryDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger(HistoryDirectory.class);
    private static final HexFormat HEX = HexFormat.of();
    private static final String NAME = "/history";
    private static final String NUMBER = "-([0-9]{1,18})";
    private static final Pattern OF_ANY_INCARNATION =
            Pattern.compile("[0-9a-f]{16}-(logs|snapshot|marks)-[-0-9a-f]+\\.(txt|idx)");
    private static final Pattern SEGMENT = Pattern.compile("logs" + NUMBER + NUMBER + NUMBER + "-([0-9a-f]{8})\\.txt");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot" + NUMBER + "\\.txt");
    private static final Pattern MARKS = Pattern.compile("marks" + NUMBER + "\\.txt");

    final Disk disk;
    final LogDirectory live;
    private final String path;
    private final String prefix;

    public HistoryDirectory(Disk disk, String dataDirectory, long incarnation) {
        this.disk = disk;
        this.live = new LogDirectory(disk, dataDirectory);
        this.path = dataDirectory + NAME;
        this.prefix = path + '/' + HEX.toHexDigits(incarnation) + '-';
    }

    /** Deletes the whole history of a replica that is not running, because its recovery or repair needs the space. */
    public static void deleteAll(Disk disk, String dataDirectory) {
        HistoryDirectory directory = new HistoryDirectory(disk, dataDirectory, 0);
        List<String> files = directory.list();
        if (!files.isEmpty()) {
            LOGGER.warn("the disk is full, so the node deletes its history in {}", directory.path);
            files.forEach(directory::delete);
        }
    }

    /** Deletes the whole history if the disk has less free space than recovery may need. */
    public static void deleteIfBelow(long neededBytes, Disk disk, String dataDirectory) {
        try {
            if (disk.exists(dataDirectory + NAME) && disk.usableBytes(dataDirectory) < neededBytes) {
                deleteAll(disk, dataDirectory);
            }
        } catch (IOException e) {
            LOGGER.debug("recovery will report why {} cannot be used: {}", dataDirectory, e.toString());
        }
    }

    void create() throws IOException {
        if (!disk.exists(path)) {
            disk.createDirectory(path);
        }
    }

    /**
     * Returns a segment's path in the history. The name includes the offset and the checksum before the first entry,
     * which a reader needs to verify the segment on its own.
     */
    String segmentPath(Segment segment, long lastIndex) {
        return prefix + "logs-" + segment.firstIndex() + '-' + lastIndex + '-' + segment.baseOffset() + '-'
                + HEX.toHexDigits(segment.baseChecksum()) + ".txt";
    }

    String snapshotPath(long lastIndex) {
        return prefix + "snapshot-" + lastIndex + ".txt";
    }

    String marksPath(long number) {
        return prefix + "marks-" + number + ".txt";
    }

    /** Returns the paths of the files of all incarnations, or none if the directory cannot be read. */
    List<String> list() {
        try {
            return (disk.exists(path) ? disk.list(path) : List.<String>of())
                    .stream()
                            .filter(OF_ANY_INCARNATION.asMatchPredicate())
                            .map(name -> path + '/' + name)
                            .toList();
        } catch (IOException e) {
            LOGGER.warn("cannot list the history in {}: {}", path, e.toString());
            return List.of();
        }
    }

    /**
     * Returns the number of a file of time samples (marks) that belongs to this data directory, or 0 for any other
     * file.
     */
    long marksNumber(String file) {
        Matcher marks = MARKS.matcher(ownName(file));
        return marks.matches() ? Long.parseLong(marks.group(1)) : 0;
    }

    /**
     * Describes a snapshot, or the text of a segment that also has its index file. Both must be of this incarnation.
     */
    Optional<HistoryFile> describe(String file) {
        Matcher snapshot = SNAPSHOT.matcher(ownName(file));
        Matcher logs = SEGMENT.matcher(ownName(file));
        try {
            if (snapshot.matches()) {
                return Optional.of(new HistoryFile(null, Long.parseLong(snapshot.group(1)), file, live.size(file)));
            }
            if (logs.matches()) {
                long first = Long.parseLong(logs.group(1));
                long last = Long.parseLong(logs.group(2));
                Segment segment = new Segment(
                        first,
                        Long.parseLong(logs.group(3)),
                        HexFormat.fromHexDigits(logs.group(4)),
                        last - first + 1,
                        live.size(file),
                        0);
                HistoryFile found = HistoryFile.ofSegment(segment, last, file);
                return first > 0 && first <= last && disk.exists(found.indexPath())
                        ? Optional.of(found)
                        : Optional.empty();
            }
        } catch (IOException e) {
            LOGGER.warn("the history has a gap, because {} cannot be read: {}", file, e.toString());
        }
        return Optional.empty();
    }

    /** Returns the files that, judging by their names, may have a value from before a revision. */
    List<String> listUpTo(long revision) throws IOException {
        return (disk.exists(path) ? disk.list(path) : List.<String>of())
                .stream()
                        .map(name -> path + '/' + name)
                        .filter(file -> marksNumber(file) == 0 && !isAfter(file, revision))
                        .toList();
    }

    private boolean isAfter(String file, long revision) {
        Matcher snapshot = SNAPSHOT.matcher(ownName(file));
        Matcher logs = SEGMENT.matcher(ownName(file).replace(".idx", ".txt"));
        return (snapshot.matches() && Long.parseLong(snapshot.group(1)) >= revision)
                || (logs.matches() && Long.parseLong(logs.group(1)) > revision);
    }

    /** Fsyncs the directory, so that a power failure cannot bring deleted files back. */
    public void sync() throws IOException {
        if (disk.exists(path)) {
            disk.syncDirectory(path);
        }
    }

    private String ownName(String file) {
        return file.startsWith(prefix) ? file.substring(prefix.length()) : "";
    }

    /** Deletes a file if it exists, and waits until its space is free. A failure is only logged. */
    void delete(String file) {
        try {
            if (disk.exists(file)) {
                disk.deleteNow(file);
            }
        } catch (IOException e) {
            LOGGER.warn("cannot delete {} from the history: {}", file, e.toString());
        }
    }
}
