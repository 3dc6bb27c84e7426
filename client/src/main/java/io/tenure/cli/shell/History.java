package io.tenure.cli.shell;

import io.tenure.command.FileNames;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;

/** The shell's history file. It contains values, so only its owner may read it. */
public final class History {
    private static final String NAME = ".kv_history";

    /** The size limit of the history file, which the line editor reads completely at startup. */
    public static final int BYTES_MAX = 16 << 20;

    private History() {}

    /**
     * Returns the history file in this directory, and creates the file if necessary. Returns null if the directory does
     * not exist.
     */
    public static Path in(String folder) throws IOException {
        Path file = FileNames.path(folder + "/" + NAME);
        if (!Files.isDirectory(FileNames.path(folder))) {
            return null; // A user without a home, as in many containers.
        }
        create(file);
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        if (Files.size(file) > BYTES_MAX) {
            throw new IOException(file + " is larger than " + BYTES_MAX + " bytes; shorten or delete it");
        }
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (view != null) {
            view.setPermissions(PosixFilePermissions.fromString("rw-------"));
        }
        return file;
    }

    private static void create(Path file) throws IOException {
        try {
            Files.createFile(file);
        } catch (FileAlreadyExistsException e) {
            // An earlier shell has created the file.
        }
    }
}
