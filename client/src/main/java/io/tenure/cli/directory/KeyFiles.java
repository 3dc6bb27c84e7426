package io.tenure.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Spelling;
import io.tenure.client.KeyEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps the latest value of each key in a file, so that only names need memory, and decides which keys the
 * {@link TargetDirectory} can show.
 */
final class KeyFiles {
    private static final int NAME_BYTES_MAX = 255;

    /**
     * The longest relative path. It leaves room for the directory's own path within the 1,024 bytes that macOS allows.
     */
    private static final int PATH_BYTES_MAX = 768;

    private final TargetDirectory directory;
    private final Function<String, FileMode> modes;
    private final String prefix;
    private final Consumer<String> warnings;
    private final Path store;
    private final NavigableMap<String, Path> values = new TreeMap<>();

    /** The file names whose latest value is not in the directory yet. */
    private final Set<String> changed = new HashSet<>();

    /** The warnings about keys that are not valid file names, and about keys whose path conflicts with another name. */
    private final Set<String> invalid = new HashSet<>();

    private Set<String> blocked = Set.of();
    private long storedCount;

    KeyFiles(TargetDirectory directory, Function<String, FileMode> modes, String prefix, Consumer<String> warnings)
            throws IOException {
        this.directory = directory;
        this.modes = modes;
        this.prefix = prefix;
        this.warnings = warnings;
        store = directory.state().resolve(TargetDirectory.VALUES);
        FileMode.PRIVATE.createDirectories(store);
    }

    void apply(KeyEntry entry) throws IOException {
        String name = entry.isKeyText() ? entry.key().substring(prefix.length()) : null;
        String problem = name == null ? "it is not UTF-8" : problemOf(name);
        if (problem != null) {
            String warning = warning(entry.keyBytes(), problem);
            // Consul stores a directory as such a key.
            boolean isDirectory = name != null && entry.key().endsWith("/") && entry.valueBytes().length == 0;
            if (entry.isDeleted() || isDirectory) {
                invalid.remove(warning);
            } else if (invalid.add(warning)) {
                warnings.accept(warning);
            }
            return;
        }
        changed.remove(name);
        Path old = entry.isDeleted() ? values.remove(name) : values.put(name, store(name, entry.valueBytes()));
        if (old != null) {
            Files.delete(old);
        }
    }

    /** Returns why no file below the directory can have this relative path, or null. */
    static String problemOf(String name) {
        String[] parts = name.split("/", -1);
        for (String part : parts) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                return "a part of its path is empty, '.' or '..'";
            }
            if (part.getBytes(UTF_8).length > NAME_BYTES_MAX) {
                return "a part of its path has more than " + NAME_BYTES_MAX + " bytes";
            }
        }
        if (parts[0].startsWith("..")) {
            return "names that begin with two dots are reserved";
        }
        if (name.getBytes(UTF_8).length > PATH_BYTES_MAX) {
            return "its path has more than " + PATH_BYTES_MAX + " bytes";
        }
        return name.contains("\0") ? "it contains a NUL byte" : null;
    }

    /** Writes a value to a file. An unchanged value keeps its file, and so its modification time. */
    private Path store(String name, byte[] value) throws IOException {
        Path file = store.resolve(Long.toString(storedCount++));
        FileMode mode = modes.apply(name);
        if (directory.names().contains(name) && has(directory.fileOf(name), value, mode)) {
            return Files.createLink(file, directory.fileOf(name));
        }
        changed.add(name);
        return Files.setPosixFilePermissions(Files.write(file, value), mode.ofFiles());
    }

    private static boolean has(Path file, byte[] value, FileMode mode) throws IOException {
        return Files.isRegularFile(file, NOFOLLOW_LINKS)
                && Files.size(file) == value.length
                && Files.getPosixFilePermissions(file).equals(mode.ofFiles())
                && Arrays.equals(Files.readAllBytes(file), value);
    }

    /** Returns whether the directory lacks the latest value of this key. */
    private boolean isPending(String name) {
        return changed.contains(name);
    }

    /** Returns the names whose key is new, changed or gone. */
    Set<String> differing() {
        Set<String> names = new HashSet<>(changed);
        directory.names().stream().filter(name -> !values.containsKey(name)).forEach(names::add);
        return names;
    }

    /** Returns whether this file has lost its key, and no other key needs its place. */
    boolean isOrphan(String name) {
        return !isAtOrBelow(values.keySet(), name)
                && firstBelow(values.navigableKeySet(), name) == null
                && isShown(name);
    }

    boolean isShown(String name) {
        return directory.names().contains(name) && Files.isRegularFile(directory.fileOf(name), NOFOLLOW_LINKS);
    }

    /** Saves the files that a restore replaces or deletes, because they may be the last copies. */
    void keepReplaced(long revision) throws IOException {
        Map<String, Path> replaced = new TreeMap<>();
        directory.names().stream()
                .filter(name -> (isPending(name) || !values.containsKey(name)) && isShown(name))
                .forEach(name -> replaced.put(name, directory.fileOf(name)));
        Registrations.read(directory.state()).forEach(replaced::remove);
        Path copy = directory.state().resolve("before-restore-" + revision);
        if (!replaced.isEmpty()) {
            if (!Files.exists(copy)) {
                FileTree links = FileRevision.create(directory.state(), FileMode.PRIVATE, replaced)
                        .tree();
                FileTree.fsync(Files.move(links.root(), copy).getParent());
            }
            warnings.accept("the restore replaces or deletes these files, which are kept in " + copy + ": "
                    + FileTree.quote(replaced.keySet()));
        }
    }

    /** Shows the values if they are approved, and returns how many files differ. */
    long publish(TargetDirectory.Approval approval, boolean evenIfUnchanged, Choice choice) throws IOException {
        NavigableMap<String, Path> wanted = new TreeMap<>(values);
        choice.omitted().forEach(wanted::remove);
        choice.kept()
                .forEach(name -> wanted.compute(name, (any, value) -> isShown(name) ? directory.fileOf(name) : null));
        Map<String, Path> files = unblocked(wanted, directory.foreignNames());
        List<String> written = files.keySet().stream()
                .filter(name -> changed.contains(name) || !directory.names().contains(name))
                .filter(choice::follows)
                .toList();
        long count = written.size()
                + directory.names().stream()
                        .filter(name -> !files.containsKey(name))
                        .count();
        if (count == 0 && (!evenIfUnchanged || files.isEmpty())) {
            directory.repairLinks();
            return 0;
        }
        for (String name : written) {
            FileTree.fsync(files.get(name));
        }
        if (directory.show(files, approval)) {
            changed.retainAll(choice.kept());
            choice.omitted().stream().filter(values::containsKey).forEach(changed::add);
        }
        return count;
    }

    private Map<String, Path> unblocked(NavigableMap<String, Path> wanted, NavigableSet<String> foreign)
            throws IOException {
        Set<String> taken = directory.takenNames();
        taken.addAll(foreign);
        Map<String, Path> files = new HashMap<>();
        Set<String> problems = new TreeSet<>();
        wanted.forEach((name, file) -> {
            String below = firstBelow(wanted.navigableKeySet(), name);
            if (below != null) {
                problems.add(warning(
                        (prefix + name).getBytes(UTF_8),
                        "the key " + KeyAnswers.quote(prefix + below) + " needs a directory of that name"));
            } else if (isAtOrBelow(taken, name) || firstBelow(foreign, name) != null) {
                problems.add(warning(
                        (prefix + name).getBytes(UTF_8),
                        "a file or directory that kv did not write is in its place; move that away"));
            } else {
                files.put(name, file);
            }
        });
        problems.stream().filter(problem -> !blocked.contains(problem)).forEach(warnings);
        blocked = problems;
        return files;
    }

    static String firstBelow(NavigableSet<String> names, String parent) {
        String next = names.ceiling(parent + "/");
        return next != null && next.startsWith(parent + "/") ? next : null;
    }

    static boolean isAtOrBelow(Set<String> parents, String name) {
        return parents.contains(name)
                || (name.contains("/") && isAtOrBelow(parents, name.substring(0, name.lastIndexOf('/'))));
    }

    private static String warning(byte[] key, String reason) {
        return "the key '" + new Spelling().field(key) + "' is not exported, because " + reason;
    }

    int skipped() {
        return invalid.size() + blocked.size();
    }
}
