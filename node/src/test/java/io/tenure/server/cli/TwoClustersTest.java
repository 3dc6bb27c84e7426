package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.KvRun;
import io.tenure.cli.RunningKv;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.config.NewNodeSettings;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.server.join.Joiner;
import io.tenure.storage.disk.FileDisk;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests two separate clusters with the same name, created by restoring one backup on two hosts. */
@Tag("full")
@Timeout(120)
final class TwoClustersTest {
    @TempDir
    Path directory;

    private final Map<Integer, TenureNode> nodes = new HashMap<>();
    private List<Integer> ports;
    private int directories;

    @BeforeEach
    void restoreOnHost0() throws IOException {
        ports = FreePorts.find(6);
        nodes.put(0, TenureNode.start(Settings.load(settings(0, "old"))));
        try (TenureClient old = TenureClient.connect(options(address(0)))) {
            old.set("n", "0");
            assertThat(KvRun.of(old, "backup", directory.resolve("backup").toString())
                            .exitCode())
                    .isZero();
        }
        nodes.remove(0).close();
        restore(0);
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(TenureNode::close);
    }

    @Test
    void commandsRefuseAddressesOfTwoClustersUnlessOneClusterIsPinned() throws IOException {
        String second = restore(1);
        // Only the index tells apart restores by version 0.11.0, which have no founding ID.
        assertThat(second).matches("new@[1-9][0-9]*/.*");
        try (TenureClient both = TenureClient.connect(options(address(0) + "," + address(1)))) {
            for (String command : List.of("status", "health", "slow", "placement")) {
                KvRun run = KvRun.of(both, command);
                assertThat(run.exitCode()).as(command).isEqualTo(2);
                assertThat(run.err()).contains("different clusters", address(0), second + " at " + address(1));
            }
            assertThat(both.status().addressesByCluster()).hasSize(2);
            assertThatThrownBy(() -> both.add("n", 1)).hasMessageContaining("different clusters");

            for (int sum = 1; sum <= 3; sum++) {
                assertThat(KvRun.of(both, "add", "n", "1", "--cluster-id", second)
                                .out())
                        .isEqualTo(sum + "\n");
            }
            KvRun health = KvRun.of(both, "health", "--cluster-id", second);
            assertThat(health.exitCode()).isZero();
            assertThat(health.err()).containsOnlyOnce("warning: " + address(0) + " belongs to cluster new@");
            assertThat(KvRun.of(both, "get", "n", "--cluster-id", "").exitCode())
                    .isOne();
        }
    }

    @Test
    void aJoinIsRefusedIfItsAddressesBelongToDifferentClusters() throws IOException {
        restore(1);
        Path file = Files.writeString(
                directory.resolve("join.yaml"), "clusterId: new\ndataDir: '" + directory.resolve("join") + "'\n");
        NewNodeSettings settings = new NewNodeSettings(
                file.toString(),
                new NewNodeSettings.Flags(HostPort.parse(address(5)), HostPort.parse(address(2)), null, null));
        Joiner joiner = new Joiner(
                new FileDisk(),
                settings,
                new Joiner.Options(List.of(HostPort.parse(address(0)), HostPort.parse(address(1))), List.of(), false));

        assertThatThrownBy(joiner::register).hasMessageContaining("different clusters");
    }

    @Test
    void aWatchEndsWhenItsClusterIsReplaced() throws IOException {
        try (TenureClient client = TenureClient.connect(options(address(0)).withTimeout(Duration.ofSeconds(4)))) {
            Watch watch = client.watch(KeyRange.all());
            nodes.remove(0).close();
            restore(0);

            // The background client has never connected, and must still stay pinned to its parent client's cluster.
            CompletableFuture<?> inBackground = ClientInternals.backgroundClient(client)
                    .watch(KeyRange.all(), watch.position())
                    .nextAsync();

            assertThatThrownBy(watch::next)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("its cluster is gone");
            assertThatThrownBy(inBackground::get).hasCauseInstanceOf(InvalidRequestException.class);
        }
    }

    /** The stranger is restored too, but a stale DNS record leads to it: it does not advertise the member's address. */
    @ParameterizedTest
    @ValueSource(strings = {"stale record", "never restored"})
    void aRegistrationIgnoresAStrangerAndFollowsARestore(String stranger) throws Exception {
        try (TenureClient client = TenureClient.connect(options(address(0)).withTimeout(Duration.ofSeconds(1)));
                RunningKv register = new RunningKv(
                        address(0), message -> {}, List.of("register", "up/a", "here", "--ttl=3s", "--timeout=1s"))) {
            awaitRegistration();
            Await.until(
                    "the client has chosen its cluster",
                    () -> client.get("up/a").isPresent());
            nodes.remove(0).close();
            Path settings = Path.of(settings(0, "stranger"));
            if (stranger.equals("stale record")) {
                Files.writeString(settings, Files.readString(settings).replace("127.0.0.1", "localhost"));
                TenureRun.succeed(
                        "restore",
                        "--conf",
                        settings.toString(),
                        directory.resolve("backup").toString());
            }
            nodes.put(0, TenureNode.start(Settings.load(settings.toString())));
            try (TenureClient other = TenureClient.connect(options(address(0)))) {
                // These failed calls of a client with the same timeout leave the command time to move.
                for (int calls = 0; calls < 4; calls++) {
                    assertThatThrownBy(() -> client.get("up/a")).isInstanceOf(NotDoneException.class);
                }
                register.awaitMessage("cannot be written for now");
                assertThat(other.get("up/a")).isEmpty();
            }
            nodes.remove(0).close();
            restore(0);
            awaitRegistration();
        }
    }

    @Test
    void aRegistrationThatFollowsARestoreDoesNotAskForANewClient() throws Exception {
        List<String> messages = new CopyOnWriteArrayList<>();
        try (RunningKv register = new RunningKv(
                address(0), messages::add, List.of("register", "up/a", "here", "--ttl=3s", "--timeout=1s"))) {
            awaitRegistration();
            nodes.remove(0).close();
            String successor = restore(0);
            register.awaitMessage("is written again");
            assertThat(String.join("", messages))
                    .doesNotContain("start a new client")
                    .contains("moves to cluster " + successor);
        }
    }

    private void awaitRegistration() {
        try (TenureClient client = TenureClient.connect(options(address(0)))) {
            Await.until("the registration", () -> client.get("up/a").isPresent());
        }
    }

    /** Returns the identity of the new cluster, once it serves. */
    private String restore(int host) throws IOException {
        String settings = settings(host, "new");
        TenureRun.succeed(
                "restore", "--conf", settings, directory.resolve("backup").toString());
        nodes.put(host, TenureNode.start(Settings.load(settings)));
        try (TenureClient client = TenureClient.connect(options(address(host)))) {
            client.confirmLeader();
            return client.clusterId().orElseThrow();
        }
    }

    private String settings(int host, String clusterId) throws IOException {
        Path data = directory.resolve("data" + directories++);
        String text = ClusterWithPorts.yaml(0, clusterId, data, List.of(ports.get(3 + host), ports.get(host)), "");
        return Files.writeString(Path.of(data + ".yaml"), text).toString();
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }

    private static ClientOptions options(String addresses) {
        return ClientOptions.of(addresses).withTimeout(Duration.ofSeconds(30));
    }
}
