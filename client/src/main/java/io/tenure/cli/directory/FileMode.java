package io.tenure.cli.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The permissions of exported files, as chmod numbers them. They apply whatever the umask is. */
record FileMode(int bits) {
    static final FileMode PRIVATE = new FileMode(0600);

    Set<PosixFilePermission> ofFiles() {
        return permissions(bits);
    }

    /** Whether all who may read the files may also enter this directory. */
    boolean readersCanEnter(Path directory) throws IOException {
        return Files.getPosixFilePermissions(directory).containsAll(permissions((bits & 0044) >> 2));
    }

    /** Creates a missing directory and its missing parents. */
    void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(directory.getParent());
            applyToDirectory(Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(permissions(0700))));
        }
    }

    /**
     * Lets those who may read the files enter the directory. It keeps the setgid bit, which gives files their group.
     */
    void applyToDirectory(Path directory) throws IOException {
        int setgid = (int) Files.getAttribute(directory, "unix:mode") & 02000;
        int readers = bits & 0044;
        Files.setAttribute(directory, "unix:mode", setgid | 0700 | readers | (readers >> 2));
    }

    private static Set<PosixFilePermission> permissions(int bits) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 9; i++) {
            text.append((bits & (0400 >> i)) == 0 ? '-' : "rwx".charAt(i % 3));
        }
        return PosixFilePermissions.fromString(text.toString());
    }
}
