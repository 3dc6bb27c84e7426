package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Measures the memory and disk space that a node uses. */
public final class Footprint {
    private static final long KIB = 1024;

    private Footprint() {}

    public static long residentBytes(long pid) throws IOException, InterruptedException {
        Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", Long.toString(pid)).start();
        String answer = new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (ps.waitFor() != 0) {
            throw new IOException("ps knows no process " + pid);
        }
        return Long.parseLong(answer) * KIB;
    }

    /** Returns the size of {@code logs.txt} and the rolled segments, without their index files. */
    public static long logTextBytes(Path folder) throws IOException {
        return bytes(folder, name -> name.startsWith("logs") && name.endsWith(".txt"));
    }

    /** Returns the size of a node's snapshots, including incomplete ones. */
    public static long snapshotBytes(Path folder) throws IOException {
        return bytes(folder, name -> name.startsWith("snapshot"));
    }

    private static long bytes(Path folder, Predicate<String> names) throws IOException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(folder)) {
            files = entries.filter(path -> names.test(path.getFileName().toString()))
                    .toList();
        }
        long total = 0;
        for (Path file : files) {
            try {
                total += Files.size(file);
            } catch (NoSuchFileException e) {
                total += 0; // The node has just deleted or renamed the file.
            }
        }
        return total;
    }
}
