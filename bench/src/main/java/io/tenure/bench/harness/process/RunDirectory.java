package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Path;

/** A directory that is removed on close, or when this JVM exits. */
public final class RunDirectory implements AutoCloseable {
    private final Path path;
    private final ShutdownHook hook;

    /** Takes ownership of a directory, which need not exist yet. */
    public RunDirectory(Path path) {
        this.path = path;
        hook = new ShutdownHook("remove-directory", this::close);
    }

    @Override
    public void close() {
        hook.remove();
        try {
            Directories.remove(path);
        } catch (IOException e) {
            System.err.println("could not remove " + path + ": " + e.getMessage());
        }
    }
}
