package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.NodeOutput;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three node processes loses its data directory or its metadata. DirectoryCopiesTest covers old copies. */
final class RejoinIT {
    private static final String RECOVERY_HINT = "run \"tenure rejoin --conf FILE\" there";

    @TempDir
    Path folder;

    private ProcessCluster cluster;
    private TenureClient client;
    private int leader;
    private int node;

    @BeforeEach
    void start() throws Exception {
        cluster = new ProcessCluster(ClassArchive.plan(3, folder, "lan"));
        leader = cluster.startAndAwaitLeader().id();
        node = (leader + 1) % 3;
        client = TenureClient.connect(cluster.addresses());
        client.set("a", "1");
        cluster.awaitEqual(Await.TIMEOUT);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aNodeWithAWipedDataDirectoryIsRefusedUntilItRejoins() throws Exception {
        cluster.terminate(node);
        Directories.remove(cluster.dataFolder(node));
        cluster.start(node);
        awaitLine(node, "connected with a different data directory than before", RECOVERY_HINT);
        awaitLine(
                leader,
                "refused a peer from",
                "node " + node + " connected with a different data directory",
                RECOVERY_HINT);
        client.set("b", "2");
        assertThat(cluster.log(node).lastIndex())
                .as("the refused node receives no entries")
                .isZero();

        ClusterPlan.CommandResult running = cluster.rejoin(node);
        assertThat(running.exitCode()).isEqualTo(1);
        assertThat(running.output()).hasSize(1).allMatch(line -> line.contains("is in use by process"));

        cluster.terminate(node);
        rejoin();
        assertThat(client.get("b")).hasValue("2");
    }

    @Test
    void withoutMetadataANodeRejoinsByItself() throws Exception {
        cluster.terminate(node);
        for (String name : List.of("metadata.txt", "metadata.copy.txt")) {
            Path file = cluster.dataFolder(node).resolve(name);
            byte[] bytes = Files.readAllBytes(file);
            bytes[20] ^= 1;
            Files.write(file, bytes);
        }
        cluster.start(node);
        awaitLine(node, "node " + node + " has rejoined");
        client.set("b", "2");
        cluster.awaitEqual(Await.TIMEOUT);
    }

    private void rejoin() throws Exception {
        ClusterPlan.CommandResult done = cluster.rejoin(node);
        assertThat(done.exitCode()).as(done.toString()).isZero();
        assertThat(done.output()).anyMatch(line -> line.contains("is kept as " + cluster.dataFolder(node) + ".old-1"));
        cluster.start(node);
        cluster.awaitCaughtUp(node, Await.TIMEOUT);
        awaitLine(node, "node " + node + " has rejoined");
        cluster.awaitEqual(Await.TIMEOUT);
        Path metadata = cluster.dataFolder(node).resolve("metadata.txt");
        Await.until(() -> holds(metadata, "\nrejoining false\n"), () -> "that it has rejoined, in " + metadata);
    }

    /** Waits until the node has printed a line that contains all these parts. */
    private void awaitLine(int id, String... parts) throws InterruptedException {
        NodeOutput output = NodeOutput.fromStart(cluster, id);
        Await.until(
                () -> output.hasLine(parts),
                () -> "a line with " + List.of(parts) + " of node " + id + " in\n" + String.join("\n", output.lines()));
    }

    private static boolean holds(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
