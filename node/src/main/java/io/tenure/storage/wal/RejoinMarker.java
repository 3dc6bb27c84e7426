package io.tenure.storage.wal;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that shows an unfinished {@link Rejoin} in the old data directory. Its name says everything, so a full disk
 * does not prevent it.
 *
 * @param bootCount that of the old metadata, because version 0.11.0 ignores the file and may run on
 * @param subdirectory the number of the subdirectory into which the files are being moved, or 0
 */
record RejoinMarker(long bootCount, int subdirectory) {
    private static final String PREFIX = "rejoin-unfinished-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})-(\\d{1,9})");

    /** Returns the directory's marker, and deletes any that the node has outlived. */
    static Optional<RejoinMarker> find(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches()) {
                RejoinMarker marker =
                        new RejoinMarker(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)));
                if (marker.appliesTo(new MetadataFiles(disk, directory).readIfValid())) {
                    return Optional.of(marker);
                }
                marker.delete(disk, directory);
            }
        }
        return Optional.empty();
    }

    /** Durably marks a directory that has this metadata, which is null if it is lost. */
    static RejoinMarker create(Disk disk, String directory, Metadata metadata) throws IOException {
        RejoinMarker marker = new RejoinMarker(bootCountOf(metadata), 0);
        try (DiskFile file = disk.open(marker.path(directory))) {
            file.sync();
        }
        disk.syncDirectory(directory);
        return marker;
    }

    private static long bootCountOf(Metadata metadata) {
        return metadata == null ? 0 : metadata.bootCount();
    }

    private boolean appliesTo(Metadata metadata) {
        return bootCountOf(metadata) == bootCount || (isMovingFiles() && metadata != null && metadata.bootCount() == 0);
    }

    boolean isMovingFiles() {
        return subdirectory > 0;
    }

    /** Durably records where the files go. */
    RejoinMarker beginMoving(Disk disk, String directory, int number) throws IOException {
        RejoinMarker moving = new RejoinMarker(bootCount, number);
        disk.rename(path(directory), moving.path(directory));
        disk.syncDirectory(directory);
        return moving;
    }

    void delete(Disk disk, String directory) throws IOException {
        disk.delete(path(directory));
        disk.syncDirectory(directory);
    }

    private String path(String directory) {
        return directory + '/' + PREFIX + bootCount + '-' + subdirectory;
    }
}
