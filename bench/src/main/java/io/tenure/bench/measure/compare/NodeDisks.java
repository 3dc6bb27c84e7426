package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Gives each node of a compared cluster its own disk, by replacing its data directory with a symbolic link. */
final class NodeDisks implements AutoCloseable {
    private final List<Path> disks;
    private final List<Path> used = new ArrayList<>();

    /** Takes one directory for each node, or none to leave the nodes' files where they are. */
    NodeDisks(List<Path> disks) {
        this.disks = List.copyOf(disks);
    }

    /** Deletes the previous cluster's data, and links the directories that are named by a prefix and the node's ID. */
    void link(Path directory, String prefix) throws IOException {
        close();
        for (int id = 0; id < disks.size(); id++) {
            used.add(Files.createTempDirectory(disks.get(id).toAbsolutePath(), "compare-"));
            Files.createSymbolicLink(directory.resolve(prefix + id), used.get(id));
        }
    }

    @Override
    public void close() throws IOException {
        for (Path directory : used) {
            Directories.remove(directory);
        }
        used.clear();
    }
}
