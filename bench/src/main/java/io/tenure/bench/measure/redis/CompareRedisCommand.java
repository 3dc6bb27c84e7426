package io.tenure.bench.measure.redis;

import io.tenure.bench.measure.Progress;
import io.tenure.bench.measure.RunDirectory;
import io.tenure.bench.measure.compare.Driver;
import io.tenure.bench.measure.compare.Machine;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.Directories;
import io.tenure.bench.process.JvmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench.jar compare-redis}; {@code bench/compare.sh --redis} builds what it needs and starts it. */
@Command(
        name = "compare-redis",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Compares Tenure's Redis port with Redis.",
            "Measures SET and GET on the leader and on a follower, and on Redis with appendfsync always,"
                    + " two replicas and WAIT: 50 connections, pipelines of 1 and 16. Writes redis.md and redis.json.",
            "If Redis can't be run, only Tenure is measured, and the report says why."
        })
public final class CompareRedisCommand implements Callable<Integer> {
    private static final int NODES = 3;

    @Option(names = "--rounds", paramLabel = "N", description = "how often everything is measured (${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds per measurement (${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "seconds of all loads in turn before the first round, to warm the JVMs up (${DEFAULT-VALUE})")
    private double settleSeconds = 90;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "seconds of warm-up before each measurement (${DEFAULT-VALUE})")
    private double warmupSeconds = 0.3;

    @Option(names = "--redis-server", paramLabel = "PROGRAM", description = "Redis executable (${DEFAULT-VALUE})")
    private String redisServer = "redis-server";

    @Option(
            names = "--replica-fsync",
            paramLabel = "WHEN",
            description = "appendfsync of Redis' replicas: always, or everysec, which takes their disks out of a"
                    + " WAIT (always)")
    private RedisServers.Fsync replicaFsync = RedisServers.Fsync.ALWAYS;

    @Option(names = "--out", paramLabel = "DIR", description = "where the results go (bench/target/results)")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "disk for the nodes' files (bench/target)")
    private Path data;

    @Option(
            names = "--jvm-options",
            paramLabel = "OPTIONS",
            description = "options for Tenure's nodes (${DEFAULT-VALUE})")
    private String jvmOptions = String.join(" ", JvmOptions.deployed(NODES));

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path node = ClusterPlan.nodeJarOfThisBuild();
        Path root = node.resolve("../../..").normalize();
        Path disk = data != null ? data : root.resolve("bench/target");
        check(disk);
        if (!Files.isRegularFile(node)) {
            throw new IOException(node + " is missing; build it with: mvn package -DskipTests");
        }
        Path results = Files.createDirectories(out != null ? out : root.resolve("bench/target/results"));
        Path directory = Files.createTempDirectory(disk.toAbsolutePath(), "compare-");
        RunDirectory cleanup = new RunDirectory(directory);
        try (cleanup) {
            List<String> options = List.of(jvmOptions.strip().split("\\s+"));
            Map<String, String> machine = Machine.describe(directory, root);
            machine.put("JVM options of nodes", JvmOptions.describe(options, NODES));
            ClusterPlan tenure = new ClusterPlan(NODES, node, directory, List.of("profile: lan"), options);
            RedisComparison.Plan plan = new RedisComparison.Plan(
                    tenure, redisServer, replicaFsync, Driver.KEYS, rounds, settleSeconds, warmupSeconds, seconds);
            RedisReport report = new RedisReport(plan, RedisComparison.run(plan, Progress::print), machine);
            Files.writeString(results.resolve("redis.md"), report.markdown());
            Files.writeString(results.resolve("redis.json"), report.json());
            System.out.println(report.markdown());
            return 0;
        }
    }

    private void check(Path disk) throws IOException {
        if (rounds < 1) {
            throw usage("--rounds must be at least 1");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0) || !(settleSeconds >= 0)) {
            throw usage("--seconds must be greater than 0, --warmup and --settle not negative");
        }
        String wrong = Directories.diskProblem(disk, "--data");
        if (!wrong.isEmpty()) {
            throw usage(wrong);
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
