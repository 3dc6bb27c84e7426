package io.tenure.server.cli;

import io.tenure.replica.backup.BackupFile;
import io.tenure.replica.backup.EtcdSnapshot;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Function;

/** Opens the backup that a command line names: a file, a pipe, or {@code -} for standard input. */
final class BackupArgument {
    private static final String STANDARD_INPUT = "-";

    private BackupArgument() {}

    static boolean isStream(String name) {
        return name.equals(STANDARD_INPUT) || FileDisk.isStream(name);
    }

    static boolean isEtcdSnapshot(Disk disk, String name) {
        return !isStream(name) && EtcdSnapshot.isOne(disk, name);
    }

    static void refuseDirectory(Disk disk, String name) {
        if (!name.isEmpty() && FileDisk.isDirectory(name)) {
            refuseDirectoryOfEtcd(disk, name);
            throw new StorageException(
                    name + " is a directory, not a backup. \"tenure recover\" reads a data directory");
        }
    }

    /** Refuses etcd's data directory, and the two below it that lead to its database. */
    static void refuseDirectoryOfEtcd(Disk disk, String name) {
        for (String below : List.of("member/snap/db", "snap/db", "db")) {
            String database = name + (name.endsWith("/") ? "" : "/") + below;
            if (!name.isEmpty() && FileDisk.isDirectory(name) && isEtcdSnapshot(disk, database)) {
                throw new StorageException(name
                        + " is a data directory of etcd. Run \"etcdctl snapshot save\", and give that file to \"tenure restore\"."
                        + " If etcd cannot run, restore " + database
                        + " with --skip-hash-check, which can lack acknowledged writes");
            }
        }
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
