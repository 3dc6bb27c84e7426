package io.tenure.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.MemberListRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the etcd port on real nodes: what it needs of its node, and when it is open. */
final class EtcdPortTest {
    @TempDir
    private Path directory;

    static PutRequest put(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    static Kv read(GrpcClient etcd, String key) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        return etcd.await(Rpc.RANGE, request).getKvs(0);
    }

    private static List<String> clientUrls(GrpcClient etcd) {
        return etcd.await(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .map(member -> String.join(",", member.getClientURLsList()))
                .toList();
    }

    private static Set<Thread> etcdThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("tenure-etcd"))
                .collect(Collectors.toSet());
    }

    @Test
    void aNewClusterTakesALargeValueAndRenewsALeaseWithoutLogEntries() throws Exception {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, "");
                GrpcClient etcd = cluster.connectEtcd(0)) {
            assertThat(cluster.client().storageFormat()).isEqualTo(6);
            byte[] large = new byte[1_500 << 10];
            new Random(1).nextBytes(large);
            etcd.await(
                    Rpc.PUT,
                    put("large", "").toBuilder()
                            .setValue(ByteString.copyFrom(large))
                            .build());
            assertThat(read(etcd, "large").getValue().toByteArray()).isEqualTo(large);

            LeaseResponse lease = etcd.await(
                    Rpc.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTTL(60).build());
            LeaseId id = LeaseId.newBuilder().setID(lease.getID()).build();
            for (int i = 0; i < 20; i++) {
                assertThat(etcd.await(Rpc.LEASE_KEEP_ALIVE, id).getTTL()).isEqualTo(60);
            }
            assertThat(put(etcd, "after"))
                    .as("the log after these renewals")
                    .isLessThan(lease.getHeader().getRevision() + 10);
            assertThat(cluster.httpGet(0, "/metrics")).containsPattern("tenure_connections\\{.*port=\"etcd\"");
        }
    }

    @Test
    void aJsonClientGetsTheHealthAndARangeOfSeveralParts() throws Exception {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, "")) {
            cluster.awaitEtcdPort(0);
            try (JsonClient json = JsonClient.to(cluster.etcdPort(0))) {
                assertThat(json.send("GET /health HTTP/1.1\r\n\r\n")
                                .readResponse()
                                .status())
                        .isEqualTo(200);

                for (int i = 0; i < 4; i++) {
                    cluster.client().set("large" + i, "v".repeat(600_000));
                }
                String all = "{\"key\":\"YQ==\",\"range_end\":\"AA==\"}";
                JsonNode range = new ObjectMapper()
                        .readTree(json.post("/v3/kv/range", all).body());
                assertThat(range.get("count").asInt())
                        .isEqualTo(range.get("kvs").size())
                        .isEqualTo(4);
                assertThat(range.at("/kvs/3/value").binaryValue()).hasSize(600_000);
            }
        }
    }

    private static long put(GrpcClient etcd, String key) {
        return etcd.await(Rpc.PUT, put(key, "")).getHeader().getRevision();
    }

    @Test
    @Tag("full")
    void thePortCanBeTurnedOnAndOffLater() throws Exception {
        Set<Thread> threadsBefore = etcdThreads();
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "");
                GrpcClient etcd = cluster.connectEtcd(0)) {
            cluster.client().set("key", "old");
            assertThat(etcdThreads()).isSubsetOf(threadsBefore);

            restart(cluster, true);
            cluster.awaitEtcdPort(0);
            etcd.await(Rpc.PUT, put("key", "with the port"));
            Kv second = read(etcd, "key");
            assertThat(second.getVersion()).isEqualTo(2);

            restart(cluster, false);
            cluster.client().set("key", "without the port");
            assertThatThrownBy(() -> read(etcd, "key")).hasMessageContaining("refused");

            restart(cluster, true);
            cluster.awaitEtcdPort(0);
            assertThat(read(etcd, "key").getVersion()).isEqualTo(3);
            assertThat(read(etcd, "key").getCreateRevision()).isEqualTo(second.getCreateRevision());
        }
        Await.until("the port's thread has ended", () -> threadsBefore.containsAll(etcdThreads()));
    }

    private static void restart(ClusterWithPorts cluster, boolean hasPort) {
        cluster.stop(0);
        cluster.setEtcdPorts(id -> hasPort, "");
        cluster.start(0);
    }

    @Test
    @Tag("full")
    void onlySomeNodesNeedThePortAndEachOpensItOnceItHasALeader() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("some", directory, 3);
                GrpcClient first = cluster.connectEtcd(0);
                GrpcClient second = cluster.connectEtcd(1)) {
            cluster.setEtcdPorts(id -> id == 0, "");
            cluster.start(0);
            Await.until(
                    "node 0 has run for a while",
                    () -> cluster.httpGet(0, "/status").contains("CANDIDATE"));
            assertThatThrownBy(() -> first.await(Rpc.STATUS, EmptyRequest.getDefaultInstance()))
                    .hasMessageContaining("refused");

            cluster.setEtcdPorts(id -> id == 1, "advertiseAddress: 'balancer.example:12379'");
            cluster.start(1);
            cluster.start(2);
            cluster.awaitEtcdPort(0);
            cluster.awaitEtcdPort(1);
            cluster.client().transfer(2);
            first.await(Rpc.PUT, put("key", "1"));
            second.await(Rpc.PUT, put("key", "2"));
            assertThat(read(first, "key").getVersion()).isEqualTo(2);

            List<String> urls = List.of("http://" + cluster.etcdAddress(0), "http://balancer.example:12379", "");
            Await.until("node 1 knows the addresses", () -> clientUrls(second), urls::equals);
            Await.until("node 0 knows the addresses", () -> clientUrls(first), urls::equals);
            cluster.stop(1);
            assertThat(clientUrls(first)).as("while a member is down").isEqualTo(urls);
        }
    }

    @Test
    @Tag("full")
    void aNodeDoesNotAnnounceAnOptionalPortThatAnotherProgramHas() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts("taken", directory, 2);
                ServerSocket other = new ServerSocket(cluster.etcdPort(1), 1, InetAddress.getLoopbackAddress());
                GrpcClient etcd = cluster.connectEtcd(0)) {
            cluster.setEtcdPorts(id -> true, "optional: true");
            cluster.startAll();
            cluster.awaitEtcdPort(0); // With two members, this needs node 1's hello.

            assertThat(clientUrls(etcd))
                    .as("while another program has port " + other.getLocalPort())
                    .containsExactly("http://" + cluster.etcdAddress(0), "");
        }
    }
}
