package io.tenure.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.measure.Programs;
import io.tenure.transport.FreePorts;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Starts three nodes and a client of each Java system, and checks that writes and reads succeed. */
final class PeersIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"aeron", "aeron-shared", "jraft", "jraft-quorum", "ratis", "ratis-eager", "zookeeper"})
    void eachSystemServesWritesAndReads(String name) throws Exception {
        JsonNode plan = plan(name);
        try {
            for (JsonNode command : plan.get("nodes")) {
                NodeProcess node = new NodeProcess(strings(command), directory.resolve("node" + nodes.size() + ".out"));
                nodes.add(node);
                node.start();
            }
            drive(strings(plan.get("driver")));
        } finally {
            for (NodeProcess node : nodes) {
                node.kill();
            }
            for (String elsewhere : strings(plan.get("folders_elsewhere"))) {
                Directories.remove(Path.of(elsewhere));
            }
        }
    }

    private void drive(List<String> command) throws Exception {
        Process driver = new ProcessBuilder(command)
                .redirectError(directory.resolve("driver.err").toFile())
                .start();
        try (BufferedReader responses = driver.inputReader(StandardCharsets.UTF_8)) {
            try (BufferedWriter commands = driver.outputWriter(StandardCharsets.UTF_8)) {
                commands.write("ready 60\npreload 100\nload SET 8 0.2 0.5\nload GET 8 0.2 0.5 0 2\nleader\n");
            }
            List<JsonNode> output = new ArrayList<>();
            for (String line : responses.lines().toList()) {
                output.add(JSON.readTree(line));
            }
            assertThat(output).hasSize(9).noneMatch(response -> response.has("error"));
            assertThat(output.get(4).get("ops").asLong()).isPositive();
            assertThat(output.get(4).get("errors").asLong()).isZero();
            assertThat(output.get(7).get("ops").asLong()).isPositive();
            assertThat(output.get(8).get("leader").asInt()).isBetween(0, ClusterLayout.NODES - 1);
        } finally {
            driver.destroyForcibly().waitFor();
        }
    }

    @Test
    void anUnknownSystemIsRejectedWithAOneLineError() throws Exception {
        Path errors = directory.resolve("err");
        Process peers = new ProcessBuilder(program("plan", "nosuch", directory.toString(), ports()))
                .redirectError(errors.toFile())
                .start();
        assertThat(peers.waitFor()).isEqualTo(1);
        assertThat(Files.readAllLines(errors)).singleElement().asString().startsWith("no system is called nosuch");
    }

    private JsonNode plan(String name) throws Exception {
        Process peers = new ProcessBuilder(
                        program("plan", name, directory.toString(), ports(), "-Xmx256m", "-XX:+UseSerialGC"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        JsonNode plan = JSON.readTree(peers.getInputStream());
        assertThat(peers.waitFor()).isZero();
        return plan;
    }

    private static String ports() throws Exception {
        return FreePorts.find(24).stream().map(Object::toString).collect(Collectors.joining(","));
    }

    private static List<String> program(String... arguments) {
        return Programs.java(List.of(), Path.of("target/peers.jar"), arguments);
    }

    private static List<String> strings(JsonNode array) {
        List<String> strings = new ArrayList<>();
        array.forEach(element -> strings.add(element.asString()));
        return strings;
    }
}
