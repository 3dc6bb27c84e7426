package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The server processes of a system other than Tenure. They are killed on close, or when this JVM exits. */
public final class ProcessGroup implements AutoCloseable {
    private final List<NodeProcess> processes = new CopyOnWriteArrayList<>();
    private final ShutdownHook hook = new ShutdownHook("kill-servers", this::close);

    /** Starts a process that appends its output to the given file. */
    public void start(List<String> command, Path output) throws IOException {
        NodeProcess process = new NodeProcess(command, output);
        process.start();
        processes.add(process);
    }

    /** Returns a process by the order in which it was started, counted from 0. */
    public NodeProcess get(int id) {
        return processes.get(id);
    }

    /** Also kills child processes, such as those that Redis forks to rewrite its files. */
    @Override
    public void close() {
        hook.remove();
        List<ProcessHandle> children = processes.stream()
                .filter(NodeProcess::isRunning)
                .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                .flatMap(ProcessHandle::children)
                .toList();
        processes.forEach(NodeProcess::destroy);
        children.forEach(ProcessHandle::destroyForcibly);
        try {
            for (NodeProcess process : processes) {
                process.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
