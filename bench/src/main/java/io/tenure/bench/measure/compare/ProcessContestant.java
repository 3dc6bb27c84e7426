package io.tenure.bench.measure.compare;

import io.tenure.bench.measure.ProcessGroup;
import io.tenure.bench.measure.RunDirectory;
import io.tenure.bench.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster of arbitrary processes, each configured entirely by its command line. */
final class ProcessContestant implements Contestant {
    private final ProcessGroup nodes = new ProcessGroup();
    private final Path folder;
    private final List<List<String>> nodeCommands;
    private final List<String> driverCommand;
    private final List<RunDirectory> foldersElsewhere;
    private final Duration restartTime;

    /**
     * Prepares the processes without starting them.
     *
     * @param directory receives the nodes' output
     * @param extraDirectories other directories that the processes create, which are removed on close
     */
    ProcessContestant(
            Path folder,
            List<List<String>> nodeCommands,
            List<String> driverCommand,
            List<Path> foldersElsewhere,
            Duration restartTime) {
        this.folder = folder;
        this.nodeCommands = List.copyOf(nodeCommands);
        this.driverCommand = List.copyOf(driverCommand);
        this.foldersElsewhere = foldersElsewhere.stream().map(RunDirectory::new).toList();
        this.restartTime = restartTime;
    }

    @Override
    public void startAll() throws IOException {
        for (int id : ids()) {
            nodes.start(nodeCommands.get(id), folder.resolve("node_" + id + ".out"));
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
        foldersElsewhere.forEach(RunDirectory::close);
    }
}
