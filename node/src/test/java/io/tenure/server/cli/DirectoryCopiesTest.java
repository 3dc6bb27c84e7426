package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.ClusterStatus;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on real disks and sockets, whose operator copies, restores and discards their data directories. */
@Tag("full")
@Timeout(120)
final class DirectoryCopiesTest {
    @TempDir
    Path root;

    private final Map<String, TenureNode> running = new TreeMap<>();
    private int size;
    private List<Integer> ports;
    private TenureClient client;

    private void startCluster(int members) throws IOException {
        size = members;
        ports = FreePorts.find(12);
        for (int id = 0; id < size; id++) {
            start("data", id);
        }
        client = TenureClient.connect(ClientOptions.of(addresses()).withTimeout(Await.TIMEOUT));
        writeToAll("old");
    }

    @AfterEach
    void stopCluster() {
        client.close();
        running.values().forEach(TenureNode::close);
    }

    @Test
    void clonesOfTwoMembersExitAndTheOriginalsRemainMembers() throws Exception {
        startCluster(3);
        for (int id = 1; id < 3; id++) {
            int cloned = id;
            copy("data", "clone", id);
            Throwable failure = start("clone", id).awaitStop();
            stop("clone", id);

            assertThat(failure).hasMessageContaining("another process is already running as node " + id);
            assertThatThrownBy(() -> start("clone", cloned)).hasMessage(failure.getMessage());
            assertThat(TenureRun.of("--check", "--conf", settings("clone", id)).exitCode())
                    .isEqualTo(1);
        }
        stop("data", 0);
        start("data", 0);

        writeToAll("new");
    }

    @Test
    void aNodeWithACopiedDataDirectoryStaysRefusedAfterARestartUntilItRejoins() throws IOException {
        startCluster(3);
        stop("data", 2);
        putBackOldCopy(1);
        startAndAwaitRefusal(1);
        stop("data", 0);
        stop("data", 1);
        start("data", 1);
        start("data", 2);

        awaitTrouble(2, "node 1 is refused until it rejoins");
        assertThat(KvRun.of(client, "status").out())
                .contains("FORMAT", "tenure rejoin")
                .containsPattern(" 6 +node 1 is refused until it rejoins");
        assertThat(report(1).orElseThrow().numbers()).containsEntry("refused", 1L);

        stop("data", 1);
        assertThat(TenureRun.of("verify", directory("data", 1).toString()).output())
                .contains("a peer has refused this directory");
        assertThat(rejoin(1).exitCode()).isZero();
        start("data", 0);
        start("data", 1);
        awaitTrouble(1, "is rejoining");
        assertThat(report(1).orElseThrow().numbers())
                .containsEntry("refused", 0L)
                .containsEntry("rejoining", 1L);
        assertThat(client.get("k")).hasValue("new");
        writeToAll("newer");
    }

    @Test
    void twoRefusedMembersOfFiveRejoinTogether() throws IOException {
        startCluster(5);
        for (int id : List.of(3, 4)) {
            putBackOldCopy(id);
        }
        for (int id : List.of(3, 4)) {
            startAndAwaitRefusal(id);
        }

        for (int id : List.of(3, 4)) {
            stop("data", id);
            TenureRun run = rejoin(id);
            assertThat(run.exitCode()).as(run.output()).isZero();
            start("data", id);
        }
        Await.until("both have rejoined", () -> hasRejoined(3) && hasRejoined(4));
        stop("data", 0);
        stop("data", 1);

        assertThat(client.get("k")).hasValue("new");
        writeToAll("newer");
    }

    @Test
    void recoverWorksWhileAMajorityRunsWithRefusedDataDirectories() throws IOException {
        startCluster(3);
        putBackOldCopy(1);
        putBackOldCopy(2);
        startAndAwaitRefusal(1);
        startAndAwaitRefusal(2);
        stop("data", 0);
        Path conf = Files.writeString(
                root.resolve("recovered.yaml"),
                ClusterWithPorts.yaml(0, "recovered", root.resolve("recovered"), ports.subList(6, 8), ""));

        TenureRun run = TenureRun.of(
                "recover",
                "--conf",
                conf.toString(),
                "--from",
                directory("data", 0).toString(),
                "--cluster",
                addresses());

        assertThat(run.exitCode()).as(run.output()).isZero();
        running.put("recovered", TenureNode.start(Settings.load(conf.toString())));
        try (TenureClient recovered = TenureClient.connect("127.0.0.1:" + ports.get(7))) {
            assertThat(recovered.get("k")).hasValue("new");
        }
    }

    @Test
    void rejoinKeepsAnIntactDirectoryThatTheMajorityNeeds() throws IOException {
        startCluster(3);
        stop("data", 2);
        stop("data", 1);

        TenureRun refused = rejoin(1);

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("node 2 does not respond", "Nothing was changed", "--force");
        assertThat(root.resolve("data/logs_node_1.old-1")).doesNotExist();
        assertThat(TenureRun.of("rejoin", "--force", "--conf", settings("data", 1))
                        .exitCode())
                .isZero();

        start("data", 1);
        assertThat(rejoin(2).output()).contains("node 1 is rejoining", "Nothing was changed");
    }

    @Test
    void rejoinDiscardsADirectoryThatIsOld() throws IOException {
        startCluster(3);
        putBackOldCopy(1);
        stop("data", 2);
        TenureRun old = rejoin(1);
        assertThat(old.exitCode()).as(old.output()).isZero();
        assertThat(old.output()).contains("Warning: node 2 does not respond");
    }

    @Test
    void rejoinOfOneMemberOfAHealthyClusterNeedsNoForce() throws IOException {
        startCluster(3);
        stop("data", 1);

        TenureRun run = rejoin(1);

        assertThat(run.exitCode()).isZero();
        assertThat(run.output()).doesNotContain("Warning");
    }

    /** Leaves the node stopped, with a directory that lacks its latest boot and write. */
    private void putBackOldCopy(int id) throws IOException {
        stop("data", id);
        copy("data", "copy", id);
        start("data", id);
        writeToAll("new");
        awaitBootIsKnownTo0(id);
        stop("data", id);
        Files.move(directory("data", id), root.resolve("lost" + id));
        copy("copy", "data", id);
    }

    private void awaitBootIsKnownTo0(int id) {
        Await.until(
                "node 0 has recorded the second boot",
                () -> contentOf(directory("data", 0).resolve("metadata.txt").toFile())
                        .lines()
                        .anyMatch(line -> line.matches("peer " + id + " \\d+ 2 .*")));
    }

    private void startAndAwaitRefusal(int id) throws IOException {
        start("data", id);
        Await.until(
                "the refusal is recorded",
                () -> Files.exists(directory("data", id).resolve("refused.txt")));
    }

    private void writeToAll(String value) {
        client.set("k", value);
        long index = IntStream.range(0, size).mapToLong(this::commitIndex).max().orElseThrow();
        Await.until(
                "all running nodes have the write",
                () -> IntStream.range(0, size)
                        .allMatch(id -> !running.containsKey("data" + id) || commitIndex(id) >= index));
    }

    private boolean hasRejoined(int id) {
        return report(id)
                .filter(report -> report.numbers().get("rejoining") == 0)
                .isPresent();
    }

    private long commitIndex(int id) {
        return report(id).map(ClusterStatus.Report::commitIndex).orElse(0L);
    }

    private void awaitTrouble(int id, String text) {
        Await.until(
                text,
                () -> report(id)
                        .filter(report -> report.trouble().contains(text))
                        .isPresent());
    }

    private Optional<ClusterStatus.Report> report(int id) {
        return client.status().nodes().stream()
                .filter(node -> node.id().orElse(-1) == id)
                .findAny()
                .flatMap(ClusterStatus.Node::report);
    }

    private TenureNode start(String dataDir, int id) throws IOException {
        TenureNode node = TenureNode.start(Settings.load(settings(dataDir, id)));
        running.put(dataDir + id, node);
        return node;
    }

    private void stop(String dataDir, int id) {
        running.remove(dataDir + id).close();
    }

    /** A clone listens on ports of its own. */
    private String settings(String dataDir, int id) throws IOException {
        List<Integer> members = IntStream.range(0, size)
                .mapToObj(each -> each == id && dataDir.equals("clone") ? 3 + id : each)
                .flatMap(machine -> ports.subList(2 * machine, 2 * machine + 2).stream())
                .toList();
        String text = ClusterWithPorts.yaml(id, "copies", root.resolve(dataDir), members, "");
        return Files.writeString(root.resolve(dataDir + id + ".yaml"), text).toString();
    }

    private String addresses() {
        return IntStream.range(0, size)
                .mapToObj(id -> "127.0.0.1:" + ports.get(2 * id + 1))
                .collect(Collectors.joining(","));
    }

    private Path directory(String dataDir, int id) {
        return root.resolve(dataDir).resolve("logs_node_" + id);
    }

    /**
     * Copies a data directory. The order of the files makes a copy of a running node as consistent as its directory
     * after a power failure.
     */
    private void copy(String from, String to, int id) throws IOException {
        Files.createDirectories(directory(to, id));
        for (String name : List.of("members.txt", "metadata.txt", "metadata.copy.txt", "logs.idx", "logs.txt")) {
            Files.copy(directory(from, id).resolve(name), directory(to, id).resolve(name));
        }
    }

    private TenureRun rejoin(int id) throws IOException {
        return TenureRun.of("rejoin", "--conf", settings("data", id));
    }
}
