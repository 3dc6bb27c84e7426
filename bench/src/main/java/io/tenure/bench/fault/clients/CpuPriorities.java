package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lowers the priority of two kinds of threads on Linux, which in a real fleet would have cores of their own: the
 * applications' threads, and the nodes' optimizing JIT compilers.
 */
final class CpuPriorities {
    private static final Path OWN_THREAD = Path.of("/proc/thread-self");

    private CpuPriorities() {}

    /** Lowers the calling thread, and all that it starts. */
    static void lowerOwnThread() {
        try {
            if (Files.exists(OWN_THREAD)) {
                lower(OWN_THREAD.toRealPath());
            }
        } catch (IOException e) {
            System.err.println("a thread keeps its priority: " + e.getMessage());
        }
    }

    /** Waits until the node's JVM has started, and lowers its C2 compiler. */
    static void lowerNode(long pid) throws IOException, InterruptedException {
        if (Files.exists(OWN_THREAD)) {
            Await.until(() -> !threadsNamed("Common-Cleaner", pid).isEmpty(), () -> "the JVM of process " + pid);

            for (Path thread : threadsNamed("C2 Compiler", pid)) {
                lower(thread);
            }
        }
    }

    private static List<Path> threadsNamed(String prefix, long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.filter(thread -> nameOf(thread).startsWith(prefix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String nameOf(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException e) {
            return ""; // The thread has ended.
        }
    }

    private static void lower(Path thread) throws IOException {
        new ProcessBuilder("renice", "-n", "10", "-p", thread.getFileName().toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .onExit()
                .join();
    }
}
