package io.tenure.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of one exported revision. Users can add files to it through the links, so a list beside the directory records which files kv has put there.
 *
 * @param tree the directory
 * @param keys the names of the files that hold values
 * @param carried the names of users' files that were taken over from the revision before
 */
record FileRevision(FileTree tree, Set<String> keys, Set<String> carried) {
    static final String PREFIX = "revision-";

    static FileRevision read(Path directory) throws IOException {
        FileRevision revision = new FileRevision(new FileTree(directory), new HashSet<>(), new HashSet<>());
        for (String entry : new String(Files.readAllBytes(listOf(directory)), UTF_8).split("\0", -1)) {
            if (!entry.isEmpty()) {
                (entry.startsWith("k") ? revision.keys : revision.carried).add(entry.substring(1));
            }
        }
        return revision;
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
                Files.createLink(link, file.getValue());
            }
        }
        String list = Stream.concat(
                        keys.keySet().stream().map(name -> "k" + name),
                        carried.keySet().stream().map(name -> "c" + name))
                .collect(Collectors.joining("\0"));
        Path unfinished = Files.writeString(state.resolve("list"), list);
        FileTree.fsync(unfinished);
        Files.move(unfinished, listOf(tree.root()));
        for (Path directory : directories) {
            FileTree.fsync(directory);
        }
        return new FileRevision(tree, Set.copyOf(keys.keySet()), Set.copyOf(carried.keySet()));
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

    /** Deletes a revision that is not current. Returns where a user's files remain, if one was added too late to be taken over. */
    static Optional<Path> delete(Path directory) throws IOException {
        // After the rename, a late reader finds none of the files, rather than some of them.
        Path list = listOf(directory);
        FileTree old = new FileTree(Files.move(directory, withSuffix(directory, ".old")));
        // A revision without a list was never visible.
        Predicate<Path> isOurs = any -> true;
        if (Files.exists(list)) {
            FileRevision listed = read(directory);
            isOurs = Stream.concat(listed.keys.stream(), listed.carried.stream())
                    .map(old::resolve)
                    .collect(Collectors.toSet())::contains;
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
