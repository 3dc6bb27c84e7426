package io.tenure.deploy.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.manual.Markdown;
import io.tenure.manual.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of README.md with the jars of this build, and checks that the commands on other pages exist. The
 * script {@code .ci/check-quick-start} runs the quick start in an unbuilt checkout.
 */
final class ReadmeIT {
    private static final int NODES = 3;

    /** The Redis Cluster port of node 1. The test occupies it, because the quick start must work without it. */
    private static final int TAKEN_PORT = 7271;

    private static final List<String> PARTS = List.of(
            "pom.xml",
            "deploy/bin",
            "deploy/build.sh",
            "deploy/jvm.options",
            "deploy/lib",
            "deploy/local",
            "deploy/pom.xml",
            "protocol/pom.xml",
            "protocol/src/main",
            "node/pom.xml",
            "node/src/main",
            "node/target/node.jar",
            "client/pom.xml",
            "client/src/main",
            "client/target/kv.jar");

    private static final Pattern NEW_LEADER = Pattern.compile("Node \\d+ became the leader");
    private static final Pattern METRIC = Pattern.compile("\\b(?:tenure|process)_\\w+");

    @TempDir
    Path scratch;

    @Test
    void theQuickStartRunsUnchanged() throws Exception {
        Path copy = scratch.resolve("tenure");
        for (String part : PARTS) {
            copy(Repository.ROOT.resolve(part), copy.resolve(part));
        }
        String script = Readme.read().blockAfter("<!-- quick start: tested -->", "sh");
        try (DefaultPorts ports = new DefaultPorts()) {
            assertThat(ports.inUse())
                    .as("ports that the quick start needs, but another program uses")
                    .isEmpty();
            try (ServerSocket taken = new ServerSocket(TAKEN_PORT, 1, InetAddress.getLoopbackAddress())) {
                String javaHome = ClassArchive.javaHome(scratch.resolve("jdk"), ClassArchive.NODE, ClassArchive.KV);
                Map<String, String> java = environment(javaHome, javaHome + "/bin");
                Shell shell = Shell.run(copy, scratch.resolve("out"), java, List.of("bash", "-e", "-c", script));
                checkQuickStart(shell);
                assertThat(shell.output())
                        .containsPattern("up.sh: warning: node 1: .*" + taken.getLocalPort() + ".*redis.clusterPort")
                        .contains(
                                "redis-cli -p 7260 set name1 Sam",
                                "curl 127.0.0.1:7280/keys/name1",
                                "http://127.0.0.1:7280/ui/");
                checkEtcdClient(copy, shell.output().contains("so --endpoints is optional"));
                checkSdkExample();
                checkFirstProgram(copy);
                // The reader's shell keeps the PATH that the quick start has set.
                Map<String, String> withKv = environment(javaHome, copy + "/deploy/bin:" + javaHome + "/bin");
                checkOtherClients(copy, withKv);
                checkTransactionAtATerminal(copy, withKv);
                checkMetricsAreServed();
                checkLeaderCrash(copy, withKv);
                checkChangesOfTheRunningCluster(copy, java);
                assertThat(Shell.run(copy, scratch.resolve("down"), List.of("deploy/local/down.sh"))
                                .output())
                        .contains("node 0 stopped", "node 2 stopped", "node 3 stopped");
                checkNodeStartedByHand(copy);
            } finally {
                if (Files.exists(copy.resolve("assignment"))) {
                    Shell.run(copy, scratch.resolve("down"), List.of("deploy/local/down.sh"));
                }
            }
            assertThat(ports.inUse()).as("still listening after down.sh").isEmpty();
        }
        assumeTrue(
                Shell.has("redis-cli") && Shell.has("curl") && Shell.has("etcdctl"),
                "no redis-cli, curl or etcdctl on this machine; all other lines have run");
    }

    /** The JDK of the test supplies a class archive, so kv gets a cache directory that it cannot create. */
    private Map<String, String> environment(String javaHome, String path) {
        String cache = scratch.resolve("out/cache").toString();
        return Map.of("JAVA_HOME", javaHome, "PATH", path, "XDG_CACHE_HOME", cache, "no_proxy", "*");
    }

    private void checkLeaderCrash(Path copy, Map<String, String> java) throws Exception {
        List<String> lines = Readme.read()
                .blockAfter("<!-- leader crash: tested -->", "sh")
                .lines()
                .toList();
        String script = String.join("\n", lines.subList(0, lines.size() - 1));
        Shell crash = Shell.run(copy, scratch.resolve("out"), java, List.of("bash", "-e", "-c", script));
        assertThat(crash.exitCode()).as(crash.output()).isZero();
        assertThat(crash.output().lines()).contains("Drake");
        assertThat(NEW_LEADER
                        .matcher(crash.output())
                        .results()
                        .map(MatchResult::group)
                        .distinct())
                .as(crash.output())
                .hasSizeGreaterThan(1);

        Shell changed =
                Shell.run(copy, scratch.resolve("out"), java, List.of("deploy/local/up.sh", "--profile", "geo"));
        assertThat(changed.output())
                .contains("running with another choice for --profile")
                .doesNotContain("started");
        Shell restart =
                Shell.run(copy, scratch.resolve("out"), java, List.of("bash", "-c", lines.get(lines.size() - 1)));
        assertThat(restart.exitCode()).as(restart.output()).isZero();
        assertThat(restart.output())
                .containsOnlyOnce(" started\n")
                .contains("redis-cli -p 7260")
                .doesNotContain("stopped", "UNREACHABLE");
    }

    /** If another program has etcd's usual port, the commands must not write to it. */
    private void checkEtcdClient(Path copy, boolean hasUsualPort) throws Exception {
        Map<String, String> environment =
                hasUsualPort ? Map.of("no_proxy", "*") : Map.of("no_proxy", "*", "ETCDCTL_ENDPOINTS", "127.0.0.1:7290");
        String script = Readme.read().blockAfter("<!-- etcd's client: tested -->", "sh");
        if (Shell.has("etcdctl")) {
            Shell shell = Shell.run(copy, scratch.resolve("out"), environment, List.of("bash", "-e", "-c", script));
            assertThat(shell.exitCode()).as(shell.output()).isZero();
            assertThat(shell.output().lines()).containsSubsequence("OK", "name1", "Sam", "name6", "Lin");
        }
    }

    private void checkSdkExample() throws Exception {
        Path program = Files.writeString(
                scratch.resolve("Example.java"),
                "import io.tenure.client.*; class Example { public static void main(String[] arguments) {\n%s}}"
                        .formatted(Readme.read().blockAfter("## Use it", "java")));
        String classPath = Repository.ROOT.resolve("client/target/kv.jar").toString();
        Shell shell = Shell.run(
                scratch,
                scratch.resolve("out"),
                List.of("java", "-XX:TieredStopAtLevel=1", "-cp", classPath, program.toString()));
        assertThat(shell.exitCode()).as(shell.output()).isZero();
        assertThat(shell.output().lines()).contains("hello");
    }

    private void checkFirstProgram(Path copy) throws Exception {
        Markdown page = Readme.read("docs/java-sdk.md");
        Files.writeString(copy.resolve("Hello.java"), page.blockAfter("## A first program", "java"));
        String command = page.blockAfter("Start three local nodes", "sh").replace(" lib/", " client/target/");
        Shell shell = Shell.run(copy, scratch.resolve("out"), List.of("bash", "-c", command));
        assertThat(shell.exitCode()).as(shell.output()).isZero();
        assertThat(shell.output().lines()).contains("Hello, Sam");
    }

    private void checkNodeStartedByHand(Path copy) throws Exception {
        Path output = scratch.resolve("node.out");
        String command = Readme.read().blockAfter("### Start a node yourself", "sh");
        Process node = new ProcessBuilder("bash", "-c", "exec " + command)
                .directory(copy.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Await.until(() -> !node.isAlive() || DefaultPorts.isInUse(7200), () -> "node 0 to listen");
            assertThat(node.isAlive()).as(Files.readString(output)).isTrue();
            try (TenureClient client =
                    TenureClient.connect(ClientOptions.of("127.0.0.1:7200").withTimeout(Duration.ofMinutes(1)))) {
                client.set("greeting", "hello");
                assertThat(client.get("greeting")).contains("hello");
            }
            assertThat(Files.readString(output)).doesNotContain("tunnel");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private void checkChangesOfTheRunningCluster(Path copy, Map<String, String> java) throws Exception {
        String script = Readme.read("deploy/local/README.md").blockAfter("# A local cluster", "sh");
        Shell shell = Shell.run(copy, scratch.resolve("out"), java, List.of("bash", "-e", "-c", script));
        assertThat(shell.exitCode()).as(shell.output()).isZero();
        assertThat(shell.output())
                .containsPattern("\n3 +VOTER ")
                .containsSubsequence(
                        "node 3 started", "node 1 is stopped, and its data is deleted", "node 3 stopped", "LEADER")
                .doesNotContain("node 1 started", "old file");
    }

    private void checkOtherClients(Path copy, Map<String, String> environment) throws Exception {
        List<String> lines = Readme.read()
                .blockAfter("<!-- other clients: tested -->", "sh")
                .lines()
                .toList();
        List<String> answers = List.of("OK", "Drake", "\"revision\"", "Grace", "name5", "1\n1\n");
        assertThat(lines).hasSameSizeAs(answers);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("kv ") || Shell.has(line.substring(0, line.indexOf(' ')))) {
                Shell shell = Shell.run(copy, scratch.resolve("out"), environment, List.of("bash", "-c", line));
                assertThat(shell.output()).as(line).contains(answers.get(i));
                assertThat(shell.exitCode()).as(line).isZero();
            }
        }
    }

    private void checkTransactionAtATerminal(Path copy, Map<String, String> environment) throws Exception {
        if (Shell.has("script")) {
            String txn = "kv --timeout 1m txn set t ab append t c get t delete t delete t get t add n 1";
            Shell shell =
                    Shell.run(copy, scratch.resolve("out"), environment, List.of("script", "-qec", txn, "/dev/null"));
            assertThat(shell.output().lines())
                    .containsSequence(
                            "set 't': OK",
                            "append 't': the length is now 3",
                            "get 't': abc",
                            "delete 't': deleted",
                            "delete 't': was absent",
                            "get 't': (absent)",
                            "add 'n': now 1");
        }
    }

    /** This check is here because it needs a running cluster. bench/alerts.sh checks that the alerts fire. */
    private static void checkMetricsAreServed() throws IOException {
        List<String> served;
        try (InputStream metrics =
                URI.create("http://127.0.0.1:7280/metrics").toURL().openStream()) {
            served = new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("[{ ].*", ""))
                    .toList();
        }
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            String text = Files.readString(
                    Repository.ROOT.resolve("deploy/monitoring").resolve(file));
            // The backup timer writes its own metric, which MonitoringTest checks.
            assertThat(METRIC.matcher(text)
                            .results()
                            .map(MatchResult::group)
                            .filter(name -> !name.startsWith("tenure_backup_last_success_")))
                    .as("the metrics that %s names", file)
                    .isNotEmpty()
                    .isSubsetOf(served);
        }
    }

    private static void checkQuickStart(Shell shell) {
        String output = shell.output();
        assertThat(shell.exitCode()).as(output).isZero();
        assertThat(output).doesNotContain("Building").contains("LEADER");
        assertThat(output.lines()).as("the output of get name1").contains("Sam");
        IntStream.range(0, NODES).forEach(id -> {
            assertThat(output.lines().filter(line -> line.startsWith("assignment/logs_node_" + id + "/logs.txt:")))
                    .extracting(line -> line.substring(line.indexOf(':') + 1).replaceFirst(" \\d+$", " <term>"))
                    .containsExactly(
                            "SET name1 Sam <term>", "SET name2 Drake <term>", "SET name3 Aujla\\sSingh <term>");
        });
    }

    @Test
    void documentedCommandsUseOnlyExistingFilesAndOptions() throws Exception {
        assertThat(Readme.commands("docs/internals/testing.md")).hasSizeGreaterThan(10);
        CommandLines check = new CommandLines(scratch.resolve("help"));
        SoftAssertions softly = new SoftAssertions();
        for (String file : Readme.pages()) {
            for (String command : Readme.commands(file)) {
                softly.assertThat(check.problem(command))
                        .as(file + ": " + command)
                        .isEmpty();
            }
        }
        softly.assertAll();
    }

    /** Preserves the modification times, so that up.sh does not rebuild the jars. */
    private static void copy(Path from, Path to) throws IOException {
        assertThat(from).as("needed by the quick start").exists();
        Files.createDirectories(to.getParent());
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
