package io.tenure.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.tenure.cli.keys.KeyAnswers;
import io.tenure.command.FileNames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory whose files are named by their relative paths, in UTF-8 whatever the locale is. */
record FileTree(Path root) {
    private static final int QUOTED_NAMES_MAX = 50;

    /** Returns the absolute path of the root. */
    String path() {
        return "/" + new FileTree(root.getRoot()).nameOf(root);
    }

    /** Lists names for a message. */
    static String quote(Collection<String> names) {
        String first =
                names.stream().limit(QUOTED_NAMES_MAX).map(KeyAnswers::quote).collect(Collectors.joining(", "));
        return names.size() > QUOTED_NAMES_MAX ? first + " and " + (names.size() - QUOTED_NAMES_MAX) + " more" : first;
    }

    Path resolve(String name) {
        return root.resolve(FileNames.path("/" + name).subpath(0, name.split("/", -1).length));
    }

    /** Returns a file's relative path. A byte that is not UTF-8 becomes U+FFFD. */
    String nameOf(Path file) {
        return root.toUri().relativize(file.toUri()).getPath().replaceFirst("/\\z", "");
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.toList();
        }
    }

    /** Deletes the matching files and all directories that are empty then. It does not follow links. */
    void delete(Predicate<Path> isOurs) throws IOException {
        boolean isDirectory = Files.isDirectory(root, NOFOLLOW_LINKS);
        if (isDirectory) {
            if (!Files.isWritable(root) && !list(root).isEmpty()) {
                FileMode.PRIVATE.applyToDirectory(root);
            }
            for (Path path : list(root)) {
                new FileTree(path).delete(isOurs);
            }
        }
        if (isDirectory ? list(root).isEmpty() : isOurs.test(root)) {
            Files.deleteIfExists(root);
        }
    }

    /** Replaces a file at once. The caller syncs the directory. */
    static void replace(Path file, String text, FileMode mode) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        Files.createFile(next, PosixFilePermissions.asFileAttribute(mode.ofFiles()));
        fsync(Files.writeString(next, text));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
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
