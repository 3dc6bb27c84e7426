package io.tenure.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options of all commands that start node processes: which program, and where its files go. */
public class ProcessOptions {
    @Option(names = "--node-jar", paramLabel = "FILE", description = "the program (that of this build)")
    private Path nodeJar;

    @Option(names = "--data", paramLabel = "DIR", description = "directory to use, and to keep (a temporary one)")
    private Path data;

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of the nodes")
    private String jvmOptions = "";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** A cluster to be run with small heaps. */
    public final ClusterPlan plan(String purpose, int nodes, List<String> settings) throws IOException {
        return plan(purpose, nodes, settings, JvmOptions.SMALL);
    }

    /**
     * A cluster to be run.
     *
     * @param purpose for the name of a temporary folder
     * @param settings lines of YAML
     * @param jvmOptionsDefault that hold unless the command line says otherwise
     */
    public final ClusterPlan plan(String purpose, int nodes, List<String> settings, List<String> jvmOptionsDefault)
            throws IOException {
        if (data != null && Files.exists(data.resolve("logs_node_0"))) {
            throw usageError(data + " holds a cluster already; name another directory");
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

    /** For commands whose figures depend on what a force costs: says so if it costs nothing there. */
    public static void warnIfInMemory(ClusterPlan plan) throws IOException {
        Files.createDirectories(plan.folder());
        String wrong = Directories.diskProblem(plan.folder(), "--data");
        if (!wrong.isEmpty()) {
            System.err.println(wrong);
        }
    }

    /** What to throw at bad usage. */
    public final ParameterException usageError(String reason) {
        return new ParameterException(spec.commandLine(), reason);
    }

    /** Removes the folder unless it was asked for. */
    public final void deleteIfTemporary(Path folder) throws IOException {
        if (data == null) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
