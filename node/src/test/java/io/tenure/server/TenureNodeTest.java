package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientOptions;
import io.tenure.client.NotDoneException;
import io.tenure.client.ReadMode;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.storage.format.StorageException;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes in one JVM, on a real disk and real sockets, with both kinds of threading. */
class TenureNodeTest {
    @TempDir
    private Path folder;

    private final TreeMap<Integer, TenureNode> running = new TreeMap<>();
    private List<Integer> ports;
    private String limits = "{}";

    @AfterEach
    void stop() {
        running.values().forEach(TenureNode::close);
    }

    @ParameterizedTest
    @EnumSource(Settings.Threading.class)
    void aClusterKeepsItsDataThroughTheLossOfAnyNodeAndOfAll(Settings.Threading threading) throws Exception {
        start(3, threading);
        try (TenureClient client = TenureClient.connect(addresses())) {
            client.set("name1", "Sam");
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                writes.add(client.setAsync("key" + i % 100, "value" + i));
            }
            writes.forEach(CompletableFuture::join);
            for (int id = 0; id < 3; id++) {
                running.remove(id).close();
                client.set("lost", "node " + id);
                assertThat(client.get("name1")).contains("Sam");
                assertThat(client.get("lost", ReadMode.QUORUM)).contains("node " + id);
                startOne(id, threading);
            }
            running.values().forEach(TenureNode::close);
            running.clear();
            for (int id = 0; id < 3; id++) {
                startOne(id, threading);
            }
            assertThat(client.get("name1")).contains("Sam");
            assertThat(client.get("lost")).contains("node 2");
            assertThat(client.get("absent")).isEmpty();
        }
        stop();
        running.clear();
        List<String> logs = logsAsText();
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
        try (TenureClient client = TenureClient.connect(addresses())) {
            client.set("k", "v");
            assertThat(client.get("k")).contains("v");
            assertThat(client.get("k", ReadMode.QUORUM)).contains("v");
            running.remove(0).close();
            startOne(0, threading);
            assertThat(client.get("k")).contains("v");
        }
    }

    /** Two new members would elect each other, and answer "absent" for all that the one with the data holds. */
    @Test
    void newMembersElectNobodyBesideOneThatHoldsData() throws Exception {
        start(1, Settings.Threading.SHARED);
        try (TenureClient client = TenureClient.connect(addresses())) {
            client.set("name1", "Sam");
        }
        stop();
        running.clear();
        ports = FreePorts.find(6);
        startOne(1, Settings.Threading.SHARED);
        startOne(2, Settings.Threading.SHARED);
        assertThatThrownBy(() -> startOne(0, Settings.Threading.SHARED))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("0 1 2 in node0.yaml, but 0 according to");
        ClientOptions impatient = ClientOptions.of(addresses()).withTimeout(Duration.ofSeconds(3));
        try (TenureClient client = TenureClient.connect(impatient)) {
            assertThatThrownBy(() -> client.get("name1")).isInstanceOf(NotDoneException.class);
        }
    }

    @Test
    void aTakenPortIsRefusedByFileLineAndAddress() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ports = List.of(FreePorts.find(1).get(0), other.getLocalPort());
            assertThatThrownBy(() -> TenureNode.start(settings(0, Settings.Threading.SHARED)))
                    .isInstanceOf(SettingsException.class)
                    .hasMessage("node0.yaml:4: members[0].client: 127.0.0.1:" + other.getLocalPort()
                            + " is not allowed: can't listen on 127.0.0.1:" + other.getLocalPort()
                            + " for clients: the address is already in use;"
                            + " allowed: an address of this machine and a free port");
        }
        // Nothing is left behind: the folder is free for the next one.
        ports = FreePorts.find(2);
        startOne(0, Settings.Threading.SHARED);
    }

    @Test
    void aFolderServesOneNodeAtATime() throws Exception {
        start(1, Settings.Threading.SHARED);
        List<Integer> portsInUse = ports;
        ports = FreePorts.find(2);
        assertThatThrownBy(() -> TenureNode.start(settings(0, Settings.Threading.SHARED)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("logs_node_0");
        ports = portsInUse;
        try (TenureClient client = TenureClient.connect(addresses())) {
            client.set("still", "there");
        }
    }

    /** Nobody has to start it again: systemd would not, and an operator makes room first. */
    @Test
    void aNodeThatIsStartedOnAFullDiskServesOnceThereIsRoom() throws Exception {
        ports = FreePorts.find(2);
        limits = "{dataBytesMax: 1 MiB, diskReserveBytes: 64 KiB}";
        Path ballast = Files.createDirectory(folder.resolve("logs_node_0")).resolve("ballast");
        Files.write(ballast, new byte[1 << 20]);
        startOne(0, Settings.Threading.SHARED);
        TenureNode closed = running.remove(0);
        closed.close();
        assertThat(closed.awaitStop()).isNull();

        startOne(0, Settings.Threading.SHARED);
        assertThat(running.get(0).clientPort()).isEqualTo(ports.get(1));
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), ports.get(1)).close())
                .isInstanceOf(ConnectException.class);
        Files.delete(ballast);
        try (TenureClient client = TenureClient.connect(addresses())) {
            client.set("k", "v");
            assertThat(client.get("k")).contains("v");
        }
    }

    /** Long before the usual time for a snapshot, the log alone would fill a small disk. */
    @Test
    void aNodeWhoseOwnLogFillsTheDiskMakesRoom() throws Exception {
        ports = FreePorts.find(2);
        limits = "{dataBytesMax: 4 MiB, diskReserveBytes: 1 MiB, segmentBytes: 256 KiB}";
        startOne(0, Settings.Threading.SHARED);
        String value = "x".repeat(100_000);
        try (TenureClient client = TenureClient.connect(addresses())) {
            for (int i = 0; i < 100; i++) {
                client.set("k", value + i);
            }
            assertThat(client.get("k")).contains(value + 99);
        }
    }

    private void start(int nodes, Settings.Threading threading) throws IOException {
        ports = FreePorts.find(2 * nodes);
        for (int id = 0; id < nodes; id++) {
            startOne(id, threading);
        }
    }

    private void startOne(int id, Settings.Threading threading) {
        running.put(id, TenureNode.start(settings(id, threading)));
    }

    /** The timing is fast, because these tests wait for elections, or show that none happens within seconds. */
    private Settings settings(int id, Settings.Threading threading) {
        String more = "profile: lan\nthreading: " + threading.name().toLowerCase(Locale.ROOT) + "\nlimits: " + limits;
        return Settings.parse("node" + id + ".yaml", ClusterWithPorts.yaml(id, "test", folder, ports, more));
    }

    private String addresses() {
        StringBuilder addresses = new StringBuilder();
        for (int i = 1; i < ports.size(); i += 2) {
            addresses
                    .append(addresses.isEmpty() ? "" : ",")
                    .append("127.0.0.1:")
                    .append(ports.get(i));
        }
        return addresses.toString();
    }

    private List<String> logsAsText() throws IOException {
        try (var nodes = Files.list(folder)) {
            return nodes.sorted()
                    .map(node -> {
                        try {
                            return Files.readString(node.resolve("logs.txt"));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .collect(Collectors.toList());
        }
    }
}
