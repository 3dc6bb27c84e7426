package io.tenure.cli.directory;

import io.tenure.cli.keys.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs the user's command after the exported files have changed, never twice at once. A marker file exists until the
 * command has succeeded, so that the next export makes up for a run that failed or that a crash prevented. The marker
 * names the command's process, which can outlive kv.
 */
final class Reloader {
    /** Null if the user has named no command. */
    private final Program program;

    private final Path marker;
    private final Consumer<String> warnings;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** The latest run of this export until its result has been handled, or null. */
    private Process process;

    private boolean isDue;

    Reloader(Program program, Path state, Consumer<String> warnings) throws IOException {
        this.program = program;
        this.warnings = warnings;
        marker = state.resolve("reload");
        isDue = program != null && Files.exists(marker);
        if (isDue) {
            String earlier = Files.readString(marker);
            ProcessHandle.allProcesses()
                    .filter(other -> identity(other).equals(earlier)
                            && other.info().commandLine().isPresent())
                    .findAny()
                    .ifPresent(other -> {
                        warnings.accept("the command of an earlier export is still running as process " + other.pid());
                        running = other.onExit();
                    });
        }
    }

    /** Must be called before the files change. */
    void request() throws IOException {
        isDue = program != null;
        if (isDue && !Files.exists(marker)) {
            Files.createFile(marker);
        }
    }

    /** Handles the end of a run, and starts the next one if it is due. It does not wait. */
    void poll() throws IOException {
        if (!running.isDone()) {
            return;
        }
        if (process != null && process.exitValue() != 0) {
            warnings.accept("the command failed with exit code " + process.exitValue()
                    + "; it runs again after the next change or start");
        } else if (process != null && !isDue) {
            Files.delete(marker);
        }
        process = null;
        if (isDue) {
            isDue = false;
            process = program.start(Map.of());
            running = process.onExit();
            Files.writeString(marker, identity(process.toHandle()));
        }
    }

    /** Waits until no run is due or in progress, and returns false if the last one has failed. */
    boolean finish() throws IOException {
        while (isDue || process != null) {
            running.join();
            poll();
        }
        return program == null || !Files.exists(marker);
    }

    /**
     * Identifies a process by its ID and start time. The start time tells a process from a later one with the same ID.
     */
    private static String identity(ProcessHandle process) {
        return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
    }
}
