package io.tenure.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.tenure.command.FileNames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A directory whose files are named by their relative paths, in UTF-8 whatever the locale is. */
record FileTree(Path root) {
    Path resolve(String name) {
        return root.resolve(FileNames.path("/" + name).subpath(0, name.split("/", -1).length));
    }

    /** Returns a file's relative path. A byte that is not UTF-8 becomes U+FFFD. */
    String nameOf(Path file) {
        return root.toUri().relativize(file.toUri()).getPath().replaceFirst("/\\z", "");
    }

    /** Returns the root and everything below it, parents first. It does not follow links. */
    List<Path> walk() throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.toList();
        }
    }

    /** Deletes the matching files and all directories that are empty then. Returns whether the root is gone. */
    boolean delete(Predicate<Path> isOurs) throws IOException {
        List<Path> paths = new ArrayList<>(walk());
        Collections.reverse(paths);
        for (Path path : paths) {
            if (Files.isDirectory(path, NOFOLLOW_LINKS) ? list(path).isEmpty() : isOurs.test(path)) {
                Files.delete(path);
            }
        }
        return !Files.exists(root);
    }

    static void fsync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
            channel.force(true);
        }
    }

    /** Describes a file error. The JDK's most common file errors have only the file's name as their message. */
    static String describe(IOException e) {
        Map<Class<?>, String> reasons = Map.of(
                NoSuchFileException.class, " does not exist",
                AccessDeniedException.class, ": permission denied",
                FileAlreadyExistsException.class, " is in the way; move it",
                FileSystemLoopException.class, " is a link to a directory that contains it; remove the link");
        return OneLine.of(e.getMessage() + reasons.getOrDefault(e.getClass(), ""), Limits.KEY_BYTES_MAX);
    }
}
