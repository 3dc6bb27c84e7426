package io.tenure.server.cli;

import io.tenure.replica.backup.BackupFile;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;

/** Opens the backup that a command line names: a file, a pipe, or {@code -} for standard input. */
final class BackupArgument {
    private static final String STANDARD_INPUT = "-";

    private BackupArgument() {}

    static boolean isStream(String name) {
        return name.equals(STANDARD_INPUT) || FileDisk.isStream(name);
    }

    static <T> T read(Disk disk, String name, Function<BackupFile, T> reader) {
        if (name.isEmpty()) {
            throw new StorageException("the name of the backup is empty. Name a file, or - for standard input");
        }
        if (name.equals(STANDARD_INPUT)) {
            return reader.apply(new BackupFile(disk, "standard input", System.in));
        }
        if (!isStream(name)) {
            return reader.apply(new BackupFile(disk, name));
        }
        try (InputStream in = FileDisk.openStream(name)) {
            return reader.apply(new BackupFile(disk, name, in));
        } catch (IOException e) {
            throw new StorageException("cannot read the backup " + name + ": " + StorageException.describe(e));
        }
    }
}
