package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.members.ConsistencyReport;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.NativeLeases;
import io.tenure.server.TenureNode;
import io.tenure.server.join.Joiner;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.wal.OldLogs;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the versions and the leases through everything that copies a node's data. */
@Timeout(180)
@Tag("full")
final class VersionsAndLeasesTest {
    private static final String HIDDEN = "SET " + "\\xff".repeat(8) + "tenure/";

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private ClusterWithPorts cluster;
    private TenureClient client;

    @AfterEach
    void stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    private void start(int nodes) throws IOException {
        cluster = new ClusterWithPorts(directory.resolve("old"), nodes, "");
        running.push(cluster);
        client = cluster.client();
    }

    @Test
    void allReplicasAgreeAfterARestartARepairAndAJoin() throws Exception {
        OldLogs.writeCluster(
                directory.resolve("old"),
                3,
                "SET format1 a",
                "SET format1 b",
                "SET untouched a",
                "SET replayed a",
                "FORMAT 2",
                "SET format5 1",
                "FORMAT 3",
                "FORMAT 4",
                "FORMAT 5",
                "SET format5 2");
        long second = 6;
        long fifth = 11;
        start(3);
        int restarted = cluster.follower();
        restart(restarted);

        NativeLeases leases = new NativeLeases(client);
        leases.grant(7, 600);
        long first = leases.put("format1", "c", 7);
        long replayed = client.set("replayed", "b").index();
        kv("purge-history", "--yes");
        client.add("format5", 1);
        long last = leases.put("format5", "d", 7);
        assertConsistent(3);

        corruptAndRestart(restarted, "snapshot.txt", "VERSION 2", "VERSION 3");
        corruptAndRestart(cluster.follower(), "logs.txt", "LEASE 0000000000000007", "LEASE 0000000000000008");
        join();
        assertConsistent(4);

        kv("purge-history", "--yes");
        cluster.stopAll();
        running.pop().close();
        for (int id = 0; id < 4; id++) {
            Path data = id < 3 ? cluster.directory(id) : directory.resolve("new/logs_node_3");
            assertThat(keysIn(data.resolve("snapshot.txt")))
                    .as("node %d", id)
                    .startsWith(
                            "SET format1 c LEASE 0000000000000007 600000 CREATED " + second + " VERSION 2 " + first,
                            "SET format5 d LEASE 0000000000000007 600000 CREATED " + fifth + " VERSION 3 " + last,
                            "SET replayed b CREATED " + second + " VERSION 2 " + replayed,
                            "SET untouched a " + second)
                    .hasSize(5);
            assertThat(TenureRun.succeed("verify", data.toString())).contains(": 4 keys, up to");
        }
    }

    @Test
    void leasesAndTheirKeysReturnTogetherAndStillExpire() throws Exception {
        start(1);
        NativeLeases leases = new NativeLeases(client);
        leases.grant(7, 600);
        long created = leases.put("a", "1", 7);
        long revision = leases.put("a", "2", 7);
        Path backup = directory.resolve("backup");
        assertThat(kv("backup", backup.toString())).startsWith("saved 1 key of");
        assertThat(TenureRun.succeed("verify", backup.toString())).contains("note: 1 key, up to");
        leases.revoke(7);

        assertThat(TenureRun.succeed("restore", "--conf", settings("restored"), backup.toString()))
                .contains("with 1 key in");
        TenureClient restored = startSingle("restored");
        assertThat(KvRun.of(restored, "backup", backup + "2").exitCode()).isZero();
        assertThat(keysIn(Path.of(backup + "2")))
                .isEqualTo(keysIn(backup))
                .contains("SET a 2 LEASE 0000000000000007 600000 CREATED " + created + " VERSION 2 " + revision)
                .anyMatch(line -> line.startsWith(HIDDEN + "lease/0000000000000007 600 UNTIL "));
        new NativeLeases(restored).revoke(7);
        assertThat(restored.get("a")).isEmpty();

        // These are only in the log, and nobody renews the short leases.
        leases.grant(1, 5);
        leases.put("dead", "1", 1);
        leases.grant(2, 5);
        leases.put("kept", "1", 2);
        leases.renew(2, 5);
        leases.grant(3, 600);
        leases.put("long", "1", 3);
        cluster.stopAll();
        String from = cluster.directory(0).toString();
        assertThat(TenureRun.succeed(
                        "recover", "--backup", backup + "3", "--from", from, "--cluster", cluster.addresses()))
                .contains("Saved 3 keys");
        assertThat(TenureRun.succeed(
                        "recover", "--conf", settings("recovered"), "--from", from, "--cluster", cluster.addresses()))
                .contains("with 3 keys");
        assertThat(keysIn(directory.resolve("recovered/logs_node_0/snapshot.txt")))
                .isEqualTo(keysIn(Path.of(backup + "3")))
                .hasSize(6);
        TenureClient recovered = startSingle("recovered");
        Await.until("the short leases have expired", () -> recovered.count(KeyRange.all()) == 1);
        assertThat(recovered.scanAll(Scan.of(KeyRange.all())))
                .map(KeyEntry::key)
                .containsExactly("long");
    }

    private String kv(String... words) {
        KvRun run = KvRun.of(client, words);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.out();
    }

    private static List<String> keysIn(Path snapshot) throws IOException {
        return Files.readAllLines(snapshot).stream()
                .filter(line -> line.startsWith("SET "))
                .toList();
    }

    private void assertConsistent(int nodes) {
        Await.until(
                "all nodes are checked",
                client::checkConsistency,
                report -> report.idsOf(ConsistencyReport.State.NOT_CHECKED).isEmpty());
        assertThat(client.checkConsistency().idsOf(ConsistencyReport.State.EQUAL))
                .hasSize(nodes);
    }

    private void restart(int id) {
        cluster.stop(id);
        cluster.start(id);
        kv("health", "--all");
    }

    private void corruptAndRestart(int id, String name, String good, String bad) throws IOException {
        cluster.stop(id);
        Path file = cluster.directory(id).resolve(name);
        assertThat(file).content().contains(good);
        Files.writeString(file, Files.readString(file).replace(good, bad));
        assertThat(TenureRun.of("verify", cluster.directory(id).toString()).output())
                .endsWith("damaged\n");
        cluster.start(id);
        kv("health", "--all");
        assertConsistent(3);
    }

    /** The log has been purged, so the new node must install a snapshot. */
    private void join() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        Path file = Files.writeString(
                directory.resolve("joining.yaml"),
                "clusterId: ports\nprofile: geo\ndataDir: '" + directory.resolve("new") + "'\n");
        NewNodeSettings.Flags flags = new NewNodeSettings.Flags(
                new HostPort("127.0.0.1", ports.get(0)), new HostPort("127.0.0.1", ports.get(1)), null, null);
        List<HostPort> members =
                client.options().addresses().stream().map(HostPort::parse).toList();
        Joiner joiner = new Joiner(
                new FileDisk(),
                new NewNodeSettings(file.toString(), flags),
                new Joiner.Options(members, List.of(), false));
        running.push(TenureNode.start(joiner.register()));
    }

    private String settings(String name) throws IOException {
        String yaml = ClusterWithPorts.yaml(0, name, directory.resolve(name), FreePorts.find(2), "");
        return Files.writeString(directory.resolve(name + ".yaml"), yaml).toString();
    }

    private TenureClient startSingle(String name) {
        TenureNode node =
                TenureNode.start(Settings.load(directory.resolve(name + ".yaml").toString()));
        running.push(node);
        TenureClient connected = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + node.clientPort()).withTimeout(Await.TIMEOUT));
        running.push(connected);
        return connected;
    }
}
