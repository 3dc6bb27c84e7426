package io.tenure.cli.directory;

import io.tenure.cli.keys.KeyAnswers;
import io.tenure.command.FileNames;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Finds and checks the files of {@code kv import --dir}. */
final class SourceFiles extends SimpleFileVisitor<Path> {
    /** The files by their relative paths. */
    final SortedMap<String, Path> files = new TreeMap<>();

    final SortedSet<String> problems = new TreeSet<>();
    private final FileTree tree;
    private final ImportOptions options;
    private final SortedSet<String> leftOut = new TreeSet<>();

    /** In a copy of an exported directory, the files whose keys had a TTL. */
    private final Set<String> registrations;

    SourceFiles(ImportOptions options) throws IOException {
        this.options = options;
        tree = new FileTree(FileNames.path(options.directory).toRealPath());
        if (!Files.isDirectory(tree.root())) {
            throw new IOException(
                    options.directory + " is not a directory; to store one file, use 'kv set KEY --file'");
        }
        registrations = Registrations.read(tree.resolve(TargetDirectory.STATE));
        Files.walkFileTree(tree.root(), Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, this);
    }

    /** Names what does not reach the hosts. */
    void describeLosses(Consumer<String> warnings) {
        if (!leftOut.isEmpty()) {
            warnings.accept("these files are left out: " + FileTree.quote(leftOut) + "; --include adds hidden ones"
                    + (registrations.isEmpty() ? "" : ", and exported registrations"));
        }
        List<String> scripts = files.keySet().stream()
                .filter(name -> Files.isExecutable(files.get(name)))
                .toList();
        if (!scripts.isEmpty()) {
            warnings.accept("the executable bit is not stored for " + FileTree.quote(scripts)
                    + "; export with --mode PATTERN=755");
        }
    }

    /** Returns whether {@code --prune} must keep the key of this name, although it is not imported. */
    boolean spares(String name) {
        return covers(options.excludes, name)
                || (KeyFiles.isAtOrBelow(leftOut, name)
                        && KeyFiles.problemOf(name) == null
                        && Files.exists(tree.resolve(name), LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
        return visit(directory, attributes);
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        return visit(file, attributes);
    }

    private FileVisitResult visit(Path path, BasicFileAttributes attributes) throws IOException {
        String name = tree.nameOf(path);
        if (isLeftOut(name)) {
            leftOut.add(name);
            return FileVisitResult.SKIP_SUBTREE;
        }
        String problem = attributes.isDirectory() ? problemOfLink(path) : problemOfFile(path, attributes);
        if (problem != null) {
            problems.add(KeyAnswers.quote(name) + " " + problem + "; replace it, or --exclude it");
            return FileVisitResult.SKIP_SUBTREE;
        }
        if (attributes.isRegularFile()) {
            files.put(name, path);
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
        if (isLeftOut(tree.nameOf(file))) {
            leftOut.add(tree.nameOf(file));
        } else {
            problems.add(FileTree.describe(e));
        }
        return FileVisitResult.CONTINUE;
    }

    private boolean isLeftOut(String name) {
        boolean isHidden = ("/" + name).contains("/.") && !isIncluded(name);
        boolean isFromExport = name.startsWith("..") || (registrations.contains(name) && !isIncluded(name));
        return !name.isEmpty() && (isHidden || isFromExport || covers(options.excludes, name));
    }

    private boolean isIncluded(String name) {
        return options.includes.stream()
                .anyMatch(each -> each.covers(name) || each.text().startsWith(name + "/"));
    }

    private static boolean covers(List<FilePattern> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> pattern.covers(name));
    }

    private String problemOfFile(Path file, BasicFileAttributes attributes) throws IOException {
        if (!attributes.isRegularFile()) {
            return attributes.isSymbolicLink() ? "is a broken link" : "is not a regular file";
        }
        if (!tree.resolve(tree.nameOf(file)).equals(file)) {
            return "has a name that is not UTF-8";
        }
        return Files.isReadable(file) ? problemOfLink(file) : "cannot be read: permission denied";
    }

    private String problemOfLink(Path path) throws IOException {
        Path target = path.toRealPath();
        if (!target.startsWith(tree.root())) {
            return "is a link that leaves the directory";
        }
        // A link must not publish .git/config. Exports and ConfigMaps link to names with two dots, which are allowed.
        String name = tree.nameOf(target);
        return name.matches("(?s)(.*/)?\\.[^.].*") && !isIncluded(name) ? "is a link to a hidden file" : null;
    }
}
