package io.tenure.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.transport.Await;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the programs of etcd's operators in one directory. A test is skipped if its program is missing. */
final class Programs implements AutoCloseable {
    record Run(int exitCode, String output) {}

    private final Path directory;
    private final List<Process> servers = new ArrayList<>();

    Programs(Path directory) {
        this.directory = directory;
    }

    /** Splits the line at spaces, and returns both outputs as one. */
    Run run(String line) throws IOException, InterruptedException {
        return run(line, "");
    }

    Run run(String line, String input) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".txt");
        Process process = start(line, input, output);
        try {
            assertThat(process.waitFor(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                    .as(line)
                    .isTrue();
        } finally {
            process.destroy();
        }
        return new Run(process.exitValue(), Files.readString(output));
    }

    /** Like {@link #run}, for a program that must succeed. */
    String outputOf(String line) throws IOException, InterruptedException {
        Run run = run(line);
        assertThat(run.exitCode()).as("%s: %s", line, run.output()).isZero();
        return run.output();
    }

    /** Starts a server, and waits until it listens. */
    void serve(String line, int port) throws IOException {
        Path output = Files.createTempFile(directory, "server", ".txt");
        Process server = start(line, "", output);
        servers.add(server);
        Await.until(line, () -> listens(port) || !server.isAlive());
        assertThat(server.isAlive()).as(Files.readString(output)).isTrue();
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private Process start(String line, String input, Path output) throws IOException {
        String[] words = line.strip().split(" +", -1);
        Optional<Path> program = Stream.concat(
                        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1)), Stream.of("/usr/sbin"))
                .map(folder -> Path.of(folder, words[0]))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "no " + words[0] + " on this machine");
        words[0] = program.orElseThrow().toString();
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectInput(Files.writeString(Files.createTempFile(directory, "input", ".txt"), input)
                        .toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("no_proxy", "*");
        return builder.start();
    }

    @Override
    public void close() {
        servers.forEach(Process::destroy);
        servers.forEach(server -> server.onExit().join());
    }
}
