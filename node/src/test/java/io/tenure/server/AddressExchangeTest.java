package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.config.Settings;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that are restarted on each other's addresses, after the log has recorded the old ones. */
@Tag("full")
final class AddressExchangeTest {
    @TempDir
    Path root;

    private final Map<Integer, TenureNode> running = new TreeMap<>();
    private List<Integer> ports;

    @AfterEach
    void stop() {
        running.values().forEach(TenureNode::close);
    }

    /**
     * If the leader keeps running, its settings are outdated, and it knows of the swapped addresses only from
     * handshakes.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void membersThatSwappedAddressesCanBeUpdatedOneAtATime(boolean leaderMoves) throws IOException {
        ports = FreePorts.find(6);
        List<Integer> machines = new ArrayList<>(List.of(0, 1, 2));
        List.of(0, 1, 2).forEach(id -> start(id, machines));
        String addresses = machines.stream().map(this::client).collect(Collectors.joining(","));
        try (TenureClient client =
                TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT))) {
            Await.until(
                    "the members are in the log",
                    () -> KvRun.of(client, "members", "update", "0", "--priority", "1")
                                    .exitCode()
                            == 0);
            Await.until(
                    "all have that entry",
                    () -> client.members().stream().allMatch(member -> member.lagEntries() == 0));
            assertThat(update(client, 1, 2).err()).contains("node 2 already has the address");

            List<Integer> moved = leaderMoves ? List.of(0, 1, 2) : List.of(1, 2);
            moved.forEach(id -> running.remove(id).close());
            Collections.rotate(machines.subList(moved.get(0), 3), 1);
            moved.forEach(id -> start(id, machines));
            client.set("k", "v");
            Await.until(
                    "all are connected", () -> client.members().stream().allMatch(member -> member.lagEntries() == 0));
            Await.until("node 0 leads", () -> KvRun.of(client, "transfer", "0").exitCode() == 0);

            if (!leaderMoves) {
                assertThat(KvRun.of(client, "members", "update", "0", "--client", client(2))
                                .err())
                        .as("a handshake does not say that the client address has moved")
                        .contains("node 2 already has the address");
            }
            for (int id : moved) {
                KvRun run = update(client, id, machines.get(id));
                assertThat(run.exitCode()).as(run.err()).isZero();
            }
            assertThat(update(client, 0, machines.get(1)).err()).contains("node 1 already has the address");
            assertThat(client.members())
                    .map(Member::clientAddress)
                    .isEqualTo(machines.stream().map(this::client).toList());
        }
    }

    private KvRun update(TenureClient client, int id, int machine) {
        return KvRun.of(
                client, "members", "update", String.valueOf(id), "--peer", peer(machine), "--client", client(machine));
    }

    private void start(int id, List<Integer> machines) {
        List<Integer> members = machines.stream()
                .flatMap(machine -> ports.subList(2 * machine, 2 * machine + 2).stream())
                .toList();
        running.put(
                id,
                TenureNode.start(Settings.parse("node.yaml", ClusterWithPorts.yaml(id, "moves", root, members, ""))));
    }

    private String peer(int machine) {
        return "127.0.0.1:" + ports.get(2 * machine);
    }

    private String client(int machine) {
        return "127.0.0.1:" + ports.get(2 * machine + 1);
    }
}
