package io.tenure.cli.directory;

import io.tenure.command.FileNames;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds and checks the files of {@code kv import --dir}. */
final class SourceFiles extends SimpleFileVisitor<Path> {
    private final FileTree tree;
    private final SortedMap<String, Path> files = new TreeMap<>();

    private SourceFiles(Path root) {
        tree = new FileTree(root);
    }

    /** Returns the files by their relative paths, without hidden ones. */
    static SortedMap<String, Path> in(String directory) throws IOException {
        Path root = FileNames.path(directory).toRealPath();
        if (!Files.isDirectory(root)) {
            throw new IOException(directory + " is not a directory; to store one file, use 'kv set KEY --file'");
        }
        SourceFiles visitor = new SourceFiles(root);
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, visitor);
        return visitor.files;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
        if (isHidden(directory)) {
            return FileVisitResult.SKIP_SUBTREE;
        }
        checkLink(directory);
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        if (isHidden(file)) {
            return FileVisitResult.CONTINUE;
        }
        if (!attributes.isRegularFile()) {
            throw refuse(file, attributes.isSymbolicLink() ? "is a broken link" : "is not a regular file");
        }
        checkLink(file);
        String name = tree.nameOf(file);
        if (!tree.resolve(name).equals(file)) {
            throw refuse(file, "has a name that is not UTF-8");
        }
        if (!Files.isReadable(file)) {
            throw new AccessDeniedException(name);
        }
        files.put(name, file);
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
        return isHidden(file) ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
    }

    private boolean isHidden(Path path) {
        return !path.equals(tree.root()) && path.getFileName().toString().startsWith(".");
    }

    private void checkLink(Path path) throws IOException {
        Path target = path.toRealPath();
        if (!target.startsWith(tree.root())) {
            throw refuse(path, "is a link that leaves the directory");
        }
        // A link must not publish .git/config. Exports and ConfigMaps link to names with two dots, which are allowed.
        if (tree.nameOf(target).matches("(?s)(.*/)?\\.[^.].*")) {
            throw refuse(path, "is a link to a hidden file");
        }
    }

    private IOException refuse(Path path, String problem) {
        return new IOException("'" + tree.nameOf(path) + "' " + problem + "; remove or replace it");
    }
}
