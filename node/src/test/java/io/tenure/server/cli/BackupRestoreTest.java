package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.KvRun;
import io.tenure.client.Changes;
import io.tenure.client.ClientOptions;
import io.tenure.client.Condition;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.RequestId;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WatchPosition;
import io.tenure.client.WriteResult;
import io.tenure.client.members.ChangeOptions;
import io.tenure.client.members.MemberChange;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.server.TenureNode;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv backup}, {@code verify}, {@code restore} and {@code recover}, with real nodes. */
@Timeout(180)
@Tag("full")
final class BackupRestoreTest {
    @TempDir
    Path directory;

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private Path backup;
    private String printed;

    @BeforeEach
    void nameTheBackup() {
        backup = directory.resolve("tenure.backup");
    }

    @AfterEach
    void stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    @Test
    void aBackupUnderLoadRestoresExactlyTheStateAtItsIndex() throws Exception {
        // Small snapshots replace each other while the backup is being read at a limited rate.
        ClusterWithPorts cluster = startOld(3, "snapshots: {everyLogBytes: 65536, bytesPerSecondMax: 1048576}");
        TenureClient old = cluster.client();
        old.setBytes(new byte[] {0, (byte) 0xff, '\n'}, new byte[600_000]);
        old.setExpiring("expiring", "1", Duration.ofHours(1));
        long revision = old.set("guarded", "1", Condition.absent("guarded")).revision();
        NavigableMap<Long, String> written = new ConcurrentSkipListMap<>();
        long acknowledged = old.set("counter", "0").index();
        written.put(acknowledged, "0");
        CompletableFuture<KvRun> taking = CompletableFuture.supplyAsync(
                () -> KvRun.of(old, "backup", backup.toString(), "-o", "json"), task -> new Thread(task).start());
        for (int count = 1; !taking.isDone(); count++) {
            String value = count + "x".repeat(20_000);
            written.put(old.set("counter", value).index(), value);
        }
        KvRun taken = taking.get();
        assertThat(taken.exitCode()).as(taken.err()).isZero();
        assertThat(taken.out()).contains("\"keys\":4").doesNotContain("\"node\":" + cluster.leader());
        long index = Long.parseLong(taken.out().replaceAll("(?s).*\"index\":(\\d+).*", "$1"));
        assertThat(index).isBetween(acknowledged, written.lastKey() - 1);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
        assertThat(tenure("verify", backup.toString())).as(printed).isZero();
        assertThat(printed)
                .contains("backup of cluster ports", "4 keys, up to entry " + index)
                .endsWith("good\n");
        assertThat(tenure("verify", "--data", backup.toString())).isZero();

        TenureClient restored = restore("restored");
        assertThat(restored.count(KeyRange.all())).isEqualTo(4);
        assertThat(restored.get("counter")).contains(written.floorEntry(index).getValue());
        assertThat(restored.getBytes(new byte[] {0, (byte) 0xff, '\n'})).contains(new byte[600_000]);
        assertThat(restored.timeToLive("expiring").orElseThrow())
                .isBetween(Duration.ofMinutes(55), Duration.ofMinutes(61));
        assertThat(restored.set("guarded", "2", Condition.hasRevision("guarded", revision))
                        .held())
                .isTrue();
    }

    @Test
    void restoringOneFileTwiceRepeatsNoFencingToken() throws Exception {
        TenureClient old = startOld(1, "").client();
        takeBackup(old);
        long oldToken = old.add("lock", 1).revision();
        long firstToken = restore("first").add("lock", 1).revision();
        long secondToken = restore("second").add("lock", 1).revision();
        assertThat(firstToken).isGreaterThan(oldToken);
        assertThat(secondToken).isGreaterThan(firstToken);
    }

    @Test
    void aRestoreKeepsTheKeysAndMakesWatchersResync() throws Exception {
        TenureClient old = startOld(1, "").client();

        old.set("\uE000", "a");
        old.set("\uD83D\uDE00", "b");
        WatchPosition position = old.watch(KeyRange.all()).position();
        takeBackup(old);

        Changes changes = restore("restored").watch(KeyRange.all(), position).next();
        assertThat(changes.isResync()).isTrue();
        assertThat(changes.entries()).extracting(KeyEntry::value).containsExactly("a", "b");
    }

    /**
     * The restored cluster cannot know which old writes it contains, so it must refuse their request IDs, even after a
     * snapshot and a restart.
     */
    @Test
    void retryingARequestIdFromBeforeTheRestoreGivesAnUnknownOutcome() throws Exception {
        takeBackup(startOld(1, "").client());
        TenureClient restored = restore("restored");
        WriteResult strangers = restored.set("stranger", "1");
        RequestId old = new RequestId((strangers.term() + 1) << 32 | 1, 1, 1, "key", "old");
        assertThatThrownBy(() -> restored.ask(old)).isInstanceOf(OutcomeUnknownException.class);

        ForcedSnapshot.write(restored, 0);
        running.pop().close();
        running.pop().close();
        TenureClient restarted = start("restored");
        assertThatThrownBy(() -> restarted.ask(old)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(restarted.get("key")).isEmpty();
        assertThat(restarted.get("stranger")).contains("1");
    }

    @Test
    void aCorruptOrIncompleteBackupIsRefused() throws Exception {
        TenureClient old = startOld(1, "").client();
        old.set("key", "value");
        takeBackup(old);
        byte[] good = Files.readAllBytes(backup);
        String conf = settings("restored");
        for (int at = 0; at < good.length; at += 7) {
            byte[] flipped = good.clone();
            flipped[at] ^= 1;
            for (byte[] bad : List.of(flipped, Arrays.copyOf(good, at))) {
                Files.write(backup, bad);
                assertThat(tenure("verify", backup.toString()))
                        .as("byte %d", at)
                        .isEqualTo(Main.REFUSED);
                assertThat(printed).contains(backup.toString()).endsWith("\ndamaged\n");
                assertThat(tenure("restore", "--conf", conf, backup.toString())).isEqualTo(Main.REFUSED);
            }
        }
        Files.writeString(backup, new String(good, StandardCharsets.UTF_8).replace("\n", "\r\n"));
        assertRefused("converted to CRLF", "verify", backup.toString());
        assertRefused("does not exist", "verify", backup + ".missing");
        assertThatThrownBy(() -> start("restored")).hasMessageContaining("Repeat that command");
        Files.write(backup, good);
        assertThat(restore("restored").get("key")).contains("value");
    }

    @Test
    void restoreRefusesTheOldClusterIdSeveralMembersAndExistingData() throws Exception {
        takeBackup(startOld(1, "").client());
        assertRefused("it is the ID of the old cluster", "restore", "--conf", settings("ports"), backup.toString());
        String twoMembers = ClusterWithPorts.yaml(0, "two", directory.resolve("two"), FreePorts.find(4), "");
        Path two = Files.writeString(directory.resolve("two.yaml"), twoMembers);
        assertRefused("begins with one member", "restore", "--conf", two.toString(), backup.toString());
        restore("used");
        String used = directory.resolve("used/logs_node_0").toString();
        assertRefused("\"tenure recover\" reads", "restore", "--conf", settings("other"), used);
        assertRefused("Run \"kv backup\"", "backup", "file");
        assertRefused("already has data", "restore", "--conf", settings("used"), backup.toString());
    }

    @Test
    void aFailedBackupLeavesTheEarlierOneAndNoTemporaryFile() throws Exception {
        ClusterWithPorts cluster = startOld(1, "");
        ForcedSnapshot.write(cluster.client(), 0);
        takeBackup(cluster.client());
        byte[] earlier = Files.readAllBytes(backup);
        assertThat(KvRun.of(cluster.client(), "backup", directory.toString()).err())
                .contains("not the name of a regular file");
        assertThat(KvRun.of(cluster.client(), "backup", directory + "/no/file").err())
                .contains("does not exist");
        Path snapshot = directory.resolve("old/logs_node_0/snapshot.txt");
        Files.writeString(snapshot, Files.readString(snapshot).replace("\nend 0 ", "\nend 0 f"));

        KvRun failed = KvRun.of(cluster.client(), "backup", backup.toString());
        assertThat(failed.exitCode()).isEqualTo(2);
        assertThat(failed.err()).contains("the checksum of its snapshot is wrong");
        assertThat(backup).hasBinaryContent(earlier);
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void recoverUsesASurvivingNodesDataOnceTheOldClusterHasNoLeader() throws Exception {
        ClusterWithPorts cluster = startOld(3, "");
        TenureClient old = cluster.client();
        old.setExpiring("deleted", "1", Duration.ofHours(1));
        old.setExpiring("in a snapshot", "1", Duration.ofHours(1));
        takeBackup(old);
        long token = old.execute(Transaction.of(Step.delete("deleted"), Step.set("last", "2")))
                .index();
        int survivor = Integer.parseInt(printed.replaceAll("(?s).*from node (\\d).*", "$1"));
        Await.until("the last write", () -> cluster.log(survivor).toString().contains("last"));
        Path from = directory.resolve("old/logs_node_" + survivor);
        String[] recover = {
            "recover",
            "--conf",
            settings("recovered"),
            "--from",
            from.toString(),
            "--cluster",
            String.join(",", old.options().addresses())
        };
        assertRefused("Stop that node first", recover);
        cluster.stop(survivor);
        cluster.leader();
        assertRefused("the old cluster has a leader", recover);
        assertRefused(
                "the old cluster has a leader",
                "recover",
                "--backup",
                backup + "2",
                "--from",
                from.toString(),
                "--cluster",
                cluster.addresses());
        assertRefused("--cluster", Arrays.copyOf(recover, recover.length - 2));
        int other = (survivor + 1) % 3;
        String[] wrongPort = recover.clone();
        wrongPort[6] = "127.0.0.1:" + cluster.httpPort(other);
        assertRefused("does not respond as a node's client port", wrongPort);
        cluster.stop((survivor + 2) % 3);
        Await.until("the loss of the leader", () -> {
            assertThat(tenure(recover)).as(printed).isEqualTo(Main.REFUSED);
            return printed.contains("are a majority");
        });
        cluster.stop(other);
        assertThat(tenure("verify", from.toString())).as(printed).isZero();
        assertThat(printed).contains("of cluster 'ports', boot").containsPattern("last entry: term \\d+, index \\d+");
        Files.writeString(from.resolve("time.txt"), "corrupt\n");
        Map<Path, String> before = contents(from);

        assertThat(tenure(recover)).as(printed).isZero();
        assertThat(printed).contains("Read the log of cluster ports up to index", "with 2 keys");
        assertThat(contents(from)).isEqualTo(before);
        TenureClient recovered = start("recovered");
        assertThat(recovered.scanAll(Scan.of(KeyRange.all())))
                .extracting(KeyEntry::key)
                .containsExactly("in a snapshot", "last");
        assertThat(recovered.add("lock", 1).revision()).isGreaterThan(token);
    }

    @Test
    void recoverAsksTheMembersInTheLogAndRefusesARemovedNode() throws Exception {
        ClusterWithPorts cluster = startOld(3, "");
        cluster.client().changeMembers(MemberChange.update(0).withPriority(1));
        Path from = directory.resolve("old/logs_node_2");
        Await.until("the change", () -> Files.exists(from.resolve("configuration.txt")));
        cluster.stop(2);
        cluster.leader();
        String outdated = "127.0.0.1:" + FreePorts.find(1).get(0);
        String[] recover = {"recover", "--conf", settings("recovered"), "--from", from.toString(), "--cluster", outdated
        };
        assertRefused("the old cluster has a leader", recover);

        cluster.client().changeMembers(MemberChange.remove(2), ChangeOptions.DEFAULT.withFewVotersAllowed(true));
        cluster.start(2);
        Await.until(
                "the removal",
                () -> Files.readString(from.resolve("configuration.txt")).contains("\nremoved\n"));
        cluster.stop(2);
        assertRefused("was removed from its cluster", recover);
    }

    @Test
    void recoverRefusesASurvivorThatIsRejoiningUnlessExplicitlyAllowed() throws Exception {
        ClusterWithPorts cluster = startOld(1, "");
        cluster.client().set("key", "value");
        cluster.stop(0);
        String from = directory.resolve("old/logs_node_0").toString();
        MetadataFiles metadata = new MetadataFiles(new FileDisk(), from);
        metadata.write(metadata.read().rejoiningAs(7));
        tenure("verify", from);
        assertThat(printed).contains("this node is rejoining");

        String address = cluster.client().options().addresses().get(0);
        String[] recover = {
            "recover", "--conf", settings("new"), "--from", from, "--cluster", address, "--allow-rejoining"
        };
        assertRefused("is rejoining", Arrays.copyOf(recover, recover.length - 1));
        assertThat(tenure(recover)).as(printed).isZero();
    }

    @Test
    void recoverWritesABackupWhoseClusterARefusingExportFollows() throws Exception {
        ClusterWithPorts cluster = startOld(1, "");
        long revision =
                cluster.client().setExpiring("app/a", "1", Duration.ofHours(1)).revision();
        String[] export = {"export", "app/", "--dir", directory.resolve("files").toString()};
        KvRun.of(cluster.client(), export);
        Path position = directory.resolve("files/..kv/position");
        Files.writeString(position, Files.readString(position).strip() + " refused\n");
        cluster.client().set("app/b", "2");
        Path from = cluster.directory(0);
        String[] recover = {
            "recover", "--backup", backup.toString(), "--from", from.toString(), "--cluster", cluster.addresses()
        };
        assertRefused("Stop that node first", recover);
        cluster.stop(0);
        Map<Path, String> before = contents(from);

        assertThat(tenure(recover)).as(printed).isZero();

        assertThat(contents(from)).isEqualTo(before);
        assertRefused("it exists already", recover);
        TenureClient restored = restore("new");
        KeyEntry entry = restored.scan(Scan.of(KeyRange.all())).entries().get(0);
        assertThat(entry.revision()).isEqualTo(revision);
        assertThat(entry.hasTimeToLive()).isTrue();
        assertThat(KvRun.of(restored, export).out()).contains("2 files, 1 changed");
    }

    private static Map<Path, String> contents(Path folder) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(
                        file, Files.getLastModifiedTime(file) + Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private ClusterWithPorts startOld(int nodes, String settings) throws IOException {
        ClusterWithPorts cluster = new ClusterWithPorts(directory.resolve("old"), nodes, settings);
        running.push(cluster);
        return cluster;
    }

    private void takeBackup(TenureClient client) {
        KvRun run = KvRun.of(client, "backup", backup.toString());
        assertThat(run.exitCode()).as(run.err()).isZero();
        printed = run.out();
    }

    private TenureClient restore(String clusterId) throws IOException {
        assertThat(tenure("restore", "--conf", settings(clusterId), backup.toString()))
                .as(printed)
                .isZero();
        return start(clusterId);
    }

    private TenureClient start(String clusterId) throws IOException {
        TenureNode node = TenureNode.start(Settings.load(settings(clusterId)));
        running.push(node);
        TenureClient client = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + node.clientPort()).withTimeout(Await.TIMEOUT));
        running.push(client);
        return client;
    }

    private String settings(String clusterId) throws IOException {
        String text = ClusterWithPorts.yaml(0, clusterId, directory.resolve(clusterId), FreePorts.find(2), "");
        return Files.writeString(directory.resolve(clusterId + ".yaml"), text).toString();
    }

    private void assertRefused(String reason, String... words) {
        assertThat(tenure(words)).as(printed).isEqualTo(Main.REFUSED);
        assertThat(printed).contains(reason);
    }

    private int tenure(String... words) {
        TenureRun run = TenureRun.of(words);
        printed = run.output();
        return run.exitCode();
    }
}
