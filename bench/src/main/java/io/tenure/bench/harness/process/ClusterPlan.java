package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of a {@link ProcessCluster}.
 *
 * @param folder the directory for settings, data and output; it is created if it is missing
 * @param settings lines of YAML, without node IDs, addresses and the data directory
 * @param jvmOptions the nodes' JVM options, such as those in {@link JvmOptions}
 */
public record ClusterPlan(int nodes, Path nodeJar, Path folder, List<String> settings, List<String> jvmOptions) {
    public static final String QUORUM_READS = "quorumReads: true";

    public static final String PREALLOCATE_LOG = "preallocateLog: true";

    public ClusterPlan {
        if (nodes < 1) {
            throw new IllegalArgumentException("a cluster of " + nodes + " nodes");
        }
        settings = List.copyOf(settings);
        jvmOptions = JvmOptions.withoutReplacedG1(jvmOptions);
    }

    /** Returns a plan for tests, with small heaps and the default settings of a timing profile. */
    public static ClusterPlan of(int nodes, Path nodeJar, Path folder, String profile) {
        return new ClusterPlan(nodes, nodeJar, folder, List.of("profile: " + profile), JvmOptions.SHORT_LIVED);
    }

    public ClusterPlan withJvmOption(String option) {
        List<String> options = new ArrayList<>(jvmOptions);
        options.add(option);
        return new ClusterPlan(nodes, nodeJar, folder, settings, options);
    }

    /**
     * Creates a class data archive from the same training run as {@code bin/tenure}, which takes some seconds. A plan
     * whose options name an AOT cache keeps that instead.
     */
    public ClusterPlan withClassArchive() throws IOException, InterruptedException {
        if (jvmOptions.stream().anyMatch(option -> option.startsWith("-XX:AOTCache="))) {
            return this;
        }
        Path directory =
                Files.createDirectories(folder.resolve("class-archive")).toAbsolutePath();
        Path log = directory.resolve("training.out");
        List<String> options =
                List.of("-Dtenure.training=true", "-XX:ArchiveClassesAtExit=node.jsa", "-XX:TieredStopAtLevel=1");
        Process training = new ProcessBuilder(
                        new ClusterPlan(1, nodeJar.toAbsolutePath(), folder, settings, options).command())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (training.waitFor() != 0) {
            throw new IOException("cannot create a class data archive; see " + log);
        }
        return withJvmOption("-XX:SharedArchiveFile=" + directory.resolve("node.jsa"));
    }

    public ClusterPlan withFolder(Path other) {
        return new ClusterPlan(nodes, nodeJar, other, settings, jvmOptions);
    }

    /** Returns the plan of a cluster in a subdirectory of this one's. */
    public ClusterPlan below(String name) {
        return withFolder(folder.resolve(name));
    }

    public ClusterPlan withNodeJar(Path jar) {
        return new ClusterPlan(nodes, jar, folder, settings, jvmOptions);
    }

    /** Returns the plan's JVM options, plus the one with which the launcher lets Netty use sun.misc.Unsafe. */
    public List<String> allJvmOptions() {
        List<String> all = new ArrayList<>(jvmOptions);
        all.add("--sun-misc-unsafe-memory-access=allow");
        return all;
    }

    /** Returns the command line that runs {@code node.jar} with these arguments. */
    List<String> command(String... arguments) {
        return Programs.java(allJvmOptions(), nodeJar, arguments);
    }

    /** The exit code of a command, and the lines of its standard output and standard error. */
    public record CommandResult(int exitCode, List<String> output) {
        /** Runs a command and waits until it exits. */
        public static CommandResult of(List<String> command) throws IOException, InterruptedException {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            byte[] output = process.getInputStream().readAllBytes();
            return new CommandResult(
                    process.waitFor(),
                    new String(output, StandardCharsets.UTF_8).lines().toList());
        }
    }

    /** Runs {@code node.jar} and waits until it exits. */
    public CommandResult run(String... arguments) throws IOException, InterruptedException {
        return CommandResult.of(command(arguments));
    }

    /** Returns the {@code node.jar} of the checkout from which this class was loaded. */
    public static Path nodeJarOfThisBuild() {
        return Programs.ownJar().resolve("../../../node/target/node.jar").normalize();
    }
}
