package io.tenure.cli.directory;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.cli.keys.Program;
import io.tenure.cli.service.TimeLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs the user's command after the exported files have changed, never twice at once. A marker file exists until the
 * command has succeeded, so that the next export makes up for a run that failed or that a crash prevented. The marker
 * names the command's process, which can outlive kv.
 */
final class Reloader {
    private static final long POLL_NANOS = 20_000_000;

    /** Null if the user has named no command. */
    private final Program program;

    private final ExportOptions options;
    private final TimeLimit limit;
    private final Path marker;

    /** With {@code --report}, it has the {@link #proofOf} the files once the check and the command have succeeded. */
    private final Path loaded;

    /** Waits for the runs. It starts with the export, because later the system may have no thread left. */
    private final ThreadPoolExecutor waiter = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("kv-reload", true));

    private final ReloadState runs;
    private boolean hasPassedCheck;

    /** The latest run until its result has been handled, or null. The result says why it failed, or is null. */
    private CompletableFuture<String> running;

    Reloader(Program program, ExportOptions options, Path state, Consumer<String> warnings) throws IOException {
        this.program = program;
        this.options = options;
        limit = new TimeLimit("the command", options.commandTimeout, warnings);
        marker = state.resolve("reload");
        loaded = state.resolve("loaded");
        runs = new ReloadState(options.retries);
        if (program != null) {
            waiter.prestartCoreThread();
        }
        if (program != null && Files.exists(marker)) {
            runs.request(System.nanoTime());
            String earlier = Files.readString(marker);
            ProcessHandle.allProcesses()
                    .filter(other -> identity(other).equals(earlier)
                            && other.info().commandLine().isPresent())
                    .findAny()
                    .ifPresent(other -> {
                        warnings.accept("the command of an earlier export is still running as process " + other.pid());
                        runs.inheritRun();
                        running = CompletableFuture.supplyAsync(
                                () -> limit.endsInTime(other) ? null : "that command timed out", waiter);
                    });
        }
    }

    /** Returns whether files that are in place may never have been checked or loaded. */
    boolean isUntried(HostReport state) throws IOException {
        return !hasPassedCheck && !(Files.exists(loaded) && Arrays.equals(Files.readAllBytes(loaded), proofOf(state)));
    }

    private byte[] proofOf(HostReport state) {
        String check = Integer.toHexString(Objects.hashCode(options.check));
        return (state.digest() + " " + check + " " + (program != null)).getBytes(StandardCharsets.UTF_8);
    }

    /** Must be called after the check, and before the files change. */
    void request() throws IOException {
        hasPassedCheck = true;
        Files.deleteIfExists(loaded);
        if (program != null) {
            Files.write(marker, new byte[0], StandardOpenOption.CREATE);
            runs.request(System.nanoTime());
        }
    }

    void onShown(HostReport state) {
        runs.onShown(state);
    }

    /** Returns the latest state whose outcome is known, or null. */
    HostReport result() throws IOException {
        boolean isLoaded = isSettled() && runs.hasSucceeded() && runs.result() != null;
        if (isLoaded && options.reportPrefix != null && !Files.exists(loaded)) {
            Files.write(loaded, proofOf(runs.result()));
        }
        return runs.result();
    }

    /** Handles the end of a run, and returns whether no run is due or in progress. It does not wait. */
    private boolean isSettled() throws IOException {
        if (running != null && running.isDone()) {
            String failure = running.join();
            running = null;
            runs.onEnd(failure, System.nanoTime());
            if (failure != null) {
                String when = runs.isIdle() ? " after the next change or start" : "";
                limit.warnings().accept(failure + "; it runs again" + when);
            } else if (runs.isIdle()) {
                Files.delete(marker);
            }
        }
        return runs.isIdle();
    }

    void startIfDue() throws IOException {
        if (runs.startIfDue(System.nanoTime())) {
            Process process;
            try {
                process = program.start(Map.of());
            } catch (IOException e) {
                running = CompletableFuture.completedFuture(e.getMessage());
                return;
            }
            running = CompletableFuture.supplyAsync(() -> limit.await(process), waiter);
            Files.writeString(marker, identity(process.toHandle()));
        }
    }

    /** Waits until no run is due or in progress, and returns false if the last one has failed. */
    boolean finish() throws IOException {
        while (!isSettled()) {
            startIfDue();
            LockSupport.parkNanos(POLL_NANOS);
        }
        return runs.hasSucceeded();
    }

    /**
     * Identifies a process by its ID and start time. The start time tells a process from a later one with the same ID.
     */
    private static String identity(ProcessHandle process) {
        return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
    }
}
