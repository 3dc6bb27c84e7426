package io.tenure.storage.disk;

import io.tenure.command.FileNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** A file that only its owner can read. It appears only when it is complete, and never replaces another one. */
public final class NewFile implements Closeable {
    private final Path target;
    private final Path temporary;

    public NewFile(String name, String temporaryPrefix) throws IOException {
        target = FileNames.path(name).toAbsolutePath();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("it exists already; choose the name of a new file");
        }
        if (name.equals("-") || !Files.isDirectory(target.getParent())) {
            throw new IOException("it needs the name of a new file in an existing directory");
        }
        temporary = Files.createTempFile(target.getParent(), temporaryPrefix, ".tmp");
        temporary.toFile().deleteOnExit();
    }

    /** The path of the empty file that the caller fills and syncs. */
    public String temporaryPath() {
        return temporary.toUri().getPath();
    }

    public void commit(Disk disk) throws IOException {
        Files.move(temporary, target);
        disk.syncDirectory(target.getParent().toUri().getPath());
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(temporary);
    }
}
