package io.tenure.cli.directory;

import io.tenure.cli.keys.Program;
import io.tenure.cli.service.TimeLimit;
import io.tenure.cli.terminal.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs the user's command after the exported files have changed, never twice at once. A marker file exists until the
 * command has succeeded, so that the next export makes up for a run that failed or that a crash prevented. The marker
 * names the command's process, which can outlive kv.
 */
final class Reloader {
    private static final Executor OWN_THREAD = task -> new Thread(task, "kv-reload").start();
    private static final long POLL_NANOS = 20_000_000;

    /** The pause before a retry doubles from 1 second to 32. */
    private static final int DOUBLINGS_MAX = 5;

    /** Null if the user has named no command. */
    private final Program program;

    private final ExportOptions options;
    private final TimeLimit limit;
    private final Path marker;

    /** With {@code --report}, it has the {@link #proofOf} the files once the check and the command have succeeded. */
    private final Path loaded;

    private boolean hasPassedCheck;

    /** The state of the files now, and when the latest run started. Each is null until it is known. */
    private HostReport shown;

    private HostReport started;
    private HostReport result;

    /** The latest run until its result has been handled, or null. The result says why it failed, or is null. */
    private CompletableFuture<String> running;

    /** When the next run may start; null if none is due. */
    private Deadline due;

    private int retries;
    private int failuresInARow;
    private String failure;

    Reloader(Program program, ExportOptions options, Path state, Consumer<String> warnings) throws IOException {
        this.program = program;
        this.options = options;
        limit = new TimeLimit("the command", options.commandTimeout, warnings);
        marker = state.resolve("reload");
        loaded = state.resolve("loaded");
        if (program != null && Files.exists(marker)) {
            due = Deadline.after(Duration.ZERO);
            String earlier = Files.readString(marker);
            ProcessHandle.allProcesses()
                    .filter(other -> identity(other).equals(earlier)
                            && other.info().commandLine().isPresent())
                    .findAny()
                    .ifPresent(other -> {
                        warnings.accept("the command of an earlier export is still running as process " + other.pid());
                        running = CompletableFuture.supplyAsync(
                                () -> limit.endsInTime(other) ? null : "that command timed out", OWN_THREAD);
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
            due = Deadline.after(Duration.ZERO);
        }
        retries = 0;
    }

    void onShown(HostReport state) {
        shown = state;
    }

    /** Returns the latest state whose outcome is known, or null. */
    HostReport result() throws IOException {
        if (isSettled() && shown != null) {
            conclude(shown);
            if (failure == null && options.reportPrefix != null && !Files.exists(loaded)) {
                Files.write(loaded, proofOf(shown));
            }
        }
        return result;
    }

    private void conclude(HostReport state) {
        result = failure == null ? state : state.with(HostReport.FAILED, failure);
        failuresInARow = 0;
    }

    /** Handles the end of a run, and returns whether no run is due or in progress. It does not wait. */
    private boolean isSettled() throws IOException {
        if (running != null && running.isDone()) {
            failure = running.join();
            running = null;
            failuresInARow = failure == null ? 0 : failuresInARow + 1;
            // Under steady changes, the next run is always due, and takes the place of a retry.
            if (due != null && started != null && (failure == null || failuresInARow > options.retries)) {
                conclude(started);
            }
            if (failure != null) {
                if (due == null && retries < options.retries) {
                    due = Deadline.after(Duration.ofSeconds(1L << Math.min(retries++, DOUBLINGS_MAX)));
                }
                limit.warnings()
                        .accept(failure + "; it runs again" + (due == null ? " after the next change or start" : ""));
            } else if (due == null) {
                Files.delete(marker);
            }
        }
        return running == null && due == null;
    }

    void startIfDue() throws IOException {
        if (running == null && due != null && due.hasPassed()) {
            due = null;
            started = shown;
            Process process = program.start(Map.of());
            running = CompletableFuture.supplyAsync(() -> limit.await(process), OWN_THREAD);
            Files.writeString(marker, identity(process.toHandle()));
        }
    }

    /** Waits until no run is due or in progress, and returns false if the last one has failed. */
    boolean finish() throws IOException {
        while (!isSettled()) {
            startIfDue();
            LockSupport.parkNanos(POLL_NANOS);
        }
        return failure == null;
    }

    /**
     * Identifies a process by its ID and start time. The start time tells a process from a later one with the same ID.
     */
    private static String identity(ProcessHandle process) {
        return process.pid() + " " + process.info().startInstant().orElse(Instant.EPOCH);
    }
}
