package io.tenure.bench.measure.history;

import io.tenure.bench.measure.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of {@code kv.jar}, with its output in a file. Closing it kills the process if it still runs. */
final class KvProcess implements AutoCloseable {
    private static final long TIMEOUT_MINUTES = 10;

    private final Path errors;
    private final Process process;
    private final long startNanos = System.nanoTime();

    KvProcess(String addresses, Path output, String... arguments) throws IOException {
        List<String> command = Programs.kv("--cluster", addresses, "--timeout", "60s");
        command.addAll(List.of(arguments));
        errors = Path.of(output + ".errors");
        process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /** Waits for this exit code, and returns the seconds since the start. */
    double await(int exitCode) throws IOException, InterruptedException {
        if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != exitCode) {
            throw new IOException("kv has not ended with exit code " + exitCode + ": " + Files.readString(errors));
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
