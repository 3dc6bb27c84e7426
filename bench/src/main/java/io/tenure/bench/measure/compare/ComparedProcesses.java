package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.measure.ProcessGroup;
import io.tenure.bench.measure.RunDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster of arbitrary processes, each configured entirely by its command line. */
final class ComparedProcesses implements ComparedCluster {
    private final ProcessGroup nodes = new ProcessGroup();
    private final Path directory;
    private final List<List<String>> nodeCommands;
    private final List<String> driverCommand;
    private final List<RunDirectory> extraDirectories;
    private final Duration restartTime;

    /**
     * Prepares the processes without starting them.
     *
     * @param directory receives the nodes' output
     * @param extraDirectories other directories that the processes create, which are removed on close
     */
    ComparedProcesses(
            Path directory,
            List<List<String>> nodeCommands,
            List<String> driverCommand,
            List<Path> extraDirectories,
            Duration restartTime) {
        this.directory = directory;
        this.nodeCommands = List.copyOf(nodeCommands);
        this.driverCommand = List.copyOf(driverCommand);
        this.extraDirectories = extraDirectories.stream().map(RunDirectory::new).toList();
        this.restartTime = restartTime;
    }

    @Override
    public void startAll() throws IOException {
        for (int id : ids()) {
            nodes.start(nodeCommands.get(id), directory.resolve("node_" + id + ".out"));
        }
    }

    @Override
    public List<Integer> ids() {
        return IntStream.range(0, nodeCommands.size()).boxed().toList();
    }

    @Override
    public NodeProcess node(int id) {
        return nodes.get(id);
    }

    @Override
    public Duration restartTime() {
        return restartTime;
    }

    @Override
    public List<String> driverCommand() {
        return driverCommand;
    }

    @Override
    public void close() {
        nodes.close();
        extraDirectories.forEach(RunDirectory::close);
    }
}
