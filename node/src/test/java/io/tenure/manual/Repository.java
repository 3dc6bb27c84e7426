package io.tenure.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The files of the checkout, without build output. Names are relative to the root and use slashes. */
public final class Repository {

    public static final Path ROOT = findRoot();

    private static final Set<String> SKIPPED = Set.of(".git", "target", "node_modules", "assignment");

    private Repository() {}

    /** Tests run in the directory of their module, which may lie inside another. */
    private static Path findRoot() {
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            if (Files.isDirectory(folder.resolve("protocol/src"))) {
                return folder;
            }
        }
        throw new IllegalStateException("not started inside the repository");
    }

    /** Returns the sorted names that match the regular expression. */
    public static List<String> files(String regex) {
        List<String> names = new ArrayList<>();
        try {
            Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    boolean isSkipped = SKIPPED.contains(
                            ROOT.relativize(directory).getFileName().toString());
                    return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    names.add(ROOT.relativize(file).toString().replace('\\', '/'));
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names.stream().filter(name -> name.matches(regex)).sorted().toList();
    }

    public static String read(String name) {
        try {
            return Files.readString(ROOT.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }
}
