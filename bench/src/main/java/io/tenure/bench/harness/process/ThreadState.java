package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the state of another process's thread from {@code /proc}. Thread-safe. */
public final class ThreadState {
    private final Path stat;

    private ThreadState(Path stat) {
        this.stat = stat;
    }

    /**
     * Finds a thread by its name of up to 15 characters. Returns nothing if there is none, or the system is not Linux.
     */
    public static Optional<ThreadState> of(long pid, String name) throws IOException {
        Path threads = Path.of("/proc", Long.toString(pid), "task");
        if (!Files.isDirectory(threads)) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
            for (Path thread : all) {
                if (read(thread.resolve("comm")).strip().equals(name)) {
                    return Optional.of(new ThreadState(thread.resolve("stat")));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the total CPU time of the first two JIT compiler threads of these JVMs. */
    public static long compilerNanos(List<Long> pids) throws IOException {
        long nanos = 0;
        for (long pid : pids) {
            for (String name : List.of("C1 CompilerThre", "C2 CompilerThre")) {
                Optional<ThreadState> compiler = of(pid, name);
                nanos += compiler.isPresent() ? compiler.get().cpuNanos() : 0;
            }
        }
        return nanos;
    }

    /** Returns the thread with this directory, such as {@code /proc/7/task/9}. */
    public static ThreadState in(Path directory) {
        return new ThreadState(directory.resolve("stat"));
    }

    /** Returns whether the thread is one of a JVM's JIT compilers. */
    public boolean isCompiler() throws IOException {
        return read(stat.resolveSibling("comm")).contains(" CompilerThre");
    }

    /** Returns the thread's user and kernel CPU time, or 0 if the thread has ended or the kernel does not count it. */
    public long cpuNanos() throws IOException {
        String line = read(stat.resolveSibling("schedstat"));
        return line.isEmpty() ? 0 : Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    /** Returns an empty string if the thread has ended. */
    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw e;
            }
            return "";
        }
    }
}
