package io.tenure.bench.measure.baseline;

import io.tenure.bench.harness.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench.jar echo}, the baseline server of the comparison. */
@Command(
        name = "echo",
        mixinStandardHelpOptions = true,
        description = "Runs a baseline server that responds without storing anything.")
public final class EchoCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "P", description = "port of the loopback address (${DEFAULT-VALUE})")
    private int port = 7200;

    @Option(
            names = "--force-in",
            paramLabel = "DIR",
            description = "answers a SET only when two of three files in this directory have synced a record for it")
    private Path directory;

    @Override
    public Integer call() throws InterruptedException, IOException {
        String wrong = directory == null ? "" : Directories.diskProblem(directory, "--force-in");
        if (!wrong.isEmpty()) {
            throw new IOException(wrong);
        }
        try (EchoServer server = directory == null ? EchoServer.open(port) : EchoServer.openSyncing(port, directory)) {
            System.out.println("echoes on 127.0.0.1:" + server.port());
            server.await();
        }
        return 0;
    }
}
