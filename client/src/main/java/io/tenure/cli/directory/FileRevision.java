package io.tenure.cli.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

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
        return new FileRevision(
                new FileTree(directory), list.isEmpty() ? Set.of() : new HashSet<>(List.of(list.split("\0", -1))));
    }

    /** Builds a durable directory of hard links to these files, below {@code state}. */
    static FileRevision create(Path state, FileMode mode, Map<String, Path> keys) throws IOException {
        FileTree tree = new FileTree(Files.createTempDirectory(state, PREFIX));
        mode.applyToDirectory(tree.root());
        Set<Path> directories = new TreeSet<>(List.of(tree.root()));
        for (Map.Entry<String, Path> file : keys.entrySet()) {
            Path link = tree.resolve(file.getKey());
            for (Path parent = link.getParent(); directories.add(parent); parent = parent.getParent()) {
                mode.createDirectories(parent);
            }
            Files.createLink(link, file.getValue());
        }
        for (Path directory : directories) {
            FileTree.fsync(directory);
        }
        return new FileRevision(tree, new HashSet<>(keys.keySet()));
    }

    /** Writes the list. A revision without one was never visible to users, so all its files are kv's. */
    void seal() throws IOException {
        Path unfinished = Files.writeString(tree.root().resolveSibling("list"), String.join("\0", keys));
        FileTree.fsync(unfinished);
        Files.move(unfinished, listOf(tree.root()));
        FileTree.fsync(tree.root().getParent());
    }

    static boolean isSealed(Path directory) {
        return Files.exists(listOf(directory));
    }

    /** Deletes a revision that is not current, except for a user's files that were not carried over. */
    static void delete(Path directory, Path current, Consumer<String> warnings) throws IOException {
        // After the rename, a late reader finds none of the files, rather than some of them.
        FileTree old = new FileTree(Files.move(directory, withSuffix(directory, ".old")));
        List<Path> kept = isSealed(directory)
                ? new ForeignFiles(new FileRevision(old, read(directory).keys), warnings).notCarriedTo(current)
                : List.of();
        old.delete(Predicate.not(new TreeSet<>(kept)::contains));
        new FileTree(pinsOf(directory)).delete(any -> true);
        if (kept.isEmpty()) {
            Files.deleteIfExists(listOf(directory));
        } else {
            warnings.accept(
                    old.root() + " remains, because it has files that kv did not write and could not carry over: "
                            + FileTree.quote(kept.stream().map(old::nameOf).toList()));
        }
    }

    /** Where {@link ForeignFiles} records what it has carried out of this revision. */
    static Path pinsOf(Path directory) {
        return directory.resolveSibling("carried-" + withSuffix(directory, "").getFileName());
    }

    private static Path listOf(Path directory) {
        return withSuffix(directory, ".list");
    }

    private static Path withSuffix(Path directory, String suffix) {
        return directory.resolveSibling(directory.getFileName().toString().replace(".old", "") + suffix);
    }
}
