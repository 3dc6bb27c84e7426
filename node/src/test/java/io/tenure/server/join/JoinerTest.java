package io.tenure.server.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import io.tenure.client.security.Credentials;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.NodeSecurity;
import io.tenure.server.TenureNode;
import io.tenure.server.cli.RejoinCommand;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes in this JVM that join each other. */
@Timeout(180)
@Tag("full")
final class JoinerTest {
    private static final int MACHINES = 4;

    @TempDir
    Path directory;

    private final Map<Integer, TenureNode> running = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private List<Integer> ports;
    private TenureClient client;
    private String moreSettings = "";

    @BeforeEach
    void findPorts() throws IOException {
        ports = FreePorts.find(2 * MACHINES);
        client = TenureClient.connect(
                ClientOptions.of(clients(3).stream().map(HostPort::toString).collect(Collectors.joining(",")))
                        .withTimeout(Await.TIMEOUT));
    }

    @AfterEach
    void stopAll() {
        threads.shutdownNow();
        client.close();
        running.values().forEach(TenureNode::close);
    }

    @Test
    void anOrchestratedClusterIsBootstrappedOnceAndReplacesALostDisk() throws Exception {
        startAutomatically(0, 1, 2);
        client.set("kept", "yes");
        assertThat(voters()).containsExactly(0, 1, 2);

        running.remove(0).close();
        Files.move(dataDir(0), directory.resolve("lost"));
        startAutomatically(0);
        assertThat(voters())
                .as("the first address does not found a second cluster")
                .containsExactly(1, 2, 3);
        assertThat(client.get("kept")).contains("yes");
    }

    @Test
    void anOrchestratedClusterIsBootstrappedOverTls() throws Exception {
        TestCertificates certificates = new TestCertificates(directory, "test");
        certificates.node();
        TlsFiles root = certificates.root();
        moreSettings = "security: {ca: ca.pem, certificate: node.pem, key: node.key}\n";
        client.close();
        client = TenureClient.connect(
                ClientOptions.of(clients(1).get(0).toString()).withTimeout(Await.TIMEOUT),
                Credentials.trusting(root.ca()).withCertificate(root.certificate(), root.key()));

        startAutomatically(0, 1, 2);

        assertThat(voters()).containsExactly(0, 1, 2);
    }

    @Test
    void theFirstNodeBootstrapsNoClusterWhileAnotherNodeIsSilentOrMayHaveJoined() throws Exception {
        Settings second = settings(1, "test").provisional();
        try (LeaderCalls calls = new LeaderCalls("test", List.of(second.self().client()), Dialer.PLAINTEXT)) {
            assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
            assertThat(calls.allHaveNeverJoined()).as("it is silent").isFalse();
            try (UnjoinedPort port = new UnjoinedPort(second, new NodeSecurity(second), false)) {
                assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
                assertThat(calls.allHaveNeverJoined()).isTrue();
                port.onClusterFound();
                assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
                assertThat(calls.allHaveNeverJoined())
                        .as("it may have been registered")
                        .isFalse();
            }
        }
    }

    /** The node that responds may be another one of the list, the first node itself, or one that is not listed. */
    @Test
    void aResponseDoesNotCountForTheNameOfAnotherNode() throws Exception {
        Settings other = settings(1, "test").provisional();
        HostPort stale = new HostPort("localhost", other.self().client().port());
        UnjoinedPort port = new UnjoinedPort(other, new NodeSecurity(other), false);
        try (port;
                LeaderCalls calls = new LeaderCalls("test", List.of(stale), Dialer.PLAINTEXT)) {
            awaitProblem(
                    calls, "it leads to the node with --client " + other.self().client());
            assertThat(calls.allHaveNeverJoined()).isFalse();
        }
    }

    private static void awaitProblem(LeaderCalls calls, String text) throws Exception {
        Await.until(
                text,
                () -> calls.call(MembersRequest.getDefaultInstance()).isEmpty()
                        && (calls.allHaveNeverJoined() || calls.problems().contains(text)));
    }

    @Test
    void aNodeWaitingToJoinIsLiveButNotReady() throws Exception {
        int httpPort = ports.get(2 * MACHINES - 1);
        moreSettings = "http: {port: " + httpPort + "}\n";
        Joiner joiner =
                new Joiner(new FileDisk(), settings(1, "test"), new Joiner.Options(clients(2), List.of(), true));
        Future<Settings> registered = threads.submit(joiner::register);
        try (LeaderCalls calls = new LeaderCalls("test", List.of(clients(2).get(1)), Dialer.PLAINTEXT)) {
            Await.until(
                    "the node to wait",
                    () -> calls.call(MembersRequest.getDefaultInstance()).isEmpty() && calls.allHaveNeverJoined());
        }
        assertThat(httpStatus(httpPort, "/livez")).isEqualTo(200);
        assertThat(httpStatus(httpPort, "/readyz")).isEqualTo(503);
        assertThat(httpStatus(httpPort, "/keys/a")).isEqualTo(503);
        assertThat(httpStatus(httpPort, "/metrics")).isEqualTo(200);

        moreSettings = "";
        found();
        running.put(1, TenureNode.start(registered.get()));
        Await.until("the node to be ready", () -> httpStatus(httpPort, "/readyz") == 200);
    }

    /**
     * Simulates a host name that now resolves to a new machine: the old leader still runs, but a replacement node
     * answers at its configured address.
     */
    @Test
    void aLeaderWhoseAddressIsTakenByAReplacementNodeTransfersLeadership() throws Exception {
        startAutomatically(0, 1, 2);
        Member leader = leader();
        int machine = clients(3).indexOf(HostPort.parse(leader.clientAddress()));
        assertThat(new AddressWatch(settings(machine, "test").as(leader.id())).isTaken(Dialer.PLAINTEXT))
                .isFalse();
        Settings moved = settings(3, "test").as(leader.id());
        assertThat(new AddressWatch(moved).isTaken(Dialer.PLAINTEXT))
                .as("nothing listens")
                .isFalse();

        try (UnjoinedPort replacement = new UnjoinedPort(moved, new NodeSecurity(moved), false)) {
            Future<?> watch = threads.submit(() -> {
                new AddressWatch(moved).run(running.get(machine));
                return null;
            });
            Await.until("another leader", () -> leader().id() != leader.id());
            watch.cancel(true);
            replacement.onClusterFound();
            assertThat(new AddressWatch(moved).isTaken(Dialer.PLAINTEXT)).isTrue();
        }
    }

    /** The name is too long for a DNS query, so none is sent. The second lookup fails from the JDK's cache. */
    @Test
    void theReasonForWaitingToJoinStaysTheSameWhileANameDoesNotResolve() {
        HostPort unknown = new HostPort("x".repeat(64) + ".invalid", 7200);
        try (LeaderCalls calls = new LeaderCalls("test", List.of(unknown), Dialer.PLAINTEXT)) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
                assertThat(calls.problems())
                        .isEqualTo(unknown + ": unknown host: DNS has no address for " + unknown.host()
                                + ", or does not respond");
                assertThat(calls.allHaveNeverJoined()).isFalse();
            }
        }
    }

    /** The reason must be stable, because a waiting node logs it and shortens its retry delay whenever it changes. */
    @Test
    void theReasonForWaitingToJoinStaysTheSameWhileNothingChanges() throws Exception {
        found();
        Settings learner = new Joiner(
                        new FileDisk(), settings(1, "test"), new Joiner.Options(clients(1), List.of(), false))
                .register();
        running.remove(0).close();
        running.put(1, TenureNode.start(learner));
        try (LeaderCalls calls = new LeaderCalls("test", clients(2), Dialer.PLAINTEXT)) {
            assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
            String first = calls.problems();
            assertThat(calls.call(MembersRequest.getDefaultInstance())).isEmpty();
            assertThat(calls.problems()).isEqualTo(first);
        }
    }

    @Test
    void aMemberWhoseRejoinWasInterruptedIsNotAddedAgain() throws Exception {
        found();
        Joiner.Options options = new Joiner.Options(clients(1), List.of(), false);
        Settings joined = new Joiner(new FileDisk(), settings(1, "test"), options).register();
        RejoinCommand.begin(new FileDisk(), joined, new Random(), 1_000);
        Files.move(Path.of(joined.nodeFolder()), Path.of(joined.nodeFolder() + ".new"));

        assertThat(Joiner.existingId(new FileDisk(), settings(1, "test"))).hasValue(joined.nodeId());
    }

    @Test
    void aJoinThatIsRepeatedAfterACrashGetsTheSameId() throws Exception {
        found();
        Disk failing = new ForwardingDisk(new FileDisk()) {
            @Override
            public Closeable lock(String folder) throws IOException {
                throw new IOException("the power fails");
            }
        };
        Joiner.Options options = new Joiner.Options(clients(1), List.of(), false);
        assertThatThrownBy(() -> new Joiner(failing, settings(1, "test"), options).register())
                .hasMessageContaining("the power fails");
        assertThat(new Joiner(new FileDisk(), settings(1, "test"), options)
                        .register()
                        .nodeId())
                .isEqualTo(1);
        assertThat(client.members()).hasSize(2);
        assertThat(dataDir(1).resolve("joining.txt")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({",, eu, 7", "us,, us, 7", ", 3, eu, 3", "'', 0, '', 0"})
    void aReplacementInheritsTheRegionAndThePriorityUnlessItStatesOthers(
            String statedRegion, Integer statedPriority, String region, int priority) throws Exception {
        found();
        assertThat(KvRun.of(client, "members", "update", "0", "--region", "eu", "--priority", "7")
                        .exitCode())
                .isZero();
        NewNodeSettings file = settings(1, "test", statedRegion, statedPriority);
        Joiner joiner = new Joiner(new FileDisk(), file, new Joiner.Options(clients(1), List.of(0), false));

        Settings settings = joiner.register();
        running.put(1, TenureNode.start(settings));
        joiner.promote(settings);

        assertThat(client.members()).singleElement().satisfies(heir -> {
            assertThat(heir.id()).isEqualTo(1);
            assertThat(heir.region()).isEqualTo(region);
            assertThat(heir.priority()).isEqualTo(priority);
        });
    }

    @Test
    void aReplacementFromTheShortFileBehavesLikeTheOthersAndIsNamedByHealth() throws Exception {
        moreSettings = "profile: geo\n";
        startAutomatically(0, 1, 2);
        assertThat(KvRun.of(client, "members", "update", "0", "--region", "eu", "--priority", "7")
                        .exitCode())
                .isZero();
        assertThat(KvRun.of(client, "health").err()).doesNotContain("disagree");
        running.remove(0).close();

        moreSettings = "";
        Joiner joiner =
                new Joiner(new FileDisk(), settings(3, "test"), new Joiner.Options(clients(3), List.of(0), false));
        Settings settings = joiner.register();
        running.put(3, TenureNode.start(settings));
        joiner.promote(settings);

        assertThat(client.members().getLast())
                .extracting(Member::id, Member::region, Member::priority)
                .containsExactly(3, "eu", 7);
        Await.until(
                "the timing of geo on node 3",
                () -> client.status().nodes().stream()
                        .filter(node -> node.id().equals(OptionalInt.of(3)))
                        .flatMap(node -> node.report().stream())
                        .anyMatch(report ->
                                NamedNumbers.profileInForce(report.numbers()).equals(Optional.of("geo"))));
        KvRun health = KvRun.of(client, "health", "--all");
        assertThat(health.exitCode()).as(health.err()).isZero();
        assertThat(health.err())
                .contains(
                        "the voters' settings disagree on timing: node 3 has profile auto; node 1 and node 2 have profile geo");
    }

    @Test
    void aNodeOfAnotherClusterIsRefusedAtOnce() throws Exception {
        found();
        Joiner joiner =
                new Joiner(new FileDisk(), settings(1, "other"), new Joiner.Options(clients(1), List.of(), false));
        assertThatThrownBy(joiner::register)
                .isInstanceOf(JoinException.class)
                .hasMessageContaining("belongs to cluster \"test\"");
        assertThat(dataDir(1)).doesNotExist();
    }

    @Test
    void aRemovedNodeNeverStartsAgain() throws Exception {
        found();
        Settings learner = new Joiner(
                        new FileDisk(), settings(1, "test"), new Joiner.Options(clients(1), List.of(), false))
                .register();
        client.changeMembers(MemberChange.remove(1));
        running.put(1, TenureNode.start(learner));
        Path file = Path.of(learner.nodeFolder(), "configuration.txt");
        Await.until("the record of the removal", () -> Files.readString(file).contains("\nremoved\n"));
        running.remove(1).close();
        assertThatThrownBy(() -> TenureNode.start(learner)).hasMessageContaining("has been removed from the cluster");
    }

    /**
     * The bootstrap node's settings list only itself. If it trusted them, it would start normally although it has lost
     * its votes.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBootstrapNodeThatLosesItsMetadataRejoins(boolean losesConfigurationFile) throws Exception {
        startAutomatically(0, 1, 2);
        running.remove(0).close();
        Settings founder = settings(0, "test").as(0);
        Path metadata = Path.of(founder.nodeFolder(), MetadataFiles.NAME);
        for (String name : MetadataFiles.NAMES) {
            Files.delete(metadata.resolveSibling(name));
        }
        if (losesConfigurationFile) {
            Files.delete(metadata.resolveSibling("configuration.txt"));
        }
        running.put(0, TenureNode.start(founder));
        Await.until("new metadata", () -> Files.exists(metadata));
        assertThat(Files.readString(metadata)).contains("\nrejoining true\n");
    }

    @Test
    void aBootstrapNodeThatStartsEmptyStopsInsteadOfServingAsASecondCluster() throws Exception {
        startAutomatically(0, 1, 2);
        running.remove(0).close();
        Files.move(dataDir(0), directory.resolve("unmounted"));
        found();
        assertThat(running.get(0).awaitStop()).hasMessageContaining("it must not serve as a separate cluster");
    }

    @Test
    void automaticBootstrapRefusesSettingsThatListOtherMembers() throws Exception {
        Path file = Files.writeString(
                directory.resolve("listed.yaml"),
                "nodeId: 0\nclusterId: test\ndataDir: '" + dataDir(0) + "'\nmembers: [{id: 0, peer: '127.0.0.1:"
                        + ports.get(MACHINES) + "', client: '" + clients(1).get(0) + "'}, {id: 1, peer: '127.0.0.1:"
                        + ports.get(MACHINES + 1) + "', client: '" + clients(2).get(1) + "'}]");
        NewNodeSettings listed =
                new NewNodeSettings(file.toString(), new NewNodeSettings.Flags(null, null, null, null));
        assertThatThrownBy(
                        new Joiner(new FileDisk(), listed, new Joiner.Options(clients(1), List.of(), true))::register)
                .hasMessageContaining("must not list other nodes");
    }

    @Test
    void aNodeThatCouldNotStartIsNotAddedAsAMember() throws Exception {
        found();
        settings(1, "test");
        Path file = Files.writeString(
                directory.resolve("1.yaml"), "http: {port: " + ports.get(0) + "}\n", StandardOpenOption.APPEND);
        HostPort peer = new HostPort("127.0.0.1", ports.get(MACHINES + 1));
        NewNodeSettings busy = new NewNodeSettings(
                file.toString(), new NewNodeSettings.Flags(peer, clients(2).get(1), null, null));
        assertThatThrownBy(new Joiner(new FileDisk(), busy, new Joiner.Options(clients(1), List.of(), false))::register)
                .hasMessageContaining("for HTTP");
        assertThat(client.members()).hasSize(1);
    }

    @Test
    void aNodeDoesNotReplaceItselfFromItsOwnDirectory() throws Exception {
        found();
        assertThatThrownBy(
                        new Joiner(
                                        new FileDisk(),
                                        settings(0, "test"),
                                        new Joiner.Options(clients(2), List.of(0), false))::register)
                .hasMessageContaining("has the data of node 0, which this node is to replace");
    }

    private void found() throws Exception {
        running.put(0, TenureNode.start(settings(0, "test").as(0)));
    }

    private void startAutomatically(int... machines) throws Exception {
        List<Future<?>> started = new ArrayList<>();
        for (int machine : machines) {
            Joiner joiner = new Joiner(
                    new FileDisk(), settings(machine, "test"), new Joiner.Options(clients(3), List.of(), true));
            started.add(threads.submit(() -> {
                Settings settings = joiner.register();
                running.put(machine, TenureNode.start(settings));
                joiner.promote(settings);
                return null;
            }));
        }
        for (Future<?> each : started) {
            each.get();
        }
    }

    private static int httpStatus(int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private Member leader() {
        return client.members().stream().filter(Member::isLeader).findAny().orElseThrow();
    }

    private List<Integer> voters() {
        return client.members().stream()
                .filter(member -> member.role() == Member.Role.VOTER)
                .map(member -> member.id())
                .toList();
    }

    private NewNodeSettings settings(int machine, String clusterId) throws IOException {
        return settings(machine, clusterId, null, null);
    }

    private NewNodeSettings settings(int machine, String clusterId, String region, Integer priority)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve(machine + ".yaml"),
                "clusterId: " + clusterId + "\ndataDir: '" + dataDir(machine) + "'\n" + moreSettings);
        HostPort peer = new HostPort("127.0.0.1", ports.get(MACHINES + machine));
        return new NewNodeSettings(
                file.toString(),
                new NewNodeSettings.Flags(peer, clients(MACHINES).get(machine), region, priority));
    }

    private Path dataDir(int machine) {
        return directory.resolve("data" + machine);
    }

    private List<HostPort> clients(int count) {
        return ports.subList(0, count).stream()
                .map(port -> new HostPort("127.0.0.1", port))
                .toList();
    }
}
