package io.tenure.mutants;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The source files of a checkout. Classes are found by simple name, so that a move to another package breaks no mutant.
 */
final class Checkout {
    private static final List<String> MODULES = List.of("protocol", "client", "node");
    private static final String MUTANTS = "node/src/test/mutants";
    private static final String MUTANT_SUFFIX = ".mutant";

    private final Path root;
    private final List<Path> mainFiles = new ArrayList<>();
    private final List<Path> testFiles = new ArrayList<>();

    private Checkout(Path root) {
        this.root = root;
        for (String module : MODULES) {
            mainFiles.addAll(filesIn(root.resolve(module).resolve("src/main/java")));
            testFiles.addAll(filesIn(root.resolve(module).resolve("src/test/java")));
        }
        testFiles.addAll(filesIn(root.resolve("client/end-to-end/src/test/java")));
    }

    /** Returns the checkout that contains the working directory. */
    static Checkout current() {
        for (Path root = Path.of("").toAbsolutePath(); root != null; root = root.getParent()) {
            if (Files.isDirectory(root.resolve(MUTANTS))) {
                return new Checkout(root);
            }
        }
        throw new IllegalStateException("the working directory is not inside a checkout of Tenure");
    }

    /** Returns the names of all mutants. Any other file in their directory is an error, because it would never run. */
    List<String> mutantNames() {
        List<String> names = new ArrayList<>();
        for (Path file : filesIn(root.resolve(MUTANTS))) {
            String name = file.getFileName().toString();
            if (name.endsWith(MUTANT_SUFFIX)) {
                names.add(name.substring(0, name.length() - MUTANT_SUFFIX.length()));
            } else if (!name.startsWith(".")) {
                throw new IllegalStateException(file + " is not a mutant: its name must end in " + MUTANT_SUFFIX);
            }
        }
        return names;
    }

    Mutant mutant(String name) {
        return Mutant.parse(read(root.resolve(MUTANTS).resolve(name + MUTANT_SUFFIX)));
    }

    /** Returns the product's source files. */
    List<Path> mainFiles() {
        return mainFiles;
    }

    /** Returns the qualified name of a test class. */
    String testClass(String simpleName) {
        String file = root.relativize(testFile(simpleName)).toString().replace(File.separatorChar, '.');
        return file.replaceAll(".*[.]src[.]test[.]java[.]|[.]java$", "");
    }

    String testSource(String simpleName) {
        return read(testFile(simpleName));
    }

    private Path testFile(String simpleName) {
        List<Path> files = testFiles.stream()
                .filter(file -> className(file).equals(simpleName))
                .toList();
        if (files.size() != 1) {
            throw new IllegalArgumentException(
                    "exactly one test class must be named " + simpleName + ", but there are " + files.size());
        }
        return files.get(0);
    }

    static String className(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> filesIn(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
