package io.tenure.bench.fault.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates threads that leave the CPU to the nodes, and to the threads that many clients share. Only Linux has a
 * priority for each thread, which new threads inherit.
 */
final class LowPriority {
    private static final Path THIS_THREAD = Path.of("/proc/thread-self");

    private LowPriority() {}

    static Thread newThread(Runnable task) {
        return new Thread(() -> {
            if (Files.isSymbolicLink(THIS_THREAD)) {
                lower();
            }
            task.run();
        });
    }

    private static void lower() {
        try {
            String id = Files.readSymbolicLink(THIS_THREAD).getFileName().toString();
            // If renice fails, it prints the reason, and the run continues at the normal priority.
            new ProcessBuilder("renice", "-n", "10", "-p", id)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            System.err.println("the clients compete with the nodes for the CPU: " + e.getMessage());
        }
    }
}
