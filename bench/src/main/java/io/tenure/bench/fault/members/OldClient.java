package io.tenure.bench.fault.members;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.Programs;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code kv shell} of the previous version, which keeps one SDK client for as long as it runs. */
final class OldClient implements AutoCloseable {
    private static final String KEY = "old-client";

    private final Path kvJar;
    private final String addresses;
    private final Process process;
    private final Path output;
    private final Writer input;
    private int writes;

    OldClient(Path kvJar, String addresses, Path output) throws IOException {
        this.output = output;
        this.kvJar = kvJar;
        this.addresses = addresses;
        process = java(kvJar, "--cluster", addresses, "shell")
                .redirectOutput(output.toFile())
                .start();
        input = process.outputWriter(StandardCharsets.UTF_8);
    }

    private static ProcessBuilder java(Path jar, String... arguments) {
        return new ProcessBuilder(Programs.java(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"), jar, arguments))
                .redirectErrorStream(true);
    }

    /** Runs one command in a new process. */
    CommandResult run(String... arguments) throws IOException, InterruptedException {
        Stream<String> options = Stream.of("--cluster", addresses, "--timeout", Await.TIMEOUT.toSeconds() + "s");
        return CommandResult.of(
                java(kvJar, Stream.concat(options, Stream.of(arguments)).toArray(String[]::new))
                        .command());
    }

    /** Runs get, status and set in the shell, and waits until the cluster has the write. */
    void use(LoadedCluster loaded) throws IOException, InterruptedException {
        String value = Integer.toString(++writes);
        input.write("get " + KEY + "\nstatus\nset " + KEY + " " + value + "\n");
        input.flush();
        Await.until(
                () -> loaded.operator().get(KEY).orElse("").equals(value),
                () -> "a write of the old client; see " + output);
    }

    /** Closes the shell's input, and returns whether all its commands have succeeded. */
    boolean finish() throws IOException, InterruptedException {
        input.close();
        return process.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
