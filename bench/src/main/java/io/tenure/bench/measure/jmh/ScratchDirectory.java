package io.tenure.bench.measure.jmh;

import io.tenure.bench.harness.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory on a real disk, which is removed on close. */
final class ScratchDirectory implements AutoCloseable {
    /** This parameter value selects the JVM's temporary directory. */
    static final String DEFAULT = "java.io.tmpdir";

    private final Path path;

    /**
     * Creates a directory in {@code below}, which is a path or {@link #DEFAULT}.
     *
     * @throws UnusableDirectoryException if the path is not on a disk
     */
    ScratchDirectory(String below) throws IOException {
        Path parent = Path.of(below.equals(DEFAULT) ? System.getProperty(DEFAULT) : below);
        String wrong = Directories.diskProblem(parent, "-p folder=DIR");
        if (!wrong.isEmpty()) {
            throw new UnusableDirectoryException(wrong);
        }
        path = Files.createTempDirectory(parent.toAbsolutePath(), "tenure-benchmark-");
    }

    Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        Directories.remove(path);
    }

    /** Thrown if a directory is unsuitable for measuring. It has a message for the user, and no stack trace. */
    static final class UnusableDirectoryException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnusableDirectoryException(String message) {
            super(message, null, false, false);
        }
    }
}
