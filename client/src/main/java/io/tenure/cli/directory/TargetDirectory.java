package io.tenure.cli.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.tenure.cli.keys.KeyAnswers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The directory of {@code kv export --dir}. One rename switches all its files to another revision, so a crash at any
 * step leaves a whole one.
 *
 * <pre>
 * app.conf  a link to ..data/app.conf; each name at the top has such a link
 * ..data    a link to ..kv/revision-N
 * ..kv      the revisions, the lock, and the other state of kv
 * </pre>
 */
final class TargetDirectory implements AutoCloseable {
    /** Decides whether a new revision is shown. */
    interface Approval {
        boolean approves(FileTree revision) throws IOException;
    }

    static final String VALUES = "values";
    static final String DATA = "..data";
    static final String STATE = "..kv";

    /** How long a reader that has resolved the link can still open the files of a replaced revision. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final FileTree top;
    private final Path state;
    private final FileMode mode;
    private final Consumer<String> warnings;
    private final FileChannel lock;

    /** The replaced revisions, and when each was replaced. */
    private final Map<Path, Instant> replaced = new HashMap<>();

    /** Null before the first export into this directory. */
    private FileRevision current;

    TargetDirectory(Path directory, FileMode mode, Consumer<String> warnings) throws IOException {
        this.warnings = warnings;
        this.mode = mode;
        mode.createDirectories(directory.toAbsolutePath());
        top = new FileTree(directory.toRealPath());
        state = top.resolve(STATE);
        Path data = top.resolve(DATA);
        if (Files.exists(data, NOFOLLOW_LINKS)
                && !(Files.isSymbolicLink(data) && Files.readSymbolicLink(data).startsWith(STATE))) {
            throw new IOException(data + " was not written by kv; choose another directory");
        }
        if (Files.isSymbolicLink(state)) {
            throw new FileAlreadyExistsException(state.toString());
        }
        mode.createDirectories(state);
        lock = FileChannel.open(
                state.resolve("lock"),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(FileMode.PRIVATE.ofFiles()));
    }

    void lock() throws IOException {
        if (lock.tryLock() == null) {
            throw new IOException("another kv export is writing to " + top.root() + "; stop it first");
        }
    }

    /** Reserves the locked directory for this prefix, and loads what earlier exports have left. */
    void claim(String prefix) throws IOException {
        Path shown = Files.exists(top.resolve(DATA)) ? top.resolve(DATA).toRealPath() : null;
        current = shown == null ? null : FileRevision.read(shown);
        freeSpace(shown);
        Path owner = state.resolve("prefix");
        if (names().isEmpty()) {
            FileTree.fsync(Files.writeString(owner, prefix));
        } else if (!Files.readString(owner).equals(prefix)) {
            throw new IOException(top.root() + " has the files of the prefix "
                    + KeyAnswers.quote(Files.readString(owner)) + "; give each prefix its own directory");
        }
        mode.applyToDirectory(state);
    }

    /** This comes before any write, because the last export may have filled the disk. */
    private void freeSpace(Path shown) throws IOException {
        new FileTree(state.resolve(VALUES)).delete(any -> true);
        for (Path path : FileTree.list(state)) {
            if (path.getFileName().toString().startsWith(FileRevision.PREFIX)
                    && Files.isDirectory(path, NOFOLLOW_LINKS)
                    && !path.equals(shown)) {
                Instant time = Files.getLastModifiedTime(path).toInstant();
                replaced.put(path, FileRevision.isSealed(path) ? time : Instant.EPOCH);
            }
        }
        deleteReplaced();
    }

    Path state() {
        return state;
    }

    /** Returns the names of the keys that are files now. */
    Set<String> names() {
        return current == null ? Set.of() : current.keys();
    }

    Path fileOf(String name) {
        return current.tree().resolve(name);
    }

    /** Returns what users have added to the current revision. The names of directories end in a slash. */
    NavigableSet<String> foreignNames() throws IOException {
        return current == null ? new TreeSet<>() : new ForeignFiles(current, warnings).names();
    }

    /** Returns the names in the top directory that are not links created by kv. */
    Set<String> takenNames() throws IOException {
        Set<String> taken = new HashSet<>();
        for (Path path : FileTree.list(top.root())) {
            if (!isOurLink(path)) {
                taken.add(top.nameOf(path));
            }
        }
        return taken;
    }

    /** Lets a check see the user's files of the top directory too, and returns what to delete after it. */
    List<FileTree> mirrorTakenNames(FileTree revision) throws IOException {
        List<FileTree> mirrors = new ArrayList<>();
        for (String name : takenNames()) {
            if (!name.startsWith("..") && !Files.exists(revision.resolve(name), NOFOLLOW_LINKS)) {
                mirror(top.resolve(name), revision.root());
                mirrors.add(new FileTree(revision.resolve(name)));
            }
        }
        return mirrors;
    }

    /** A user's link to an exported file must lead to the new revision, or the check would read the old file. */
    private void mirror(Path path, Path revision) throws IOException {
        Path copy = revision.resolve(top.root().relativize(path));
        try {
            if (Files.isSymbolicLink(path)) {
                Path target = path.resolveSibling(Files.readSymbolicLink(path)).normalize();
                Path base = target.startsWith(top.resolve(DATA)) ? top.resolve(DATA) : top.root();
                Files.createSymbolicLink(
                        copy, target.startsWith(base) ? revision.resolve(base.relativize(target)) : path);
            } else if (Files.isDirectory(path) && Files.isReadable(path)) {
                FileMode.PRIVATE.createDirectories(copy);
                for (Path child : FileTree.list(path)) {
                    mirror(child, revision);
                }
            } else {
                Files.createSymbolicLink(copy, path);
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            Files.deleteIfExists(copy);
        }
    }

    /** Switches to a new revision with these files, and returns false if it is not approved. */
    boolean show(Map<String, Path> keys, Approval approval) throws IOException {
        FileRevision next = FileRevision.create(state, mode, keys);
        ForeignFiles foreign = current == null ? null : new ForeignFiles(current, warnings);
        if (foreign != null) {
            foreign.beginCarrying(next.tree().root());
        }
        if (!approval.approves(next.tree())) {
            next.tree().delete(any -> true);
            return false;
        }
        next.seal();
        // Until the switch, a new link dangles, which readers see as a missing file.
        addLinks(next);
        if (foreign != null) {
            foreign.carry();
            Instant now = Instant.now();
            replaced.put(Files.setLastModifiedTime(current.tree().root(), FileTime.from(now)), now);
        }
        Path link = state.resolve("next");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, top.root().relativize(next.tree().root()));
        Files.move(link, top.resolve(DATA), StandardCopyOption.ATOMIC_MOVE);
        current = next;
        if (foreign != null) {
            foreign.finishCarrying();
        }
        removeDanglingLinks();
        FileTree.fsync(top.root());
        return true;
    }

    /** Makes the links at the top match the current revision, after a crash or after a user has deleted one. */
    void repairLinks() throws IOException {
        if (current != null) {
            addLinks(current);
        }
        removeDanglingLinks();
    }

    private void addLinks(FileRevision revision) throws IOException {
        Set<Path> existing = new TreeSet<>(FileTree.list(top.root()));
        for (Path file : FileTree.list(revision.tree().root())) {
            Path link = top.root().resolve(file.getFileName());
            if (!existing.contains(link)) {
                Files.createSymbolicLink(link, targetOf(link));
            }
        }
    }

    private void removeDanglingLinks() throws IOException {
        for (Path path : FileTree.list(top.root())) {
            if (!Files.exists(path) && isOurLink(path)) {
                Files.delete(path);
            }
        }
    }

    private static boolean isOurLink(Path path) throws IOException {
        return Files.isSymbolicLink(path) && Files.readSymbolicLink(path).equals(targetOf(path));
    }

    private static Path targetOf(Path link) {
        return Path.of(DATA).resolve(link.getFileName());
    }

    /** Deletes the revisions whose grace period is over. */
    void deleteReplaced() {
        for (Path revision : List.copyOf(replaced.keySet())) {
            if (Duration.between(replaced.get(revision), Instant.now()).abs().compareTo(GRACE) > 0) {
                replaced.remove(revision);
                try {
                    FileRevision.delete(revision, top.resolve(DATA), warnings);
                } catch (IOException e) {
                    warnings.accept("an old revision remains: " + FileTree.describe(e));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
