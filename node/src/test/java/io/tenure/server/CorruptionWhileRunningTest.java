package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ReadMode;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;
import io.tenure.config.Settings;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flips bits in the files of running nodes. The scrubber must find the corruption, and the node must repair it from its
 * peers.
 */
@Tag("full")
class CorruptionWhileRunningTest {
    /** Enough writes for all three members to take a snapshot. */
    private static final int WRITES = 800;

    @TempDir
    private Path folder;

    private ClusterWithPorts cluster;
    private String everyLogBytes = "8 KiB";

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Settings.Threading.class)
    void aNodeRepairsItsFilesWhileItRuns(Settings.Threading threading) throws Exception {
        start(3, threading);
        try (TenureClient client = TenureClient.connect(cluster.addresses())) {
            fill(client);
            for (int node = 0; node < 3; node++) {
                awaitFile(node, "snapshot.txt");
            }
            // Every node is corrupted in turn, so this covers both the leader and followers.
            corruptAndAwaitRepair(0, "logs-1.txt", 1);
            corruptAndAwaitRepair(1, "logs-1.idx", 1);
            corruptAndAwaitRepair(2, "logs-1.txt", 1);
            corruptAndAwaitRepair(0, "snapshot.txt", 1);
            corruptAndAwaitRepair(1, "metadata.txt", 0);
            client.set("after", "all");
            for (int i = 0; i < WRITES; i++) {
                assertThat(client.get("key" + i)).contains("value" + i);
            }
            assertThat(client.get("after", ReadMode.QUORUM)).contains("all");
        }
        cluster.stopAll();
        for (int node = 0; node < 3; node++) {
            assertThat(JournalCheck.check(new FileDisk(), pathOf(node, "").toString())
                            .problems())
                    .isEmpty();
        }
    }

    @Test
    void theSmallFilesAreRepairedWithoutARestart() throws Exception {
        start(2, Settings.Threading.SHARED);
        awaitFile(0, "members.txt");
        Path members = pathOf(0, "members.txt");
        String good = Files.readString(members);
        flip(members, 0);
        Await.until("members.txt is repaired", () -> Files.readString(members), good::equals);
        assertThat(boots(0)).isOne();

        cluster.stopAll();
        flip(pathOf(0, "members.txt"), 0);
        Files.writeString(pathOf(0, "configuration.txt"), "x");
        assertThat(problems(0))
                .as("what the verify command reports")
                .anyMatch(problem -> problem.file().endsWith("members.txt") && problem.isRepairedAtStart())
                .anyMatch(problem -> problem.file().endsWith("configuration.txt") && problem.isRepairedAtStart());
    }

    /** Without an intact copy, the node must stop, leave the file unchanged, and name the corrupt line. */
    @Test
    void aSingleMemberStopsInsteadOfServingCorruptData() throws Exception {
        start(1, Settings.Threading.SHARED);
        fill(cluster.client());
        Path file = pathOf(0, "logs-1.txt");
        byte[] bad = flip(file, 40);
        CompletableFuture<Throwable> end = CompletableFuture.supplyAsync(
                () -> awaitFailure(cluster.running().get(0)));
        assertThat(end.get(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(file + ", line ")
                .hasMessageContaining("only member");
        assertThat(Files.readAllBytes(file)).isEqualTo(bad);
    }

    /** Closing must not wait for the stopped peers that the repair needs. */
    @Test
    void aNodeThatRepairsItselfCanBeClosed() throws Exception {
        start(3, Settings.Threading.SHARED);
        fill(cluster.client());
        cluster.stop(1);
        cluster.stop(2);
        flip(pathOf(0, "logs-1.txt"), 40);
        awaitPort(0, false);
        cluster.stop(0);
    }

    /** {@code start} must return before the repair ends, or the caller could not close the node. */
    @Test
    void aNodeThatRepairsItselfAtItsStartCanBeClosed() throws Exception {
        start(3, Settings.Threading.SHARED);
        fill(cluster.client());
        cluster.stopAll();
        flip(pathOf(0, "logs-1.txt"), 40);
        CompletableFuture.runAsync(() -> cluster.start(0)).get(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        TenureNode node = cluster.running().get(0);
        assertThat(node.clientPort()).isEqualTo(cluster.clientPort(0));
        node.close();
        assertThat(node.awaitStop()).isNull();
    }

    /** Each member's error must also explain how to recover. */
    @Test
    void allNodesStopIfEveryCopyOfAnEntryIsCorrupt() throws Exception {
        everyLogBytes = "1 GiB"; // Prevents snapshots, from which a node could repair its log.
        start(3, Settings.Threading.SHARED);
        fill(cluster.client());
        cluster.stopAll();
        byte[] good = Files.readAllBytes(pathOf(1, "logs-1.txt"));
        for (int id = 0; id < 3; id++) {
            flip(pathOf(id, "logs-1.txt"), 40);
        }
        cluster.startAll();
        for (int id = 0; id < 3; id++) {
            TenureNode node = cluster.running().get(id);
            Throwable end = CompletableFuture.supplyAsync(() -> awaitFailure(node))
                    .get(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(end)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining(pathOf(id, "logs-1.txt") + ", line ")
                    .hasMessageContaining("No member can provide entry ")
                    .hasMessageContaining("node " + (id + 1) % 3 + ": its copy is corrupt too")
                    .hasMessageContaining("node " + (id + 2) % 3 + ": its copy is corrupt too")
                    .hasMessageContaining("To recover: restore an intact copy");
        }
        cluster.stopAll();
        Files.write(pathOf(1, "logs-1.txt"), good);
        cluster.startAll();
        try (TenureClient client = TenureClient.connect(cluster.addresses())) {
            assertThat(client.get("key0")).contains("value0");
        }
    }

    /**
     * Copies and truncates the logs of all running nodes, as logrotate does. The nodes must restore them from the
     * copies.
     */
    @Test
    void aLogThatIsRotatedByMistakeIsRestored() throws Exception {
        start(3, Settings.Threading.SHARED);
        try (TenureClient client = TenureClient.connect(cluster.addresses())) {
            fill(client);
            client.set("last", "one");
            for (int id = 0; id < 3; id++) {
                int node = id;
                Await.until(
                        "node " + node + " has written all",
                        () -> currentLog(node),
                        log -> log.contains("SET last one "));
            }
            for (int node = 0; node < 3; node++) {
                Files.copy(pathOf(node, "logs.txt"), pathOf(node, "logs.txt.1"));
                Files.newByteChannel(pathOf(node, "logs.txt"), StandardOpenOption.WRITE)
                        .truncate(0)
                        .close();
            }
            for (int id = 0; id < 3; id++) {
                int node = id;
                Await.until("the log of node " + node + " is whole", () -> problems(node), List::isEmpty);
                awaitPort(node, true);
            }
            client.set("after", "all");
            assertThat(client.get("key" + (WRITES - 1))).contains("value" + (WRITES - 1));
        }
        for (int node = 0; node < 3; node++) {
            assertThat(pathOf(node, "metadata.txt")).content().contains("\nrejoining false\n");
        }
    }

    /** Returns the active log segment, or an empty string while the segment is being rolled over. */
    private String currentLog(int node) throws IOException {
        try {
            return Files.readString(pathOf(node, "logs.txt"));
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static Throwable awaitFailure(TenureNode node) {
        try {
            return node.awaitStop();
        } catch (InterruptedException e) {
            return e;
        }
    }

    /**
     * Flips a bit, and waits until the file is repaired and the node serves again after {@code boots} internal
     * restarts.
     */
    private void corruptAndAwaitRepair(int node, String name, int boots) throws Exception {
        Path file = pathOf(node, name);
        long bootsBefore = boots(node);
        byte[] good = Files.readAllBytes(file);
        flip(file, good.length / 2);
        if (name.startsWith("metadata")) {
            Await.until(name + " is good", () -> problems(node), List::isEmpty);
        } else if (name.startsWith("logs")) {
            Await.until(name + " as it was", () -> Files.readAllBytes(file), each -> Arrays.equals(each, good));
        }
        Await.until("boots of node " + node, () -> boots(node), each -> each == bootsBefore + boots);
        awaitPort(node, true);
        Await.until(name + " of node " + node + " is good", () -> problems(node), List::isEmpty);
    }

    private List<JournalCheck.Problem> problems(int node) {
        return JournalCheck.check(new FileDisk(), pathOf(node, "").toString()).problems();
    }

    private long boots(int node) throws IOException {
        for (String line : Files.readAllLines(pathOf(node, "metadata.copy.txt"))) {
            if (line.startsWith("bootCount ")) {
                return Long.parseLong(line.substring("bootCount ".length()));
            }
        }
        throw new IOException("no boot count");
    }

    private static byte[] flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        // Overwrite the file in place, because the node has it open.
        Files.write(file, bytes, StandardOpenOption.WRITE);
        return bytes;
    }

    private void fill(TenureClient client) throws Exception {
        List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            writes.add(client.setAsync("key" + i, "value" + i));
            if (i % 50 == 49) {
                // Write in several batches, because the log rolls over only between batches.
                CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                        .join();
            }
        }
        for (int node : cluster.running().keySet()) {
            awaitFile(node, "logs-1.idx");
        }
    }

    private void awaitFile(int node, String name) throws Exception {
        Await.until(name + " of node " + node, () -> Files.exists(pathOf(node, name)));
    }

    private void awaitPort(int node, boolean open) throws Exception {
        int port = cluster.clientPort(node);
        Await.until("port " + port + (open ? " open" : " closed"), () -> isOpen(port), each -> each == open);
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private void start(int nodes, Settings.Threading threading) throws IOException {
        cluster = new ClusterWithPorts("test", folder, nodes);
        cluster.setSettings("""
                threading: %s
                limits: {segmentBytes: 4 KiB}
                snapshots: {everyLogBytes: %s}
                scrub: {everyMillis: 500}""".formatted(threading.name().toLowerCase(Locale.ROOT), everyLogBytes));
        cluster.startAll();
    }

    private Path pathOf(int node, String name) {
        return folder.resolve("logs_node_" + node).resolve(name);
    }
}
