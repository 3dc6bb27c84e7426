package io.tenure.bench.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The lines that a node has printed since a given moment. Thread-safe. */
public final class NodeOutput {
    private final Path file;
    private final int linesBefore;

    private NodeOutput(Path file, int linesBefore) {
        this.file = file;
        this.linesBefore = linesBefore;
    }

    /** Includes all output of the node, across restarts. */
    public static NodeOutput fromStart(ProcessCluster cluster, int id) {
        return new NodeOutput(cluster.output(id), 0);
    }

    /** Includes only the output that follows this call. */
    public static NodeOutput fromNow(ProcessCluster cluster, int id) {
        return new NodeOutput(cluster.output(id), fromStart(cluster, id).lines().size());
    }

    /** Returns whether one line contains all these parts. */
    public boolean hasLine(String... parts) {
        return lines().stream().anyMatch(line -> Stream.of(parts).allMatch(line::contains));
    }

    public List<String> lines() {
        try {
            List<String> lines = Files.readAllLines(file);
            return lines.subList(Math.min(linesBefore, lines.size()), lines.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
