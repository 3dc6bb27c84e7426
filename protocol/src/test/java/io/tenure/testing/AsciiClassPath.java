package io.tenure.testing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The class path for a JVM in the C locale, which cannot load classes from a path with other characters than ASCII. */
public final class AsciiClassPath {
    private static String classPath;

    private AsciiClassPath() {}

    /** Returns the class path of this JVM, with temporary copies of such entries. The JVM would resolve a link. */
    public static synchronized String get() throws IOException {
        if (classPath == null) {
            StringJoiner entries = new StringJoiner(File.pathSeparator);
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, 0)) {
                if (Files.exists(Path.of(entry))) {
                    Path real = Path.of(entry).toRealPath();
                    boolean isAscii = StandardCharsets.US_ASCII.newEncoder().canEncode(real.toString());
                    entries.add((isAscii ? real : copyOf(real)).toString());
                }
            }
            classPath = entries.toString();
        }
        return classPath;
    }

    private static Path copyOf(Path entry) throws IOException {
        Path directory = Files.createTempDirectory("tenure-classes-");
        directory.toFile().deleteOnExit();
        Path copy = directory.resolve(entry.getFileName());
        try (Stream<Path> files = Files.walk(entry)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(entry.relativize(file))).toFile().deleteOnExit();
            }
        }
        return copy;
    }
}
