package io.tenure.cli.backup;

import io.tenure.protocol.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory of {@code kv backup --dir}. Its backups are named {@code CLUSTER-TIME.backup}, so they sort by time.
 */
record BackupDirectory(Path path, Consumer<String> warnings) {
    static final int KEEP_ALL = Integer.MAX_VALUE;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** A running backup changes its temporary file much more often than this. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(3);

    Path fileFor(BackupHeader header) {
        return path.resolve(header.clusterId() + "-" + TIME.format(header.time()) + ".backup");
    }

    /** Deletes the temporary files of backups that were killed, because they would fill the disk. */
    void deleteAbandoned() throws IOException {
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        for (Path file : filesMatching(Pattern.quote(BackupOutput.TEMPORARY_PREFIX) + ".*\\.tmp")) {
            try {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
                    Files.delete(file);
                }
            } catch (IOException e) {
                warnings.accept("could not delete the temporary file " + e.getMessage());
            }
        }
    }

    /**
     * Deletes the oldest backups of the cluster until {@code count} remain, including the new one. The last one from
     * before a fall of the index or term is renamed instead, because the files that show it are deleted in time.
     */
    void retain(StoredBackup newest, int count) throws IOException {
        StoredBackup later = newest;
        int retained = 1;
        for (StoredBackup backup : backupsOf(newest.clusterId())) {
            // A later name comes from a wrong clock, or from a concurrent run that may be deleting our file.
            boolean isEarlier = backup.file().compareTo(newest.file()) < 0;
            if (count != KEEP_ALL && !isIntact(backup)) {
                if (backup.file().equals(newest.file())) {
                    return;
                }
                // Its first lines can still show a fall, but must not hide one.
                later = isEarlier && backup.isSupersededBy(later) ? backup : later;
                continue;
            }
            boolean isKept = !backup.file().toString().endsWith(".backup");
            if (!isKept && !backup.isSupersededBy(later)) {
                warnings.accept(backup.keepDespite(later));
            } else if (!isKept && isEarlier && ++retained > count) {
                Files.deleteIfExists(backup.file());
            }
            later = isEarlier ? backup : later;
        }
    }

    /** Call it before deleting any file, or a corrupt one could take the place of the last good one. */
    private boolean isIntact(StoredBackup backup) {
        try {
            backup.verify();
            return true;
        } catch (IOException e) {
            warnOfSkipped(backup.file(), e);
            return false;
        }
    }

    private void warnOfSkipped(Path file, IOException cause) {
        warnings.accept(file.getFileName() + " is neither counted nor deleted: " + cause.getMessage());
    }

    private List<StoredBackup> backupsOf(String clusterId) throws IOException {
        List<StoredBackup> backups = new ArrayList<>();
        for (Path file : filesMatching(Pattern.quote(clusterId) + "-\\d{8}T\\d{6}Z\\.backup(\\.kept-\\d+)?")) {
            try {
                StoredBackup.read(file)
                        .filter(backup -> backup.clusterId().equals(clusterId))
                        .ifPresent(backups::add);
            } catch (IOException e) {
                warnOfSkipped(file, e);
            }
        }
        return backups;
    }

    /** Returns the regular files with such names, the newest first. */
    private List<Path> filesMatching(String pattern) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
