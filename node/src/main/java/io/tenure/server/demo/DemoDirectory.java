package io.tenure.server.demo;

import io.tenure.command.FileNames;
import io.tenure.command.InputFile;
import io.tenure.server.demo.DemoPorts.Use;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The files of a demo. A running demo locks the directory, and another process asks it for a restart by creating a
 * file.
 */
final class DemoDirectory {
    static final String CLUSTER_ID = "demo";

    private static final String HEADER = "# Written by tenure demo, which overwrites this file at each start.\n";
    private static final int SETTINGS_BYTES_MAX = 256 << 10;
    private static final int TAIL_BYTES = 8 << 10;
    private static final int TAIL_LINES = 10;

    private final String name;
    private final Path path;

    DemoDirectory(String name) {
        this.name = name;
        this.path = FileNames.path(name);
    }

    String absoluteName() {
        return FileNames.inFull(name);
    }

    /** Creates the directory if necessary, and locks it until the returned channel is closed. */
    FileChannel createAndLock() throws DemoException, IOException {
        if (name.startsWith("~") && !Files.exists(path)) {
            throw new DemoException("the shell did not expand ~ in --data " + name + ". Write the full path.");
        }
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new DemoException(name + " is not a directory. Choose another one with --data.");
        }
        FileChannel channel;
        try {
            Files.createDirectories(path);
            channel = FileChannel.open(lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new DemoException(
                    "cannot write to the data directory " + absoluteName() + ". Choose another one with --data.", e);
        }
        if (channel.tryLock() == null) {
            channel.close();
            throw new DemoException("a demo is already running in " + absoluteName()
                    + ". Stop it with Ctrl-C, or start another one with --data and --base-port.");
        }
        return channel;
    }

    boolean hasRunningDemo() throws IOException {
        if (!Files.isRegularFile(lockFile())) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(lockFile(), StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        }
    }

    private Path lockFile() {
        return path.resolve("demo.lock");
    }

    Path settings(int node) {
        return path.resolve("node" + node + ".yaml");
    }

    Path output(int node) {
        return path.resolve("node_" + node + ".out");
    }

    Path pid(int node) {
        return path.resolve("node_" + node + ".pid");
    }

    Path restartRequest(int node) {
        return path.resolve("node_" + node + ".restart");
    }

    /** Refuses a directory with settings that the demo did not write. */
    void checkSettings() throws DemoException, IOException {
        for (int node = 0; node < DemoPorts.NODES; node++) {
            if (Files.exists(settings(node)) && !textOf(settings(node)).startsWith(HEADER)) {
                throw new DemoException(settings(node) + " belongs to another cluster, and the demo would overwrite it."
                        + " Choose another directory with --data.");
            }
        }
    }

    void writeSettings(DemoPorts ports, boolean isSecured) throws IOException {
        StringBuilder members = new StringBuilder();
        for (int node = 0; node < DemoPorts.NODES; node++) {
            members.append("  - {id: " + node + ", peer: \"" + ports.address(Use.PEER, node) + "\", client: \""
                    + ports.address(Use.CLIENT, node) + "\"}\n");
        }
        String dataDir = absoluteName().replace("\\", "\\\\").replace("\"", "\\\"");
        for (int node = 0; node < DemoPorts.NODES; node++) {
            Files.writeString(
                    settings(node),
                    HEADER + "nodeId: " + node + "\nclusterId: " + CLUSTER_ID + "\nmembers:\n" + members
                            + "dataDir: \"" + dataDir + "\"\nprofile: lan\n"
                            + "redis: {port: " + ports.port(Use.REDIS, node)
                            + ", clusterPort: " + ports.port(Use.REDIS_CLUSTER, node) + "}\n"
                            + "http: {port: " + ports.port(Use.HTTP, node) + "}\n"
                            + (ports.hasEtcd() ? "etcd: {port: " + ports.port(Use.ETCD, node) + "}\n" : "")
                            + (isSecured ? DemoSecurity.SETTINGS : ""));
        }
    }

    /** Returns an empty string unless the path is a regular file. */
    static String textOf(Path file) throws IOException {
        return Files.isRegularFile(file)
                ? new String(InputFile.read(file, SETTINGS_BYTES_MAX), StandardCharsets.UTF_8)
                : "";
    }

    /** Returns the end of a node's output, with a heading, for an error message. */
    String lastLines(int node) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(output(node).toFile(), "r")) {
            long length = file.length();
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES, length)];
            file.seek(length - tail.length);
            file.readFully(tail);
            List<String> lines =
                    new String(tail, StandardCharsets.UTF_8).lines().toList();
            return "The last lines of " + output(node) + " are:\n  "
                    + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        }
    }
}
