package io.tenure.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The files of one exported revision. Users can add files to it through the links, so a list beside the directory
 * records which files kv has put there.
 *
 * @param tree the directory
 * @param keys the names of the files that hold values
 */
record FileRevision(FileTree tree, Set<String> keys) {
    static final String PREFIX = "revision-";

    static FileRevision read(Path directory) throws IOException {
        String list = Files.readString(listOf(directory));
        return new FileRevision(new FileTree(directory), list.isEmpty() ? Set.of() : Set.of(list.split("\0", -1)));
    }

    /** Builds a durable directory of hard links to these files, below {@code state}. */
    static FileRevision create(Path state, FileMode mode, Map<String, Path> keys, Map<String, Path> carried)
            throws IOException {
        FileTree tree = new FileTree(Files.createTempDirectory(state, PREFIX));
        mode.applyToDirectory(tree.root());
        Set<Path> directories = new HashSet<>(Set.of(tree.root(), state));
        for (Map<String, Path> files : List.of(keys, carried)) {
            for (Map.Entry<String, Path> file : files.entrySet()) {
                Path link = tree.resolve(file.getKey());
                for (Path parent = link.getParent(); directories.add(parent); parent = parent.getParent()) {
                    mode.createDirectories(parent);
                }
                if (keys.containsKey(file.getKey())) {
                    Files.createLink(link, file.getValue());
                } else {
                    takeOver(file.getValue(), link);
                }
            }
        }
        Path unfinished = Files.writeString(state.resolve("list"), String.join("\0", keys.keySet()));
        FileTree.fsync(unfinished);
        Files.move(unfinished, listOf(tree.root()));
        for (Path directory : directories) {
            FileTree.fsync(directory);
        }
        return new FileRevision(tree, Set.copyOf(keys.keySet()));
    }

    /** Linux refuses a hard link to another user's file, and an editor's temporary file may be gone by now. */
    private static void takeOver(Path file, Path link) throws IOException {
        try {
            Files.createLink(link, file);
        } catch (FileSystemException e) {
            if (Files.exists(file, NOFOLLOW_LINKS)) {
                Files.copy(file, link, NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Returns the files that users have added, by name. */
    NavigableMap<String, Path> foreignFiles() throws IOException {
        Set<Path> ours = keys.stream().map(tree::resolve).collect(Collectors.toSet());
        NavigableMap<String, Path> foreign = new TreeMap<>();
        for (Path path : tree.walk()) {
            if (!ours.contains(path) && !Files.isDirectory(path, NOFOLLOW_LINKS)) {
                foreign.put(tree.nameOf(path), path);
            }
        }
        return foreign;
    }

    /**
     * Deletes a revision that is not current. Returns where a user's files remain, if one was added too late to be
     * taken over.
     */
    static Optional<Path> delete(Path directory) throws IOException {
        // After the rename, a late reader finds none of the files, rather than some of them.
        Path list = listOf(directory);
        FileTree old = new FileTree(Files.move(directory, withSuffix(directory, ".old")));
        // A revision without a file list was never visible to users, so all its files are kv's.
        Predicate<Path> isOurs = any -> true;
        if (Files.exists(list)) {
            isOurs = read(directory).keys.stream().map(old::resolve).collect(Collectors.toSet())::contains;
        }
        for (Path file : old.walk()) {
            // A user's file with a second hard link has been taken over by the next revision.
            if (!Files.isDirectory(file, NOFOLLOW_LINKS)
                    && (int) Files.getAttribute(file, "unix:nlink", NOFOLLOW_LINKS) > 1) {
                Files.delete(file);
            }
        }
        if (!old.delete(isOurs)) {
            return Optional.of(old.root());
        }
        Files.deleteIfExists(list);
        return Optional.empty();
    }

    private static Path listOf(Path directory) {
        return withSuffix(directory, ".list");
    }

    private static Path withSuffix(Path directory, String suffix) {
        return directory.resolveSibling(directory.getFileName().toString().replace(".old", "") + suffix);
    }
}
