package io.tenure.testkit;

import io.tenure.bench.harness.process.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The temporary directory from which the nodes of a cluster run. It has their jar, settings, output and data. */
record ClusterDirectory(Path path) {
    private static final String JAR = "node.jar";

    /** These options favor a quick start over throughput. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:CompileThresholdScaling=10",
            "-XX:MetaspaceSize=64m",
            "-XX:+ExitOnOutOfMemoryError",
            "-Xms64m",
            "-Xmx512m");

    /**
     * As in {@code tenure demo}, the node exits when its standard input closes, which happens even if this JVM is
     * killed.
     */
    private static final String EXIT_WITH_PARENT = "-Dtenure.demo.child=true";

    /** Options for the test's JVM, such as a debugger's port or another GC, would keep a node from starting. */
    private static final List<String> JVM_VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    static ClusterDirectory create() throws IOException {
        return new ClusterDirectory(Files.createTempDirectory("tenure-testkit-").toAbsolutePath());
    }

    void unpackJar() throws IOException {
        try (InputStream jar = ClusterDirectory.class.getResourceAsStream(JAR)) {
            if (jar == null) {
                throw new IllegalStateException(
                        "this build of the test kit contains no node.jar; build it with: mvn install -DskipTests -pl client/testkit -am");
            }
            Files.copy(jar, path.resolve(JAR));
        }
    }

    /** Writes the settings of a node, and returns its process without starting it. */
    NodeProcess prepareNode(int id, String yaml) throws IOException {
        Path settings = Files.writeString(path.resolve("node" + id + ".yaml"), yaml);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.add(EXIT_WITH_PARENT);
        command.add("-Djava.io.tmpdir=" + path); // A killed node cannot delete its temporary files.
        command.addAll(List.of("-jar", path.resolve(JAR).toString(), "--conf", settings.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).directory(path.toFile());
        JVM_VARIABLES.forEach(builder.environment()::remove);
        return NodeProcess.withOpenInput(builder, output(id));
    }

    Path output(int id) {
        return path.resolve("node_" + id + ".out");
    }

    void delete() throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
