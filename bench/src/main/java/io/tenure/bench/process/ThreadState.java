package io.tenure.bench.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What one thread of a process is doing, as Linux tells it. Any thread. */
public final class ThreadState {
    /** The thread of a node that serves all sockets. */
    public static final String NETWORK = "tenure-network";

    private final Path stat;

    private ThreadState(Path stat) {
        this.stat = stat;
    }

    /** Of the thread with that name, of up to 15 letters; empty if there is none, or the system is no Linux. */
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

    /** Whether it sleeps in the kernel and can't be interrupted, as it does for a disk; false once it has ended. */
    public boolean waitsForDisk() throws IOException {
        String line = read(stat);
        return line.startsWith(") D", line.lastIndexOf(')'));
    }

    /** The CPU time that it has used, in the kernel too. It is 0 once it has ended, or if the kernel does not count it. */
    public long cpuNanos() throws IOException {
        String line = read(stat.resolveSibling("schedstat"));
        return line.isEmpty() ? 0 : Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    /** Empty if the thread has ended. */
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
