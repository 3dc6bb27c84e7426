package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.ReadMode;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real nodes in one JVM, on a real disk and real sockets, with both kinds of threading. */
class TenureNodeTest {
    @TempDir
    private Path folder;

    private ClusterWithPorts cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Settings.Threading.class)
    void aClusterKeepsItsDataThroughTheLossOfAnyNodeAndOfAll(Settings.Threading threading) throws Exception {
        start(3, threading);
        try (TenureClient client = cluster.connect()) {
            client.set("name1", "Sam");
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                writes.add(client.setAsync("key" + i % 100, "value" + i));
            }
            writes.forEach(CompletableFuture::join);
            for (int id = 0; id < 3; id++) {
                cluster.stop(id);
                client.set("lost", "node " + id);
                assertThat(client.get("name1")).contains("Sam");
                assertThat(client.get("lost", ReadMode.QUORUM)).contains("node " + id);
                cluster.start(id);
            }
            cluster.stopAll();
            cluster.startAll();
            assertThat(client.get("name1")).contains("Sam");
            assertThat(client.get("lost")).contains("node 2");
            assertThat(client.get("absent")).isEmpty();
        }
        cluster.stopAll();
        List<String> logs = IntStream.range(0, 3)
                .mapToObj(id ->
                        contentOf(cluster.directory(id).resolve("logs.txt").toFile()))
                .toList();
        int shortest = logs.stream().mapToInt(String::length).min().orElseThrow();
        assertThat(logs)
                .allSatisfy(log -> assertThat(log).startsWith(logs.get(0).substring(0, shortest)));
        assertThat(logs.get(0)
                        .lines()
                        .filter(line -> line.startsWith("SET key"))
                        .count())
                .isEqualTo(2000);
    }

    @ParameterizedTest
    @EnumSource(Settings.Threading.class)
    void aSingleNodeServesAlone(Settings.Threading threading) throws Exception {
        start(1, threading);
        try (TenureClient client = cluster.connect()) {
            client.set("k", "v");
            assertThat(client.get("k")).contains("v");
            assertThat(client.get("k", ReadMode.QUORUM)).contains("v");
            cluster.stop(0);
            cluster.start(0);
            assertThat(client.get("k")).contains("v");
        }
    }

    /** Otherwise, the two empty members would form a majority and report the first member's keys as absent. */
    @Test
    @Tag("full")
    void emptyMembersAddedToTheSettingsCannotElectALeader() throws Exception {
        start(1, Settings.Threading.SHARED);
        try (TenureClient client = cluster.connect()) {
            client.set("name1", "Sam");
        }
        cluster.stopAll();
        configure(3, "threading: shared");
        cluster.start(1);
        cluster.start(2);
        assertThatThrownBy(() -> cluster.start(0))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("0 1 2 in " + folder.resolve("node0.yaml") + ", but 0 according to");
        ClientOptions impatient = ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofSeconds(3));
        try (TenureClient client = TenureClient.connect(impatient)) {
            assertThatThrownBy(() -> client.get("name1")).isInstanceOf(NotDoneException.class);
        }
    }

    @Test
    void theErrorForAPortInUseNamesTheFileLineAndAddress() throws Exception {
        configure(1, "threading: shared");
        try (ServerSocket other = new ServerSocket(cluster.clientPort(0), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> cluster.start(0))
                    .isInstanceOf(SettingsException.class)
                    .hasMessage(
                            folder.resolve("node0.yaml") + ":4: members[0].client: 127.0.0.1:" + other.getLocalPort()
                                    + " is not allowed: can't listen on 127.0.0.1:" + other.getLocalPort()
                                    + " for clients: the address is already in use;"
                                    + " allowed: an address of this machine and a free port");
        }
        // The failed start must have released the data directory.
        cluster.start(0);
    }

    @Test
    void aSecondNodeCannotOpenADataDirectoryInUse() throws Exception {
        start(1, Settings.Threading.SHARED);
        assertThatThrownBy(() -> new ClusterWithPorts("test", folder, 1).start(0))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("logs_node_0");
        try (TenureClient client = cluster.connect()) {
            client.set("still", "there");
        }
    }

    /** The node must wait for free space instead of exiting, because systemd would not restart it. */
    @Test
    void aNodeThatIsStartedOnAFullDiskServesOnceThereIsRoom() throws Exception {
        configure(1, "threading: shared\nlimits: {dataBytesMax: 1 MiB, diskReserveBytes: 64 KiB}");
        Path ballast = Files.createDirectory(folder.resolve("logs_node_0")).resolve("ballast");
        Files.write(ballast, new byte[1 << 20]);
        cluster.start(0);
        TenureNode closed = cluster.running().get(0);
        cluster.stop(0);
        assertThat(closed.awaitStop()).isNull();

        cluster.start(0);
        assertThat(cluster.running().get(0).clientPort()).isEqualTo(cluster.clientPort(0));
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(0)).close())
                .isInstanceOf(ConnectException.class);
        Files.delete(ballast);
        try (TenureClient client = cluster.connect()) {
            client.set("k", "v");
            assertThat(client.get("k")).contains("v");
        }
    }

    /** Long before the usual time for a snapshot, the log alone would fill a small disk. */
    @Test
    void aNodeCompactsEarlyWhenItsLogFillsTheDisk() throws Exception {
        configure(
                1, "threading: shared\nlimits: {dataBytesMax: 4 MiB, diskReserveBytes: 1 MiB, segmentBytes: 256 KiB}");
        cluster.start(0);
        String value = "x".repeat(100_000);
        try (TenureClient client = cluster.connect()) {
            for (int i = 0; i < 100; i++) {
                client.set("k", value + i);
            }
            assertThat(client.get("k")).contains(value + 99);
        }
    }

    private void start(int nodes, Settings.Threading threading) throws IOException {
        configure(nodes, "threading: " + threading.name().toLowerCase(Locale.ROOT));
        cluster.startAll();
    }

    /** The timing is fast, because these tests wait for elections, or show that none happens within seconds. */
    private void configure(int nodes, String settings) throws IOException {
        cluster = new ClusterWithPorts("test", folder, nodes);
        cluster.setSettings("profile: lan\n" + settings);
    }
}
