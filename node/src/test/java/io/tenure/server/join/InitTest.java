package io.tenure.server.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.MembersFile;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that do not found a cluster by themselves, and {@code kv init}. */
@Timeout(180)
@Tag("full")
final class InitTest {
    /** Each node has this name for its own peer port, so that it is not on loopback. No node connects to the name. */
    private static final String NAME = "db.invalid";

    private static final String WAITS = "has no data, so this node waits";

    @TempDir
    Path directory;

    private final Map<Integer, TenureNode> running = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private List<Integer> ports;
    private int members = 3;

    @BeforeEach
    void findPorts() throws IOException {
        ports = FreePorts.find(6);
    }

    @AfterEach
    void stopAll() {
        threads.shutdownNow();
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    @Test
    void emptyNodesWaitUntilInitFoundsTheClusterOnce() {
        try (LoggedLines log = new LoggedLines()) {
            start("disk", 0, 1);
            log.await("kv init --cluster " + addresses());
        }
        KvRun early = kv(Duration.ofSeconds(2), "init");
        assertThat(early.exitCode()).as(early.err()).isEqualTo(2);
        assertThat(early.err()).contains("all members must respond", client(2).toString());

        start("disk", 2);
        assertThat(kv(Duration.ofSeconds(3), "health").exitCode()).isEqualTo(2);
        assertThat(succeed("status")).contains("has no data, and waits", "mount their disks", "run 'kv init'");

        assertThat(succeed("init")).contains("Founded cluster init.");
        succeed("set", "a", "kept");
        assertThat(succeed("init")).contains("Nothing was changed");
        assertThat(succeed("get", "a")).contains("kept");
    }

    /** The empty nodes have met, so each knows the others by a directory that is not their real one. */
    @Test
    void disksThatWereNotMountedCanReturnOneAtATime() {
        start("disk", 0, 1, 2);
        succeed("init");
        succeed("set", "a", "kept");
        succeed("health", "--all");
        IntStream.range(0, 3).forEach(this::stop);

        start("unmounted", 0, 1, 2);
        Await.until(
                "the empty nodes to have met",
                () -> IntStream.range(0, 3).allMatch(id -> knowsBothPeers("unmounted", id)));
        stop(0);
        start("disk", 0);
        assertThat(succeed("init")).contains("Nothing was changed");
        Await.until("an empty node to be refused", () -> isRefused("unmounted", 1) || isRefused("disk", 0));
        for (int id = 1; id < 3; id++) {
            stop(id);
            start("disk", id);
        }

        assertThat(IntStream.range(0, 3).filter(id -> isRefused("disk", id))).isEmpty();
        succeed("health", "--all");
        assertThat(succeed("get", "a")).contains("kept");
    }

    @Test
    void orchestratedNodesWaitForInitToo() throws Exception {
        List<Future<Settings>> joined = new ArrayList<>();
        for (int id = 1; id < 3; id++) {
            joined.add(threads.submit(joiner(id, "127.0.0.1")::register));
        }
        running.put(0, TenureNode.start(joiner(0, NAME).register()));
        assertThat(kv(Await.TIMEOUT, "init").err()).contains("--single-member");

        assertThat(succeed("init", "--single-member")).contains("Founded cluster init.");

        for (Future<Settings> each : joined) {
            assertThat(each.get().nodeId()).isPositive();
        }
    }

    @Test
    void aWipedFirstNodeAcknowledgesNoWriteBeforeItsPeersStart() throws Exception {
        List<Future<?>> joined = new ArrayList<>();
        for (int id = 0; id < 3; id++) {
            joined.add(joinAutomatically(id));
        }
        for (Future<?> each : joined) {
            each.get();
        }
        succeed("set", "a", "kept");
        assertThat(succeed("status")).containsOnlyOnce("identity, for --cluster-id: init@0:");
        IntStream.range(0, 3).forEach(this::stop);

        members = 1;
        start("wiped", 0);
        assertThat(kv(Await.TIMEOUT, "init").exitCode()).isEqualTo(2);
        assertThat(kv(Duration.ofSeconds(3), "set", "a", "lost").exitCode()).isEqualTo(2);

        members = 3;
        joined = List.of(joinAutomatically(1), joinAutomatically(2));
        assertThat(running.get(0).awaitStop()).hasMessageContaining("mount the right disk");
        stop(0);
        assertThat(succeed("get", "a")).contains("kept");
        for (Future<?> each : joined) {
            each.get();
        }
    }

    @Test
    void beginFoundsAClusterWithoutAMemberThatJoinsLater() {
        Settings first = settings("disk", 0);
        new MembersFile(new FileDisk(), first.nodeFolder(), 0).recordEmpty(first.memberIds(), "test", List.of(2));
        start("disk", 0, 1);
        succeed("set", "a", "kept");

        start("disk", 2);

        succeed("health", "--all");
        assertThat(succeed("status")).doesNotContain("waits");
        assertOneFoundingId("disk");
    }

    @Test
    void racingCallsFoundOneCluster() throws Exception {
        start("disk", 0, 1, 2);
        for (Future<String> call : threads.invokeAll(Collections.<Callable<String>>nCopies(4, () -> succeed("init")))) {
            assertThat(call.get()).containsIgnoringCase("cluster init");
        }
        succeed("health", "--all");
        assertOneFoundingId("disk");
    }

    @Test
    void aSingleMemberIsFoundedOnlyWithTheFlagAndNoMessagePrintsThatCommand() {
        members = 1;
        try (LoggedLines log = new LoggedLines()) {
            start("disk", 0);
            log.await(WAITS);
            assertThat(log.lines()).noneMatch(line -> line.contains("kv init"));
        }
        assertThat(succeed("status")).contains("has no data, and waits").doesNotContain("kv init");

        KvRun refused = kv(Await.TIMEOUT, "init");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("replace the member", "--single-member");

        assertThat(succeed("init", "--single-member")).contains("Founded cluster init.");
        assertThat(succeed("init")).contains("Nothing was changed");
    }

    @Test
    void aGivenAddressThatIsSilentOrHasAnotherClustersDataStopsTheFounding() throws IOException {
        members = 1;
        start("disk", 0);
        assertThat(initAt(addresses() + "," + client(1)).err())
                .startsWith("kv: not done")
                .contains(client(1).toString());

        try (ClusterWithPorts namesake = new ClusterWithPorts("init", directory.resolve("other"), 1)) {
            namesake.startAll();
            namesake.client().set("a", "1");
            for (String given :
                    List.of(namesake.addresses() + "," + addresses(), addresses() + "," + namesake.addresses())) {
                KvRun refused = initAt(given);
                assertThat(refused.exitCode()).isEqualTo(2);
                assertThat(refused.err()).contains(namesake.addresses() + " has the data of cluster init@0/");
            }
        }
        assertThat(succeed("status")).contains("has no data, and waits");
    }

    /** The handshake of an empty node cannot show that it will belong to another cluster. */
    @Test
    void aClientThatIsConnectedDuringASecondFoundingWritesNothing() {
        members = 1;
        start("disk", 0);
        try (TenureClient old =
                TenureClient.connect(ClientOptions.of(addresses()).withTimeout(Duration.ofSeconds(5)))) {
            old.status();
            succeed("init", "--single-member");
            old.set("a", "old");
            stop(0);
            start("wiped", 0);
            Await.until(
                    "a connection",
                    () -> old.status().nodes().getFirst().report().isPresent());
            succeed("init", "--single-member");
            succeed("mset", "a", "new", "b", "1");
            succeed("set", "b", "2");

            assertThatThrownBy(() -> old.set("a", "late")).hasMessageContaining("belongs to cluster");
        }
        assertThat(succeed("get", "a")).contains("new");
    }

    @Test
    void statusAndHealthNameAMemberThatHasLostItsDisk() {
        start("disk", 0, 1, 2);
        succeed("init");
        succeed("health", "--all");
        stop(0);
        start("wiped", 0);
        String[] status = {""};
        Await.until("a finding on its links", () -> {
            status[0] = succeed("status");
            return status[0].contains("nodes 0 and 1") && isRefused("wiped", 0);
        });
        assertThat(status[0]).doesNotContain("firewalls").contains("node 0 is refused");

        stop(2);
        Await.until("the leader to step down", () -> succeed("status").contains("no majority"));
        assertThat(kv(Duration.ofSeconds(3), "health").err())
                .contains("no majority", "discard no data")
                .doesNotContain("tenure recover");
    }

    private KvRun initAt(String addresses) {
        try (TenureClient client =
                TenureClient.connect(ClientOptions.of(addresses).withTimeout(Duration.ofSeconds(3)))) {
            return KvRun.of(client, "init", "--single-member");
        }
    }

    private void assertOneFoundingId(String disk) {
        Await.until("all nodes to store one founding ID", () -> {
            List<Long> ids = IntStream.range(0, members)
                    .mapToObj(id -> new FoundingFile(
                                    new FileDisk(), settings(disk, id).nodeFolder())
                            .read()
                            .id())
                    .distinct()
                    .toList();
            return ids.size() == 1 && ids.getFirst() != 0;
        });
    }

    @Test
    void aSecuredNodeNeedsAnAdministrator() {
        members = 1;
        TestCertificates certificates = new TestCertificates(directory, "init");
        certificates.issue(
                "node",
                "urn:tenure:init:node",
                each -> TestCertificates.forLoopback(each).addSanDnsName(NAME));
        String more = "quorumReads: true\nsecurity: {ca: ca.pem, certificate: node.pem, key: node.key}";
        String text = yaml("disk", 0, more);
        try (LoggedLines log = new LoggedLines()) {
            running.put(
                    0,
                    TenureNode.start(
                            Settings.parse(directory.resolve("node.yaml").toString(), text)));
            log.await(WAITS);
        }

        assertThat(kv(Await.TIMEOUT, "init").exitCode()).isEqualTo(5);
        assertThat(initAs(certificates.monitor()).exitCode()).isEqualTo(5);
        assertThat(initAs(certificates.root()).out()).contains("Founded cluster init.");
        assertThat(initAs(certificates.monitor()).exitCode())
                .as("once it is founded")
                .isEqualTo(5);
        assertThat(initAs(certificates.root()).out()).contains("Nothing was changed");
    }

    @Test
    void membersOnLoopbackFoundTheirClusterByThemselves() {
        members = 1;
        try (LoggedLines log = new LoggedLines()) {
            running.put(
                    0,
                    TenureNode.start(
                            Settings.parse("node.yaml", yaml("disk", 0, "").replace(NAME + ":", "localhost:"))));
            succeed("set", "a", "1");
            assertThat(log.lines()).noneMatch(line -> line.contains(WAITS));
        }
    }

    private KvRun initAs(TlsFiles files) {
        return kv(
                Await.TIMEOUT,
                "init",
                "--single-member",
                "--ca=" + files.ca(),
                "--cert=" + files.certificate(),
                "--key=" + files.key());
    }

    private boolean knowsBothPeers(String disk, int id) {
        try {
            return new MetadataFiles(new FileDisk(), settings(disk, id).nodeFolder())
                            .read()
                            .peers()
                            .size()
                    == 2;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isRefused(String disk, int id) {
        return Files.exists(Path.of(settings(disk, id).nodeFolder(), "refused.txt"));
    }

    private Joiner joiner(int machine, String peerHost) throws IOException {
        Path file = Files.writeString(
                directory.resolve(machine + ".yaml"),
                "clusterId: init\nbindAddress: 127.0.0.1\ndataDir: '" + directory.resolve("disk" + machine) + "'\n");
        HostPort peer = new HostPort(peerHost, ports.get(2 * machine));
        return new Joiner(
                new FileDisk(),
                new NewNodeSettings(file.toString(), new NewNodeSettings.Flags(peer, client(machine), null, null)),
                new Joiner.Options(IntStream.range(0, 3).mapToObj(this::client).toList(), List.of(), true));
    }

    private Future<?> joinAutomatically(int machine) throws IOException {
        Joiner joiner = joiner(machine, "127.0.0.1");
        return threads.submit(() -> {
            Settings settings = joiner.register();
            running.put(machine, TenureNode.start(settings));
            joiner.promote(settings);
            return null;
        });
    }

    private void start(String disk, int... ids) {
        for (int id : ids) {
            running.put(id, TenureNode.start(settings(disk, id)));
        }
    }

    private void stop(int id) {
        running.remove(id).close();
    }

    private Settings settings(String disk, int id) {
        return Settings.parse("node.yaml", yaml(disk, id, ""));
    }

    private String yaml(String disk, int id, String more) {
        return ClusterWithPorts.yaml(
                        id,
                        "init",
                        directory.resolve(disk),
                        ports.subList(0, 2 * members),
                        "bindAddress: 127.0.0.1\n" + more)
                .replace("id: " + id + ", peer: '127.0.0.1", "id: " + id + ", peer: '" + NAME);
    }

    private HostPort client(int id) {
        return new HostPort("127.0.0.1", ports.get(2 * id + 1));
    }

    private String addresses() {
        return IntStream.range(0, members).mapToObj(id -> client(id).toString()).collect(Collectors.joining(","));
    }

    private KvRun kv(Duration timeout, String... words) {
        try (TenureClient client =
                TenureClient.connect(ClientOptions.of(addresses()).withTimeout(timeout))) {
            return KvRun.of(client, words);
        }
    }

    private String succeed(String... words) {
        KvRun run = kv(Await.TIMEOUT, words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
