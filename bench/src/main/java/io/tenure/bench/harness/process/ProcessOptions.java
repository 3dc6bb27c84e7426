package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of all commands that start node processes. */
public class ProcessOptions {
    @Option(names = "--node-jar", paramLabel = "FILE", description = "the node.jar to run (this build's)")
    private Path nodeJar;

    @Option(names = "--data", paramLabel = "DIR", description = "keep the data here (a temporary directory)")
    private Path data;

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of the nodes")
    private String jvmOptions = "";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Returns the plan of a cluster with small heaps. */
    public final ClusterPlan plan(String purpose, int nodes, List<String> settings) throws IOException {
        return plan(purpose, nodes, settings, JvmOptions.SMALL);
    }

    /**
     * Returns the plan of a cluster.
     *
     * @param purpose becomes part of the name of the temporary directory
     * @param settings lines of YAML
     * @param jvmOptionsDefault the JVM options to which {@code --jvm-options} is appended
     */
    public final ClusterPlan plan(String purpose, int nodes, List<String> settings, List<String> jvmOptionsDefault)
            throws IOException {
        if (data != null && Files.exists(data.resolve("logs_node_0"))) {
            throw usageError(data + " already contains a cluster; choose another directory");
        }
        Path program = nodeJar != null ? nodeJar : ClusterPlan.nodeJarOfThisBuild();
        if (!Files.isRegularFile(program)) {
            throw new IOException(program + " is missing; build it with: mvn package -DskipTests");
        }
        Path folder = data != null ? data : Files.createTempDirectory("tenure-" + purpose + "-");
        List<String> options = new ArrayList<>(jvmOptionsDefault);
        options.addAll(JvmOptions.split(jvmOptions));
        return new ClusterPlan(nodes, program, folder, settings, options);
    }

    /** Warns if the data directory is in memory. Commands whose results depend on the cost of fsync call this. */
    public static void warnIfInMemory(ClusterPlan plan) throws IOException {
        Files.createDirectories(plan.folder());
        String wrong = Directories.diskProblem(plan.folder(), "--data");
        if (!wrong.isEmpty()) {
            System.err.println(wrong);
        }
    }

    public final ParameterException usageError(String reason) {
        return new ParameterException(spec.commandLine(), reason);
    }

    /** Deletes the directory, unless the user chose it with {@code --data}. */
    public final void deleteIfTemporary(Path folder) throws IOException {
        if (data == null) {
            Directories.remove(folder);
        }
    }

    /**
     * Prints each problem after {@code label}, or {@code success} if there is none, and returns the exit code. The
     * directory is kept if there are problems.
     */
    public final int finish(Path folder, String label, List<String> problems, String success) throws IOException {
        if (problems.isEmpty()) {
            System.out.println(success);
            deleteIfTemporary(folder);
            return 0;
        }
        problems.forEach(problem -> System.out.println(label + ": " + problem));
        System.out.println("The data stays in " + folder);
        return 1;
    }
}
