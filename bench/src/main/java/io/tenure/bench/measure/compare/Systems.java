package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.measure.Programs;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.TenureVersion;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Creates the cluster of each compared system, including Tenure and the echo servers.
 *
 * @param beforeJar the node.jar of an earlier build, or null
 * @param peersJar the jar that runs the other systems
 * @param jvmOptions the options of the clients, the echo servers and the other systems' nodes
 * @param tenureOptions the JVM options of Tenure's nodes
 */
record Systems(
        Path nodeJar,
        Path beforeJar,
        Path benchJar,
        Path peersJar,
        List<String> jvmOptions,
        List<String> tenureOptions,
        NodeDisks disks) {
    static final String TENURE = "tenure";

    /** The variant on which Tenure runs {@link LoadSpec#Q64}. */
    static final String QUORUM = "tenure-quorum";
    /** An earlier build of Tenure. */
    static final String BEFORE = "tenure-before";
    /** A baseline server that responds immediately and stores nothing. */
    static final String ECHO = "echo";
    /** A baseline server that acknowledges a write once two of three files have synced it. */
    static final String SYNCING_ECHO = "forcing-echo";
    /** The systems that are compared by default. */
    static final List<String> ALL = List.of(
            TENURE, "tenure-plain", "tenure-tls", "aeron", "jraft", "etcd", "ratis", "ratis-eager", "zookeeper");

    /**
     * The compared systems that have their own compare-and-set. The rest are libraries, where we would measure our own
     * code.
     */
    private static final Set<String> PEERS_WITH_COMPARE_AND_SET = Set.of("etcd", "zookeeper");

    static final int NODES = 3;
    /** The number of ports to reserve, which is enough for three nodes of any system. */
    private static final int PORTS = 30;

    Systems {
        jvmOptions = List.copyOf(jvmOptions);
        tenureOptions = List.copyOf(tenureOptions);
    }

    /** Thrown if a system cannot run on this machine. */
    static final class UnavailableException extends IOException {
        private static final long serialVersionUID = 1;

        UnavailableException(String message) {
            super(message);
        }
    }

    /** A cluster that is ready to start, and its description. */
    record Prepared(ComparedCluster cluster, SystemInfo info) {}

    /**
     * Prepares a system in an empty directory.
     *
     * @throws UnavailableException if the system cannot run on this machine
     */
    Prepared make(String name, Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        disks.link(directory, isTenure(name) ? "logs_node_" : "node");
        return switch (name) {
            case ECHO -> echo(ECHO, "Echo", directory, List.of(), "at once");
            case SYNCING_ECHO ->
                echo(
                        SYNCING_ECHO,
                        "Echo with fsync",
                        directory,
                        List.of("--force-in", directory.toString()),
                        "when two of three files have synced the write");
            default -> isTenure(name) ? tenure(name, directory) : peer(name, directory);
        };
    }

    private Prepared tenure(String name, Path directory) throws IOException, InterruptedException {
        TenureVariant variant = TenureVariant.parse(name).orElseThrow();
        String version = variant.isBefore() ? versionOf(beforeJar) : version();
        List<String> settings = new ArrayList<>(variant.settings());
        settings.add("profile: lan");
        List<String> options = variant.isPlain() ? List.of() : tenureOptions;
        ClusterPlan plan =
                new ClusterPlan(NODES, variant.isBefore() ? beforeJar : nodeJar, directory, settings, options);
        ProcessCluster cluster = new ProcessCluster(plan);
        List<String> environment = variant.usesTls() ? enableTls(cluster, plan) : List.of();
        return new Prepared(
                new ComparedTenure(cluster, addresses -> joined(environment, drive(addresses))),
                describe(name, variant, version, settings));
    }

    private SystemInfo describe(String name, TenureVariant variant, String version, List<String> settings) {
        List<String> described = List.of(
                "default settings with " + String.join(", ", settings),
                "writes are synced on a majority before they are acknowledged",
                "dump.txt on",
                settings.contains(ClusterPlan.QUORUM_READS) ? "quorum reads" : "lease reads",
                "nodes with " + (variant.isPlain() ? "no JVM options" : JvmOptions.describe(tenureOptions, NODES)),
                "all SDK clients share one thread");
        List<String> caveats = new ArrayList<>();
        caveats.add("Its lease assumes clocks whose rates differ by no more than clockDriftMax, 10 %.");
        if (variant.usesTls()) {
            caveats.add("It uses TLS 1.3 on all connections and a client certificate; the other systems do not.");
        }
        if (variant.isBefore()) {
            caveats.add("Its nodes run the earlier build, but the client is from this build.");
        }
        return new SystemInfo(name, variant.title(), version, described, caveats);
    }

    /** Returns the command prefix that gives the client its credentials. */
    private static List<String> enableTls(ProcessCluster cluster, ClusterPlan plan)
            throws IOException, InterruptedException {
        ClusterCertificates certificates = new ClusterCertificates(plan);
        certificates.secure(cluster);
        Credentials root = certificates.root();
        return List.of(
                "env",
                "TENURE_CA=" + root.ca().orElseThrow(),
                "TENURE_CERT=" + root.certificate().orElseThrow(),
                "TENURE_KEY=" + root.key().orElseThrow());
    }

    private static String versionOf(Path jar) throws IOException {
        Process process = new ProcessBuilder(Programs.java(List.of(), jar, "--version")).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Stream.of(output.split("\\s+"))
                .filter(word -> word.matches("\\d+\\.\\d+\\..+"))
                .findFirst()
                .orElseThrow(() -> new UnavailableException(jar + " prints no version; is it a node.jar?"));
    }

    private static boolean isTenure(String name) {
        return TenureVariant.parse(name).isPresent();
    }

    private Prepared echo(String name, String title, Path directory, List<String> arguments, String when)
            throws IOException {
        int port = FreePorts.find(1).get(0);
        List<String> node = Programs.java(jvmOptions, benchJar, "echo", "--port", Integer.toString(port));
        node.addAll(arguments);
        return new Prepared(
                new ComparedProcesses(directory, List.of(node), drive("127.0.0.1:" + port), List.of(), Duration.ZERO),
                new SystemInfo(
                        name,
                        title,
                        version(),
                        List.of("one process that answers Tenure's client protocol " + when + ", one SDK client"),
                        List.of()));
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static String version() {
        return TenureVersion.current();
    }

    private List<String> drive(String addresses) {
        return Programs.java(jvmOptions, benchJar, "drive", "--cluster", addresses);
    }

    private Prepared peer(String name, Path directory) throws IOException, InterruptedException {
        if (!Files.isRegularFile(peersJar)) {
            throw new UnavailableException("peers.jar is missing; build it with: mvn -Ppeers package -DskipTests");
        }
        String ports = FreePorts.find(PORTS).stream().map(Object::toString).collect(Collectors.joining(","));
        List<String> command = Programs.java(jvmOptions, peersJar, "plan", name, directory.toString(), ports);
        command.addAll(jvmOptions);
        Path errors = directory.resolve("plan.err");
        Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        String response = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new UnavailableException(Files.readString(errors).strip());
        }
        JsonNode plan = DriverProcess.parse(response);
        if (plan.has("unavailable")) {
            throw new UnavailableException(plan.get("unavailable").asString());
        }
        List<List<String>> nodes = new ArrayList<>();
        plan.get("nodes").forEach(node -> nodes.add(strings(node)));
        return new Prepared(
                new ComparedProcesses(
                        directory,
                        nodes,
                        strings(plan.get("driver")),
                        strings(plan.get("folders_elsewhere")).stream()
                                .map(Path::of)
                                .toList(),
                        Duration.ofSeconds(plan.get("restart_seconds").asInt())),
                new SystemInfo(
                        name,
                        plan.get("title").asString(),
                        plan.get("version").asString(),
                        strings(plan.get("settings")),
                        strings(plan.get("caveats"))));
    }

    private static List<String> strings(JsonNode array) {
        List<String> strings = new ArrayList<>();
        array.forEach(element -> strings.add(element.asString()));
        return strings;
    }

    /** Returns whether this system runs this load. */
    static boolean runs(String name, LoadSpec spec) {
        if (spec == LoadSpec.Q64) {
            return name.equals(TENURE);
        }
        if (spec.hasLargeValues()) {
            return isTenure(name) || (isPeer(name) && spec == spec.ofOtherSystems());
        }
        if (spec.workload() == Workload.CAS) {
            return isTenure(name) || PEERS_WITH_COMPARE_AND_SET.contains(name);
        }
        if (spec == LoadSpec.COLD1024) {
            return !isBaseline(name);
        }
        if (name.equals(SYNCING_ECHO)) {
            return Row.ALL.stream().anyMatch(row -> row.spec() == spec && row.baseline() == Row.Baseline.SYNCING_ECHO);
        }
        if (name.equals(ECHO) && spec.opsPerSecond() > 0) {
            return Row.ALL.stream()
                    .anyMatch(row -> row.spec() == spec && row.baseline() == Row.Baseline.ECHO_AND_FSYNC);
        }
        return spec.isLoad() || !name.equals(ECHO);
    }

    /** Returns whether the system is one of the echo servers. */
    static boolean isBaseline(String name) {
        return name.equals(ECHO) || name.equals(SYNCING_ECHO);
    }

    /** Returns whether the system is a store other than Tenure. */
    static boolean isPeer(String name) {
        return !isBaseline(name) && !isTenure(name);
    }
}
