package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cli.KvRun;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.transport.Await;
import io.tenure.transport.RawConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Read leases on real nodes, through the commands and ports that users have. */
final class ReadLeasesTest {
    @Test
    void aFollowerServesReadsWhileItsReadLeaseIsEnabled(@TempDir Path folder) throws Exception {
        try (ClusterWithPorts cluster = ClusterWithPorts.steady(folder, 3, "")) {
            int holder = cluster.follower();
            assertThat(KvRun.of(cluster.client(), "members", "update", "" + holder, "--read-lease", "maybe")
                            .err())
                    .contains("must be on or off");
            assertThat(KvRun.of(cluster.client(), "members", "update", "" + holder, "--read-lease", "on")
                            .exitCode())
                    .isZero();
            Await.until(
                    "a read lease",
                    () -> KvRun.of(cluster.client(), "members").out().matches("(?s).*read lease: \\d+ ms left.*"));

            try (RawConnection reader = connect(cluster, holder)) {
                int[] writes = {0};
                Await.until("a read under the read lease", () -> {
                    String value = "v" + ++writes[0];
                    cluster.client().set("k", value);
                    assertThat(get(reader, "k")).isEqualTo(value);
                    assertThat(get(reader, "k")).isEqualTo(value);
                    return !cluster.httpGet(holder, "/metrics").contains("\ntenure_read_lease_reads_total 0\n");
                });
            }
            assertThat(cluster.httpGet(holder, "/metrics")).containsPattern("\ntenure_read_lease_reads_total [1-9]");
            Await.until(
                    "an estimate",
                    () -> KvRun.of(cluster.client(), "placement")
                            .out()
                            .matches("(?s).*READ LEASE.*\n" + holder + " +on +\\d.*\nread leases +all +\\d+ / \\d+.*"));

            assertThat(KvRun.of(cluster.client(), "members", "update", "" + holder, "--read-lease", "off")
                            .exitCode())
                    .isZero();
            assertThat(cluster.client().members()).noneMatch(Member::readLease);
            Await.until(
                    "the end of the read lease",
                    () -> cluster.httpGet(holder, "/metrics").contains("\ntenure_read_lease_remaining_seconds 0\n"));
        }
    }

    @Test
    @Tag("full")
    void aRollingRestartToQuorumReadsLeavesReadLeasesUnusedAndRefusesNewOnes(@TempDir Path folder) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(folder, 3, "")) {
            TenureClient client = cluster.client();
            assertThat(KvRun.of(client, "members", "update", "0", "--read-lease", "on")
                            .exitCode())
                    .isZero();
            cluster.setSettings("quorumReads: true");

            cluster.stop(0);
            cluster.start(0);
            for (String text : List.of(
                    "quorumReads is on for node 0",
                    "it is off on node 1 and node 2",
                    "the read lease of node 0 is unused")) {
                Await.until(text, () -> KvRun.of(client, "status").out().contains(text));
            }
            Await.until(
                    "the console's warning",
                    () -> cluster.httpGet(1, "/cluster").contains("quorum_reads_differ"));

            for (int id = 1; id < 3; id++) {
                cluster.stop(id);
                cluster.start(id);
            }
            assertThat(KvRun.of(client, "members", "update", "1", "--read-lease", "on")
                            .err())
                    .contains("read leases cannot be used with quorumReads");
            assertThat(KvRun.of(client, "members", "update", "0", "--read-lease", "off")
                            .exitCode())
                    .isZero();
            Await.until("a status without these warnings", () -> {
                String status = KvRun.of(client, "status").out();
                return status.contains("quorumReads is on for nodes 0, 1, 2")
                        && !status.contains("only some members")
                        && !status.contains("unused");
            });
        }
    }

    @Test
    @Tag("full")
    void aReadLeaseHolderServesOnlyItsPrefixes(@TempDir Path folder) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(folder, 3, "")) {
            TenureClient client = cluster.client();
            int holder = cluster.follower();
            String[] update = {
                "members", "update", "" + holder, "--read-lease-prefix", "config/", "--read-lease-prefix", "a b"
            };

            client.changeMembers(MemberChange.update(holder).withReadLease(true));
            assertThat(KvRun.of(client, update).out()).contains("read lease for a b, config/");
            client.set("config/k", "inside");
            client.set("k", "outside");
            try (RawConnection reader = connect(cluster, holder)) {
                String none = "\ntenure_read_lease_reads_total 0\n";
                Await.until(
                        "a read lease",
                        () -> !cluster.httpGet(holder, "/metrics")
                                .contains("\ntenure_read_lease_remaining_seconds 0\n"));
                assertThat(get(reader, "k")).isEqualTo("outside");
                assertThat(get(reader, "k")).isEqualTo("outside");
                assertThat(cluster.httpGet(holder, "/metrics")).contains(none);

                Await.until("a read under the read lease", () -> {
                    assertThat(get(reader, "config/k")).isEqualTo("inside");
                    return !cluster.httpGet(holder, "/metrics").contains(none);
                });
            }
            assertThat(cluster.httpGet(holder, "/cluster")).contains("\"readLeasePrefixes\":[\"a b\",\"config/\"]");
            Await.until(
                    "an estimate that names the kind of the lease",
                    () -> KvRun.of(client, "placement").out().matches("(?s).*\n" + holder + " +prefixes only +\\d.*"));
        }
    }

    private static RawConnection connect(ClusterWithPorts cluster, int node) throws IOException {
        RawConnection connection =
                new RawConnection(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.clientPort(node)));
        assertThat(connection.hello(RawConnection.clientHello().build()).getAccepted())
                .isTrue();
        return connection;
    }

    /** Reads as the SDK does. Without the time, a majority would confirm the read, because the nodes are so near. */
    private static String get(RawConnection reader, String key) throws IOException {
        reader.send(ClientRequest.newBuilder()
                .setId(1)
                .setSentMillis(System.currentTimeMillis())
                .setGet(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setMode(ReadMode.FOLLOWER))
                .build());
        return reader.receive(ClientReply.parser()).getValue().toStringUtf8();
    }
}
