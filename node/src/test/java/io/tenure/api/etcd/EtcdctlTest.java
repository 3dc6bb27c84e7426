package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.MoveLeaderRequest;
import io.tenure.cli.KvRun;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.server.cli.TenureRun;
import io.tenure.transport.Await;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of an operator's runbook, with the real etcdctl. */
@Tag("full")
final class EtcdctlTest {
    private record Run(int exitCode, String output) {
        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }

        String failed() {
            assertThat(exitCode).as(output).isNotZero();
            return output;
        }
    }

    @TempDir
    private static Path directory;

    private static ClusterWithPorts cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        assumeThat(Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "etcdctl"))))
                .as("etcdctl is on the PATH")
                .isTrue();
        cluster = ClusterWithPorts.withEtcd(directory.resolve("shared"), 3, "limits: {valueBytesMax: 8 MiB}");
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Run etcdctl(String endpoints, String words) {
        return etcdctl(endpoints, "", words.split(" ", -1));
    }

    private static Run etcdctl(String endpoints, String input, String... words) {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints=" + endpoints, "--command-timeout=30s"));
        command.addAll(List.of(words));
        try {
            Path in = Files.writeString(Files.createTempFile(directory, "in", ".txt"), input);
            Path out = Files.createTempFile(directory, "out", ".txt");
            Process process = new ProcessBuilder(command)
                    .redirectInput(in.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(out.toFile())
                    .start();
            try {
                assertThat(process.waitFor(1, TimeUnit.MINUTES))
                        .as("%s ends", command)
                        .isTrue();
                return new Run(process.exitValue(), Files.readString(out, StandardCharsets.ISO_8859_1));
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String allEndpoints() {
        return IntStream.range(0, 3).mapToObj(cluster::etcdAddress).collect(Collectors.joining(","));
    }

    private static Run save(ClusterWithPorts from, int node, Path file) {
        return etcdctl(from.etcdAddress(node), "", "snapshot", "save", file.toString());
    }

    @Test
    void aSavedSnapshotHasItsChecksumAndCanBeRestoredFromAFileOrAPipe(@TempDir Path target) throws Exception {
        int node = cluster.follower();
        // The node must not serve this file, which lacks the next write.
        ForcedSnapshot.write(cluster.client(), node);
        List<Kv> expected;
        try (GrpcClient etcd = cluster.connectEtcd(cluster.leader())) {
            byte[] value = new byte[600_000];
            new Random(1).nextBytes(value);
            etcd.await(
                    Rpc.PUT,
                    put("saved", "").setValue(ByteString.copyFrom(value)).build());
            expected = etcd.await(Rpc.RANGE, all().build()).getKvsList();
        }
        Path file = target.resolve("nightly.db");

        save(cluster, node, file).succeeded();

        byte[] bytes = Files.readAllBytes(file);
        assertThat(bytes)
                .endsWith(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(bytes, bytes.length - 32)));
        String verified = TenureRun.succeed("verify", file.toString());
        InputStream standardInput = System.in;
        try {
            System.setIn(new ByteArrayInputStream(bytes));
            assertThat(TenureRun.succeed("verify", "-")).isEqualTo(verified.replace(file.toString(), "standard input"));
        } finally {
            System.setIn(standardInput);
        }
        Path settings = Files.writeString(
                target.resolve("node.yaml"), ClusterWithPorts.yaml(0, "restored", target, List.of(7100, 7200), ""));
        TenureRun.succeed("restore", "--conf", settings.toString(), file.toString());
        try (ClusterWithPorts restored = new ClusterWithPorts("restored", target, 1)) {
            restored.setEtcdPorts(id -> true, "");
            restored.startAll();
            restored.awaitEtcdPort(0);
            try (GrpcClient etcd = restored.connectEtcd(0)) {
                assertThat(etcd.await(Rpc.RANGE, all().build()).getKvsList()).isEqualTo(expected);
            }
        }
    }

    @Test
    void anEmptyStoreHasASizeAndACorruptSnapshotIsNotSaved(@TempDir Path own) throws IOException {
        try (ClusterWithPorts single = ClusterWithPorts.withEtcd(own, 1, "")) {
            assertThat(etcdctl(single.etcdAddress(0), "endpoint status -w fields")
                            .succeeded())
                    .contains("\"DBSize\" : 4096");

            // The node itself verifies the first part of the file, so the corruption must follow that.
            etcdctl(single.etcdAddress(0), "v".repeat(100_000), "put", "first").succeeded();
            etcdctl(single.etcdAddress(0), "put key intact").succeeded();
            ForcedSnapshot.write(single.client(), 0);
            save(single, 0, own.resolve("first.db")).succeeded();
            Path snapshot = single.directory(0).resolve("snapshot.txt");
            Files.writeString(snapshot, Files.readString(snapshot).replace("intact", "broken"));

            assertThat(save(single, 0, own.resolve("second.db")).failed()).contains("cannot serve a backup");
            assertThat(own.resolve("second.db")).doesNotExist();
        }
    }

    @Test
    void moveLeaderTransfersLeadershipToAVoter() {
        int target = cluster.follower();

        assertThat(etcdctl(allEndpoints(), "move-leader e7cd000" + target).succeeded())
                .contains("Leadership transferred");

        assertThat(cluster.leader()).isEqualTo(target);
        try (GrpcClient etcd = cluster.connectEtcd(target)) {
            assertThatThrownBy(() -> etcd.await(
                            Rpc.MOVE_LEADER,
                            MoveLeaderRequest.newBuilder().setTargetID(1).build()))
                    .hasMessageContaining("etcdserver: bad leader transferee");
        }
    }

    private static List<String> hashes(String options) {
        return etcdctl(allEndpoints(), "endpoint hashkv" + options)
                .succeeded()
                .lines()
                .map(line -> line.split(", ", -1)[1])
                .toList();
    }

    @Test
    void allMembersHaveOneHashWhichChangesWithTheKeys() {
        try (GrpcClient etcd = cluster.connectEtcd(0)) {
            long revision =
                    etcd.await(Rpc.PUT, put("hashed", "1").build()).getHeader().getRevision();
            List<String> before = hashes("");
            assertThat(before).hasSize(3).containsOnly(before.get(0));
            assertThat(hashes(" --rev=" + revision)).isEqualTo(before);

            etcd.await(Rpc.PUT, put("hashed", "2").build());

            assertThat(hashes("")).hasSize(3).doesNotContain(before.get(0));
            assertThat(etcdctl(allEndpoints(), "endpoint hashkv --rev=" + revision)
                            .failed())
                    .contains("kv check");
            assertThat(etcdctl(allEndpoints(), "endpoint hashkv --rev=999999").failed())
                    .contains("future revision");
        }
    }

    /** etcdctl sends at most 2 MiB, so other clients send the rest. */
    @Test
    void aRequestMayBeAsLargeAsTheLimitOfAValue() throws Exception {
        int follower = cluster.follower();
        String value = "v".repeat((8 << 20) - 100);
        etcdctl(cluster.etcdAddress(follower), "v".repeat(2_000_000), "put", "large")
                .succeeded();
        try (GrpcClient etcd = cluster.connectEtcd(follower)) {
            etcd.await(Rpc.TXN, txn(put("large", value)).build());
            assertThat(etcdctl(cluster.etcdAddress(follower), "get large --print-value-only")
                            .succeeded()
                            .strip()
                            .length())
                    .isEqualTo(value.length());
            assertThatThrownBy(() -> etcd.await(
                            Rpc.PUT, put("large", value + "v".repeat(100)).build()))
                    .hasMessageContaining("request is too large");
            assertThatThrownBy(() -> etcd.await(
                            Rpc.PUT, put("large", "v".repeat(9 << 20)).build()))
                    .hasMessageContaining("larger than max");
            String body = "{\"key\": \"bGFyZ2U=\", \"value\": \""
                    + Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)) + "\"}";
            HttpURLConnection post =
                    (HttpURLConnection) URI.create("http://" + cluster.etcdAddress(follower) + "/v3/kv/put")
                            .toURL()
                            .openConnection(Proxy.NO_PROXY);
            post.setDoOutput(true);
            post.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            assertThat(post.getResponseCode()).isEqualTo(200);
            post.disconnect();
        } finally {
            etcdctl(cluster.etcdAddress(follower), "del large").succeeded();
        }
    }

    /** etcdctl 3.4 has no command for it. */
    @Test
    void authenticationIsOffWithoutTls() {
        try (GrpcClient etcd = cluster.connectEtcd(0)) {
            assertThat(etcd.await(Rpc.AUTH_STATUS, EmptyRequest.getDefaultInstance())
                            .getEnabled())
                    .isFalse();
        }
    }

    @Test
    void changesOfMembersUsersAndRolesNameTheCommandForTheJob() {
        assertThat(etcdctl(allEndpoints(), "member list").succeeded()).contains("e7cd0002, started, node-2,");
        assertThat(etcdctl(allEndpoints(), "member remove e7cd0002").failed()).contains("\"kv members remove 2\"");
        assertThat(etcdctl(allEndpoints(), "member update e7cd0001 --peer-urls=https://db5:7100")
                        .failed())
                .contains("\"kv members update 1 --peer db5:7100\"");
        assertThat(etcdctl(allEndpoints(), "user add alice:secret").failed()).contains("kv user");
        assertThat(etcdctl(allEndpoints(), "role add readers").failed()).contains("kv user");
    }

    @Test
    void nodesThatHaveRestartedStillListADeadMember(@TempDir Path own) throws IOException {
        try (ClusterWithPorts three = ClusterWithPorts.withEtcd(own, 3, "")) {
            for (int id = 0; id < 2; id++) {
                awaitMembers(three, id, members -> members.contains(three.etcdAddress(2)));
            }
            three.stopAll();
            three.start(0);
            three.start(1);
            three.awaitEtcdPort(0);
            three.awaitEtcdPort(1);

            assertThat(etcdctl(three.etcdAddress(0), "endpoint health --cluster --command-timeout=2s")
                            .failed())
                    .contains(three.etcdAddress(2) + " is unhealthy");
            assertThat(KvRun.of(three.client(), "status").out())
                    .contains("http://" + three.etcdAddress(2) + " (node 2)");

            three.setEtcdPorts(id -> false, "");
            three.start(2);
            awaitMembers(three, 0, members -> !members.contains(three.etcdAddress(2)));
        }
    }

    private static void awaitMembers(ClusterWithPorts of, int id, Predicate<String> condition) {
        Await.until(
                "node " + id + " knows the ports",
                () -> etcdctl(of.etcdAddress(id), "member list").succeeded(),
                condition);
    }

    /** Only one node has the quota, but the other must show the alarm too, whichever leads. */
    @Test
    void aFullStoreHasAnAlarmThatEndsByItself(@TempDir Path own) throws IOException {
        try (ClusterWithPorts pair = new ClusterWithPorts("full", own, 2)) {
            pair.setEtcdPorts(id -> true, "");
            pair.start(1);
            pair.setSettings("limits: {dataBytesMax: 3 MiB, diskReserveBytes: 1 MiB}");
            pair.start(0);
            pair.awaitEtcdPort(0);
            pair.awaitEtcdPort(1);
            assertThat(etcdctl(pair.etcdAddress(1), "alarm list").succeeded()).isEmpty();

            for (int key = 0;
                    etcdctl(pair.etcdAddress(0), "v".repeat(100_000), "put", "k" + key)
                                    .exitCode()
                            == 0;
                    key++) {
                assertThat(key).isLessThan(30);
            }

            for (int id = 0; id < 2; id++) {
                String endpoint = pair.etcdAddress(id);
                Await.until(
                        "node " + id + " lists the alarm",
                        () -> etcdctl(endpoint, "alarm list").succeeded(),
                        alarms -> alarms.contains("alarm:NOSPACE"));
            }
            assertThat(etcdctl(pair.etcdAddress(0), "endpoint status").succeeded())
                    .contains("alarm:NOSPACE");
            etcdctl(pair.etcdAddress(0), "alarm disarm").succeeded();

            etcdctl(pair.etcdAddress(0), "del k --prefix").succeeded();

            Await.until(
                    "the alarm ends",
                    () -> etcdctl(pair.etcdAddress(1), "alarm list").succeeded(),
                    String::isEmpty);
        }
    }
}
