package io.tenure.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The files and directories that others have added to a revision. They can change at any moment, so they are carried to
 * the next revision before its check, before the switch, and once more after it.
 *
 * <p>Each carried file gets a pin: a hard link that is named after its inode. The pin keeps that number from being
 * reused, and tells a later export that the old revision's file may be deleted.
 */
final class ForeignFiles {
    private final FileTree tree;
    private final Path pins;
    private final Consumer<String> warnings;
    private final Set<Path> keyFiles = new TreeSet<>();
    private final Set<Path> keyDirectories = new TreeSet<>();

    /** The pin of each carried file, children before parents. A directory has null. */
    private final Map<Path, Path> carried = new TreeMap<>(Comparator.reverseOrder());

    private Path next;
    private boolean hasSwitched;

    ForeignFiles(FileRevision revision, Consumer<String> warnings) {
        this.warnings = warnings;
        tree = revision.tree();
        pins = FileRevision.pinsOf(tree.root());
        keyDirectories.add(tree.root());
        for (String key : revision.keys()) {
            Path path = tree.resolve(key);
            keyFiles.add(path);
            for (Path parent = path.getParent(); !keyDirectories.contains(parent); parent = parent.getParent()) {
                keyDirectories.add(parent);
            }
        }
    }

    /** Adds all but the files of keys, parents first. */
    private List<Path> find(Path directory, List<Path> found) throws IOException {
        try {
            for (Path path : FileTree.list(directory)) {
                if (!keyFiles.contains(path)) {
                    found.add(path);
                    if (isDirectory(path)) {
                        find(path, found);
                    }
                }
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            found.remove(directory);
        }
        return found;
    }

    NavigableSet<String> names() throws IOException {
        return find(tree.root(), new ArrayList<>()).stream()
                .filter(path -> !keyDirectories.contains(path))
                .map(path -> tree.nameOf(path) + (isDirectory(path) ? "/" : ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    List<Path> notCarriedTo(Path current) throws IOException {
        next = current;
        List<Path> left = new ArrayList<>();
        for (Path path : find(tree.root(), new ArrayList<>())) {
            // Version 0.4.0 has left no pins, but the same inode.
            if (!isDirectory(path)
                    && !Files.exists(pinOf(path), NOFOLLOW_LINKS)
                    && inode(path) != inode(inNext(path))) {
                left.add(path);
            }
        }
        return left;
    }

    void beginCarrying(Path nextRevision) throws IOException {
        next = nextRevision;
        new FileTree(pins).delete(any -> true); // They belong to a revision that was never shown.
        carry();
    }

    void finishCarrying() throws IOException {
        hasSwitched = true;
        carry();
    }

    /** Repeats in the next revision what has happened in this one since the last call. */
    void carry() throws IOException {
        List<Path> deleted = new ArrayList<>(carried.keySet());
        deleted.removeIf(path -> Files.exists(path, NOFOLLOW_LINKS));
        Set<Path> changedDirectories = new TreeSet<>();
        for (Path path : find(tree.root(), deleted)) {
            try {
                if (!Files.exists(path, NOFOLLOW_LINKS)) {
                    withdraw(path);
                    continue;
                }
                boolean isNew =
                        isDirectory(path) ? carryDirectory(path, !keyDirectories.contains(path)) : carryFile(path);
                if (isNew) {
                    changedDirectories.add(inNext(path).getParent());
                }
            } catch (FileSystemException e) {
                // What is left behind is named when the revision is deleted.
                if (!hasSwitched && !(e instanceof NoSuchFileException || e instanceof FileAlreadyExistsException)) {
                    throw e;
                }
            }
        }
        for (Path directory : changedDirectories) {
            if (isDirectory(directory)) {
                FileTree.fsync(directory);
            }
        }
    }

    /** Returns whether it has created the directory. */
    private boolean carryDirectory(Path directory, boolean isNeeded) throws IOException {
        Path copy = inNext(directory);
        boolean creates = isNeeded && !carried.containsKey(directory) && !isDirectory(copy);
        if (creates) {
            carryDirectory(directory.getParent(), true);
            Files.copy(directory, copy, StandardCopyOption.COPY_ATTRIBUTES);
            carried.put(directory, null);
        }
        for (String attribute : isDirectory(copy) ? List.of("unix:mode", "unix:gid", "unix:uid") : List.<String>of()) {
            int value = (int) Files.getAttribute(directory, attribute);
            // The root shows what kv has given its own directories, which follow --mode.
            if (!keyDirectories.contains(directory) || value != (int) Files.getAttribute(tree.root(), attribute)) {
                try {
                    // A read-only directory must be filled first.
                    Files.setAttribute(
                            copy, attribute, attribute.equals("unix:mode") && !hasSwitched ? value | 0700 : value);
                } catch (FileSystemException e) {
                    if (hasSwitched) {
                        warnings.accept("a directory has lost its " + attribute + ": " + FileTree.describe(e));
                    }
                }
            }
        }
        return creates;
    }

    private boolean carryFile(Path file) throws IOException {
        if (pinOf(file).equals(carried.get(file))) {
            return false;
        }
        FileMode.PRIVATE.createDirectories(pins);
        Path staged = pins.resolve("next");
        Files.deleteIfExists(staged);
        Path pin;
        try {
            pin = pins.resolve(Long.toString(inode(Files.createLink(staged, file))));
        } catch (FileSystemException belongsToAnotherUser) {
            pin = pinOf(file);
            Files.copy(file, staged, NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
        }
        carryDirectory(file.getParent(), true);
        withdraw(file);
        Files.createLink(inNext(file), staged); // Unlike a rename, this never replaces a newer file.
        carried.put(file, Files.move(staged, pin, StandardCopyOption.ATOMIC_MOVE));
        return true;
    }

    /** Removes from the next revision what was carried there, unless someone has replaced it. */
    private void withdraw(Path path) throws IOException {
        Path pin = carried.remove(path);
        Path copy = inNext(path);
        if (pin == null && isDirectory(copy) && FileTree.list(copy).isEmpty()) {
            Files.delete(copy);
        } else if (pin != null && inode(copy) == inode(pin)) {
            // A deletion could hit a file that was saved since that comparison, but a rename can be undone.
            Path aside =
                    Files.move(copy, tree.resolve("..replaced-" + UUID.randomUUID()), StandardCopyOption.ATOMIC_MOVE);
            if (inode(aside) != inode(pin)) {
                Files.createLink(copy, aside);
            }
            Files.delete(aside);
        }
    }

    /** A file that had to be copied counts as carried only until it is modified. */
    private Path pinOf(Path file) throws IOException {
        Path ofLink = pins.resolve(Long.toString(inode(file)));
        return Files.exists(ofLink, NOFOLLOW_LINKS)
                ? ofLink
                : pins.resolve(inode(file) + "-" + Files.getLastModifiedTime(file, NOFOLLOW_LINKS));
    }

    private Path inNext(Path path) {
        return next.resolve(tree.root().relativize(path));
    }

    private static long inode(Path path) throws IOException {
        try {
            return (long) Files.getAttribute(path, "unix:ino", NOFOLLOW_LINKS);
        } catch (FileSystemException isMissing) {
            return -1;
        }
    }

    private static boolean isDirectory(Path path) {
        return Files.isDirectory(path, NOFOLLOW_LINKS);
    }
}
