package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Starts, pauses and stops the process of one node. Not thread-safe. */
public final class NodeProcess {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final int LAST_LINES = 15;

    private final Supplier<ProcessBuilder> builder;
    private final boolean keepsInputOpen;
    private final Path output;
    private Process process;
    private boolean paused;

    /**
     * Does not start the process yet.
     *
     * @param output the file to which standard output and standard error are appended
     */
    public NodeProcess(List<String> command, Path output) {
        this(() -> command, output);
    }

    /** Calls {@code command} at each start, so the command line may change between starts. */
    NodeProcess(Supplier<List<String>> command, Path output) {
        this(() -> new ProcessBuilder(command.get()), false, output);
    }

    private NodeProcess(Supplier<ProcessBuilder> builder, boolean keepsInputOpen, Path output) {
        this.builder = builder;
        this.keepsInputOpen = keepsInputOpen;
        this.output = output;
    }

    /** Returns a process whose standard input stays open until this JVM ends, which lets the process detect that. */
    public static NodeProcess withOpenInput(ProcessBuilder builder, Path output) {
        return new NodeProcess(() -> builder, true, output);
    }

    /** Starts the process. Nothing is written to its standard input. */
    public void start() throws IOException {
        if (isRunning()) {
            throw new IllegalStateException("already running: " + process.pid());
        }
        process = builder.get()
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
        if (!keepsInputOpen) {
            process.getOutputStream().close();
        }
        paused = false;
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    public boolean isPaused() {
        return paused;
    }

    /** Returns the process ID. The process must have been started. */
    public long pid() {
        return process.pid();
    }

    /** Returns the CPU time that the process has used since its last start. */
    public Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Sends SIGKILL, and waits for the process to exit. */
    public void kill() throws InterruptedException {
        if (!isRunning()) {
            return;
        }
        process.destroyForcibly();
        if (!process.waitFor(KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("process " + process.pid() + " survives KILL");
        }
    }

    /** Sends SIGTERM, waits for the process to exit, and returns its exit code. */
    public int terminate(Duration timeout) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("process " + process.pid() + " did not end in " + timeout.toSeconds()
                    + " s after TERM; its last output was: " + lastWords());
        }
        return process.exitValue();
    }

    /** Suspends the process with SIGSTOP. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
        paused = true;
    }

    /** Resumes it with SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
        paused = false;
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (!isRunning()) {
            throw new IllegalStateException("not running; its last output was: " + lastWords());
        }
        // Use the shell's builtin, because not every machine has a kill executable.
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .redirectErrorStream(true)
                .start();
        String error = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (kill.waitFor() != 0) {
            throw new IOException("kill -" + name + " " + process.pid() + ": " + error.strip());
        }
    }

    /** Returns the last lines of the process's output. */
    public String lastWords() {
        try {
            List<String> lines = Files.readAllLines(output);
            return String.join(
                    System.lineSeparator(), lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException e) {
            return "(" + output + " can't be read: " + e + ")";
        }
    }

    /** Kills the process without waiting, as a shutdown hook must. */
    public void destroy() {
        if (isRunning()) {
            process.destroyForcibly();
        }
    }
}
