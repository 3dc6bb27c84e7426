package io.tenure.bench.measure.compare;

import io.tenure.bench.measure.ShutdownHooks;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Controls a {@link Driver} in a child process, which ends with this JVM. Not thread-safe. */
final class DriverProcess implements AutoCloseable {
    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();
    private static final long END_SECONDS_MAX = 10;
    private static final int LAST_CHARS = 1500;

    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader responses;
    private final Path errors;
    private final Thread hook;
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "watch-driver");
        thread.setDaemon(true);
        return thread;
    });

    /** Thrown if the driver could not execute a command. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    DriverProcess(List<String> command, Path errors) throws IOException {
        this.errors = errors;
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                .start();
        hook = new Thread(process::destroyForcibly, "kill-driver");
        Runtime.getRuntime().addShutdownHook(hook);
        commands = process.outputWriter(StandardCharsets.UTF_8);
        responses = process.inputReader(StandardCharsets.UTF_8);
    }

    JsonNode execute(String command, Duration timeout) throws IOException {
        return execute(command, timeout, event -> {});
    }

    /**
     * Sends a command and waits for the response.
     *
     * @param timeout the time after which the process is killed
     * @param onEvent receives the events that precede the response
     * @throws RefusedException if the command failed or the process has exited
     */
    JsonNode execute(String command, Duration timeout, Consumer<String> onEvent) throws IOException {
        Future<?> limit = watch.schedule(process::destroyForcibly, timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return exchange(command, onEvent);
        } finally {
            limit.cancel(false);
        }
    }

    long cpuNanos() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /** Parses what another process has printed. Bad JSON fails that system only, like any other I/O error. */
    static JsonNode parse(String printed) throws IOException {
        try {
            return JSON.readTree(printed);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private JsonNode exchange(String command, Consumer<String> onEvent) throws IOException {
        try {
            commands.write(command + "\n");
            commands.flush();
        } catch (IOException e) {
            throw new RefusedException("the client has ended, or did not answer in time; its output: " + lastWords());
        }
        for (String line = responses.readLine(); line != null; line = responses.readLine()) {
            if (!line.startsWith("{")) {
                continue; // Some libraries print to standard output.
            }
            JsonNode response = parse(line);
            if (response.has("event")) {
                onEvent.accept(response.get("event").asString());
            } else if (response.has("error")) {
                throw new RefusedException(response.get("error").asString());
            } else {
                return response;
            }
        }
        throw new RefusedException("the client has ended, or did not answer in time; its output: " + lastWords());
    }

    private String lastWords() throws IOException {
        String all = Files.exists(errors) ? Files.readString(errors) : "";
        return all.substring(Math.max(0, all.length() - LAST_CHARS)).strip();
    }

    /** Closes the driver's input, and kills the process if it does not exit in time. */
    @Override
    public void close() throws IOException {
        ShutdownHooks.remove(hook);
        watch.shutdownNow();
        try (responses) {
            commands.close();
            if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            process.destroyForcibly(); // The process has already exited, and its failure was reported.
        }
    }
}
