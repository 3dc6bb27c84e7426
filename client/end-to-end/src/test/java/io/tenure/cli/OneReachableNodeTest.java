package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.common.MemberLink;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that have the forwarded port of one follower, and for which no advertised address works. */
@Tag("full")
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "it needs a second loopback address")
final class OneReachableNodeTest {
    private static final List<HiddenPort> PORTS = new ArrayList<>();
    private static final List<TenureNode> NODES = new ArrayList<>();
    private static final List<String> FORWARDED = new ArrayList<>();

    @TempDir
    private static Path folder;

    private static TenureClient direct;
    private static int leader;
    private static String entrance;

    @BeforeAll
    static void start() throws IOException {
        List<Integer> ports = FreePorts.find(6);
        for (int id = 0; id < 3; id++) {
            PORTS.add(new HiddenPort("hidden", id, ports.get(2 * id + 1)));
            FORWARDED.add("127.0.0.1:" + ports.get(2 * id + 1));
            String yaml = ClusterWithPorts.yaml(id, "hidden", folder, ports, "bindAddress: 127.0.0.1")
                    .replace("client: '127.0.0.1", "client: '" + HiddenPort.HOST);
            NODES.add(
                    TenureNode.start(Settings.parse(folder.resolve("node.yaml").toString(), yaml)));
        }
        direct = connect(String.join(",", FORWARDED));
        leader = direct.confirmLeader();
        entrance = FORWARDED.get((leader + 1) % 3);
    }

    @AfterEach
    void nothingWentToTheOtherCluster() {
        assertThat(PORTS).allSatisfy(port -> assertThat(port.misled).hasValue(0));
    }

    @AfterAll
    static void stop() throws IOException {
        direct.close();
        NODES.forEach(TenureNode::close);
        for (HiddenPort port : PORTS) {
            port.close();
        }
    }

    @Test
    void aCommandsOwnLinkFindsItsMemberBehindABalancerOrAnotherCluster() throws IOException {
        RoutedStatus routed = ClientInternals.routedStatus(direct);
        ClusterStatus.Node member = routed.status().nodes().get(leader);
        for (String address : List.of(entrance, routed.routeTo(member).clientAddress())) {
            try (MemberLink link = new MemberLink(direct, routed)) {
                assertThat(link.connect(new ClusterStatus.Node(member.id(), address, Optional.empty(), "")))
                        .returns(leader, HelloReply::getNodeId)
                        .returns(routed.routeTo(member).incarnation(), HelloReply::getIncarnation);
            }
        }
    }

    @Test
    void theSdkWritesAndReads() {
        try (TenureClient client = connect(entrance)) {
            String value = "v".repeat(500_000);
            client.set("large", value);
            assertThat(client.get("large")).isEqualTo(direct.get("large")).contains(value);
        }
    }

    @Test
    void commandsReachTheLeader() {
        kv("set", "k", "v");
        assertThat(kv("get", "k")).isEqualTo("v\n");
        kv("lock", "l", "--", "true");
        assertThat(kv("members")).contains(HiddenPort.HOST);
    }

    @Test
    void commandsReachEveryMember() {
        assertThat(kv("status"))
                .contains("LEADER", "reached node " + leader + " through " + entrance)
                .doesNotContain("UNREACHABLE");
        assertThat(kv("status", "-o", "json")).contains("\"through\":\"" + entrance);
        assertThat(kv("health", "--all")).contains("all members have caught up");
        assertThat(kv("clients", "-o", "json")).contains("\"missing\":[]");
        kv("backup", folder.resolve("one.backup").toString());
        kv("purge-history", "--yes");
    }

    @Test
    void aForwardedPortMayHaveTheAddressOfAnotherMember() {
        for (int hidden : List.of(leader, (leader + 2) % 3)) {
            String address = FORWARDED.get(hidden).replace("127.0.0.1", HiddenPort.HOST);
            PORTS.get(hidden).forwardedPort = HostPort.parse(entrance).port();
            try {
                assertThat(kvAt(address, "status"))
                        .contains("reached node " + hidden + " through " + address)
                        .doesNotContain("UNREACHABLE");
                kvAt(address, "purge-history", "--yes");
            } finally {
                PORTS.get(hidden).forwardedPort = 0;
            }
        }
    }

    private static TenureClient connect(String addresses) {
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT));
    }

    private static String kv(String... words) {
        return kvAt(entrance, words);
    }

    private static String kvAt(String address, String... words) {
        KvRun run = KvRun.of(address, "", () -> {}, List.of(words));
        assertThat(run.exitCode()).as("%s: %s", List.of(words), run).isZero();
        return run.out();
    }
}
