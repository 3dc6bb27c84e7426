package io.tenure.bench.measure.compare;

import io.tenure.bench.process.Directories;
import io.tenure.bench.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster of arbitrary processes, each configured entirely by its command line. */
final class ProcessContestant implements Contestant {
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<String> driverCommand;
    private final List<Path> foldersElsewhere;
    private final Duration restartTime;
    private final Thread hook = new Thread(this::close, "kill-contestant");

    /**
     * Prepares the processes without starting them.
     *
     * @param directory receives the nodes' output, and is created if necessary
     * @param extraDirectories other directories that the processes create, which are removed on close
     */
    ProcessContestant(
            Path folder,
            List<List<String>> nodeCommands,
            List<String> driverCommand,
            List<Path> foldersElsewhere,
            Duration restartTime)
            throws IOException {
        Files.createDirectories(folder);
        for (List<String> command : nodeCommands) {
            nodes.add(new NodeProcess(command, folder.resolve("node_" + nodes.size() + ".out")));
        }
        this.driverCommand = List.copyOf(driverCommand);
        this.foldersElsewhere = List.copyOf(foldersElsewhere);
        this.restartTime = restartTime;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void startAll() throws IOException {
        for (NodeProcess node : nodes) {
            node.start();
        }
    }

    @Override
    public List<Integer> ids() {
        return IntStream.range(0, nodes.size()).boxed().toList();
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
        ShutdownHooks.remove(hook);
        nodes.forEach(NodeProcess::destroy);
        try {
            for (NodeProcess node : nodes) {
                node.kill();
            }
            for (Path folder : foldersElsewhere) {
                Directories.remove(folder);
            }
        } catch (IOException e) {
            System.err.println("a directory is left over: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
