package io.tenure.processes.fuzz;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The program behind {@code node/fuzz.sh ports}. */
@Command(
        name = "fuzz.sh ports",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a local cluster and sends random and mutated frames to its ports, some after a valid"
                    + " handshake. Afterwards, all nodes must be running with the same leader, term and log, must"
                    + " not have leaked memory, threads or files, and must serve requests.",
            "The exit code is 1 if a check fails, and the data is then kept."
        })
public final class FuzzPortsCommand implements Callable<Integer> {
    private static final int WARM_UP_PART = 10;
    private static final long WARM_UP_FRAMES_MIN = 2_000;

    /** The exit code after SIGTERM, which is 128 plus the signal number. */
    private static final int TERMINATED = 143;

    /** Makes Netty check one in 128 buffers for leaks. Nodes turn that off by default. */
    private static final String LEAK_DETECTION = "-Dio.netty.leakDetection.level=simple";

    @Mixin
    private ProcessOptions processes;

    @Option(names = "--frames", paramLabel = "N", description = "frames at each of the two ports (${DEFAULT-VALUE})")
    private long frames = 1_000_000;

    @Option(names = "--nodes", paramLabel = "N", description = "node processes (${DEFAULT-VALUE})")
    private int nodes = 3;

    @Option(names = "--seed", paramLabel = "S", description = "seed for the frames (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--profile", paramLabel = "NAME", description = "timing of the nodes (${DEFAULT-VALUE})")
    private String profile = "geo";

    public static void main(String[] args) {
        System.exit(new CommandLine(new FuzzPortsCommand()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (frames < 1 || nodes < 2) {
            throw processes.usageError("--frames must be at least 1, --nodes at least 2");
        }
        ClusterPlan plan = processes
                .plan("ports", nodes + 1, List.of("profile: " + profile))
                .withJvmOption(LEAK_DETECTION);
        PortPlan portPlan = new PortPlan(frames, Math.max(WARM_UP_FRAMES_MIN, frames / WARM_UP_PART), seed);
        List<Integer> ids = IntStream.range(0, nodes).boxed().toList();
        List<String> problems = new ArrayList<>();
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            problems.addAll(new PortFuzzRun(cluster, ids, portPlan, System.out::println).run());
            for (int id : ids) {
                int exitCode = cluster.terminate(id);
                if (exitCode != TERMINATED) {
                    problems.add("node " + id + " ended with exit code " + exitCode);
                }
                problems.addAll(cluster.verify(id));
            }
        }
        return processes.finish(
                plan.folder(), "PROBLEM", problems, "No node has crashed or changed, and all files are intact.");
    }
}
