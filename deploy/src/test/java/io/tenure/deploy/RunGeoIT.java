package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs each mode of bench/run-geo.sh with the jars of this build. The runs are too short for meaningful figures. */
@Tag("measuring")
final class RunGeoIT {
    private static final String SHORT = " --seconds 0.5 --warmup 0.2 --rate 50 --out out";
    /** Eight kinds of operations are measured in each of three regions. */
    private static final int FIGURES = 24;

    /** Five kinds of operations are measured in each of three regions. */
    private static final int FIGURES_WITH_READ_LEASES = 15;

    private static final String NODE = " --jvm '-Xmx128m -XX:TieredStopAtLevel=1'";

    @TempDir
    Path scratch;

    private LoopbackHosts hosts;

    @AfterEach
    void stop() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void aLocalRunEmulatesTheLatencyMatrix() throws Exception {
        Files.writeString(
                scratch.resolve("near.matrix"),
                "a a rtt=0.2\nb b rtt=0.2\nc c rtt=0.2\na b rtt=20\na c rtt=30\nb c rtt=25 jitter=1 # some\n");

        Shell run = Shell.bash(
                scratch,
                Map.of("JAVA_HOME", ClassArchive.javaHome(scratch.resolve("jdk"), ClassArchive.BENCH)),
                "\"$repo\"/bench/run-geo.sh --local near.matrix --leader a --read-leases c"
                        + " --faults transfer,holder --fault-seconds 4" + " --jvm-options '-XX:TieredStopAtLevel=1 "
                        + ClassArchive.NODE.optionIn(scratch) + "'"
                        // A busy machine can delay every read of a half-second window.
                        + SHORT.replace("--seconds 0.5", "--seconds 3"));
        assertThat(run.exitCode()).as(run.output()).isZero();
        JsonNode results = results();
        assertThat(results.at("/machine/JVM options of the nodes").asString())
                .startsWith("-XX:InitialRAMPercentage=3 ");
        assertThat(results.at("/systems/0/leader").asString()).isEqualTo("a");
        assertThat(results.at("/systems/0/figures"))
                .hasSize(FIGURES_WITH_READ_LEASES)
                .allSatisfy(figures -> {
                    assertThat(figures.get("operations").asLong()).isPositive();
                    double toLeader = figures.get("region").asString().equals("a") ? 0 : 20;
                    double p50 = figures.get("p50Millis").asDouble();
                    String line = figures.get("line").asString();
                    if (line.equals("SET")) {
                        assertThat(p50).as("waits for the holder: %s", figures).isGreaterThanOrEqualTo(toLeader + 30);
                    } else if (line.equals("GET quorum")) {
                        assertThat(p50).as("%s", figures).isGreaterThanOrEqualTo(toLeader + 20);
                    } else if (figures.get("region").asString().equals("c") || line.startsWith("GET bounded")) {
                        assertThat(shortestMillis(figures))
                                .as("of the nearest node: %s", figures)
                                .isLessThan(20);
                    } else {
                        assertThat(p50).as("%s", figures).isGreaterThanOrEqualTo(toLeader);
                    }
                });
        assertThat(results.at("/systems/0/timelines"))
                .hasSize(2)
                .allSatisfy(timeline ->
                        assertThat(timeline.get("leader").asString()).isEqualTo("a"));
        assertThat(results.at("/systems/0/timelines/0/nextLeader").asString()).isEqualTo("b");
        assertThat(results.at("/systems/0/timelines/1/description").asString()).contains("follower in c");
        assertThat(results.at("/goals"))
                .isNotEmpty()
                .allSatisfy(goal -> assertThat(goal.get("measured").isNumber()).isTrue());
        assertThat(run.output())
                .contains("kill -9 of a holder: time until writes resume", "goals of read leases are met");
    }

    @Test
    void hostsOfAnInventoryAreMeasuredAndLeftAsTheyWere() throws Exception {
        startHosts();
        hosts.writeInventory();
        hosts.all()
                .get(1)
                .provide(
                        "java",
                        "case \"$*\" in *geo-client*) echo '12:00:00.000 WARN a log line' ;; esac\n"
                                + ClassArchive.javaScript(ClassArchive.values()));
        String folder = scratch.resolve("tenure-geo").toString();
        String output = hosts.good(
                "\"$repo\"/bench/run-geo.sh --inventory inventory --leader region-1 --base-port " + hosts.basePort()
                        + " --dir " + folder + " --faults crash --fault-seconds 1" + SHORT + NODE,
                Map.of());
        assertThat(output).contains("the leader goes to region-1", "## Tenure, leader in region-1", "WARN a log line");
        assertThat(results().at("/systems/0/figures")).hasSize(FIGURES);
        assertThat(results().at("/systems/0/troubles")).isEmpty();
        assertThat(results().at("/plan/load").asString()).isEqualTo("windows of 0.5 s after 0.2 s of warm-up");
        assertThat(results().at("/systems/0/timelines")).hasSize(1).allSatisfy(timeline -> {
            assertThat(timeline.get("leader").asString()).isEqualTo("region-1");
            assertThat(timeline.get("nextLeader").asString())
                    .startsWith("region-")
                    .isNotEqualTo("region-1");
            assertThat(timeline.get("regions")).hasSize(6).allSatisfy(seen -> {
                assertThat(seen.get("gapMillis").asDouble()).isBetween(0.1, 4_000.0);
                assertThat(seen.get("errors").asLong()).isZero();
            });
        });
        assertThat(hosts.clientPorts()).noneMatch(LoopbackHost::isTaken);
        assertThat(Path.of(folder)).doesNotExist();

        Files.writeString(scratch.resolve("twice"), "0 here 127.0.0.1\n1 here 127.0.0.1\n");
        Shell refused = hosts.run("\"$repo\"/bench/run-geo.sh --inventory twice", Map.of());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("twice: region here stands there twice; a node in each");
    }

    @Test
    void aGcpRunCreatesMachinesAndDeletesThemOnlyOnRequest() throws Exception {
        startHosts();
        provideMachines();
        Files.writeString(scratch.resolve("project"), "p-12345\n");
        Map<String, String> environment = Map.of(
                "GCLOUD_STANDIN", scratch.toString(),
                "PATH", Repository.ROOT.resolve("deploy/gcp/test").toString());
        String run = "\"$repo\"/bench/run-geo.sh --gcp --name tenure --user " + hosts.user() + " --base-port "
                + hosts.basePort() + " --faults silence --fault-seconds 4" + SHORT + NODE;
        Map<String, String> mistakes = Map.of(
                " --leader nowhere", "there is no host in region nowhere",
                " --read-leases nowhere", "--read-leases takes all, or some of us-east1, ",
                " --zones us-east1-b,us-east1-c", "each node needs a region of its own");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            Shell refused = hosts.run(run + mistake.getKey(), environment);
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.output()).contains(mistake.getValue());
            assertThat(scratch.resolve("calls")).as("calls of gcloud").doesNotExist();
        }

        String output =
                hosts.good(run + " --early-commit --read-lease-prefix config/ --seconds 2 --warmup 0", environment);
        assertThat(output)
                .contains(
                        "node 2 stopped",
                        "the machines are still there, and cost money; this deletes them: deploy/gcp/cluster.sh");
        assertThat(results().at("/systems/0/figures"))
                .filteredOn(figures -> figures.get("line").asString().startsWith("GET of leased keys"))
                .hasSize(6);
        assertThat(results().at("/goals"))
                .isNotEmpty()
                .allSatisfy(goal -> assertThat(goal.get("measured").isNumber())
                        .as("%s", goal)
                        .isTrue());
        assertThat(hosts.all().get(0).root().resolve("etc/tenure/node0.yaml"))
                .content()
                .contains("earlyCommit: true");
        assertThat(hosts.all().get(0).root().resolve("var/lib/tenure/logs_node_0/configuration.txt"))
                .content()
                .containsIgnoringCase("prefix");
        assertThat(results().at("/systems/0/timelines")).hasSize(1);
        assertThat(hosts.clientPorts()).noneMatch(LoopbackHost::isTaken);
        assertThat(scratch.resolve("things")).isNotEmptyFile();

        hosts.all().get(0).provide("java", "exit 1");
        Shell failed = hosts.run(run + " --delete", environment);
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.output()).contains("needs Java 25 or later");
        assertThat(scratch.resolve("things"))
                .as("nothing that costs money is left after a failure")
                .isEmptyFile();
    }

    @Test
    void measurementsAreKeptIfTheRunFails() throws Exception {
        String script = """
                . "$repo"/deploy/ssh/common.sh; . "$repo"/bench/geo-hosts.sh
                results=results out=out; mkdir results; echo measured > results/a.load.json; tidy_up
                """;
        Shell ended = Shell.bash(scratch, Map.of(), script);
        assertThat(ended.output()).contains("out/clients");
        assertThat(scratch.resolve("out/clients/a.load.json")).hasContent("measured");
    }

    /** Returns the minimum latency, which a busy machine affects least. */
    private static double shortestMillis(JsonNode figures) throws Exception {
        byte[] histogram = Base64.getDecoder().decode(figures.get("histogram").asString());
        return Histogram.decodeFromCompressedByteBuffer(ByteBuffer.wrap(histogram), 0)
                        .getMinValue()
                / 1e6;
    }

    /** Prepares the hosts to act as the machines that the fake gcloud creates. */
    private void provideMachines() throws Exception {
        for (LoopbackHost host : hosts.all()) {
            host.provideSystemd();
            // These commands make the startup script see a blank disk.
            host.provide("blkid", "exit 2");
            host.provide("mkfs.ext4", "printf 'mkfs %s\\n' \"$*\" >> \"$TENURE_PREFIX/disk\"");
            host.provide("mountpoint", "exit 1");
            host.provide("mount", "printf 'mount %s\\n' \"$*\" >> \"$TENURE_PREFIX/disk\"");
            Path disk = host.root().resolve("dev/disk/by-id/google-tenure-data");
            Files.createDirectories(disk.getParent());
            Files.createFile(disk);
        }
    }

    private void startHosts() throws Exception {
        assumeTrue(LoopbackHost.isPossible(), "no sshd on this machine; install openssh-server");
        hosts = new LoopbackHosts(scratch);
    }

    private JsonNode results() throws Exception {
        Path out = scratch.resolve("out");
        assertThat(out.resolve("geo.md")).isNotEmptyFile();
        assertThat(out.resolve("geo.png")).isNotEmptyFile();
        assertThat(out.resolve("geo.hlog")).content().contains("Tag=Tenure/SET/");
        return new ObjectMapper().readTree(Files.readString(out.resolve("geo.json")));
    }
}
