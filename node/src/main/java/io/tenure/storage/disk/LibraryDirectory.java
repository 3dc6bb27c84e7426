package io.tenure.storage.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a directory from which an unpacked native library loads. It must be writable, and not mounted with
 * {@code noexec}.
 */
public final class LibraryDirectory {
    private LibraryDirectory() {}

    /**
     * Returns the first usable one of: the temporary directory, {@code dataDir}, and its parent (for the first start).
     * It blocks on I/O.
     */
    public static Optional<String> find(String dataDir) {
        String parent = new File(dataDir).getAbsoluteFile().getParent();
        return Stream.of(System.getProperty("java.io.tmpdir"), dataDir, parent)
                .filter(directory -> directory != null && allowsExecutables(directory))
                .findFirst();
    }

    private static boolean allowsExecutables(String directory) {
        try {
            Path probe = Files.createTempFile(Path.of(directory), "tenure-native-", ".tmp");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException | InvalidPathException e) {
            return false; // If the probe file fails, unpacking the library would fail too.
        }
    }
}
