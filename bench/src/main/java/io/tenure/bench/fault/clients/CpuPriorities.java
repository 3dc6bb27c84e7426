package io.tenure.bench.fault.clients;

import io.tenure.bench.process.Await;
import io.tenure.bench.process.NodeEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Divides the CPU on Linux as if each process had a host of its own. Each node starts with {@code setsid}, so that
 * autogroup scheduling gives it a share that thousands of client threads cannot take. The process of all clients gets a
 * larger share. Within the shares, the optimizing JIT compiler and the applications' threads come last.
 */
final class CpuPriorities implements NodeEnvironment {
    private static final Path OWN_THREAD = Path.of("/proc/thread-self");

    private static final boolean HAS_GROUPS = Files.exists(Path.of("/proc/self/autogroup"));

    @Override
    public List<String> command(int id, List<String> usual) {
        return HAS_GROUPS ? Stream.concat(Stream.of("setsid"), usual.stream()).toList() : usual;
    }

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

    /** Waits until the node's JVM has started, and lowers its share and its C2 compiler. */
    static void lowerNode(long pid) throws IOException, InterruptedException {
        if (HAS_GROUPS) {
            Await.until(() -> !threadsNamed("Common-Cleaner", pid).isEmpty(), () -> "the JVM of process " + pid);
            Await.until(() -> tryToLowerGroup(pid), () -> "a lower priority of process " + pid);
            for (Path thread : threadsNamed("C2 Compiler", pid)) {
                lower(thread);
            }
        }
    }

    private static boolean tryToLowerGroup(long pid) {
        try {
            Files.writeString(Path.of("/proc", Long.toString(pid), "autogroup"), "2");
            return true;
        } catch (IOException e) {
            return false; // Linux allows users only one such change in 100 ms.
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
