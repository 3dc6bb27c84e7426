package io.tenure.api.etcd.model;

import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.cli.TenureRun;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the files that a real etcd has written, and compares what a node then serves with what etcd did. */
@Tag("full")
final class MoveBySnapshotTest {
    private static final long LONG_LEASE = 7;
    private static final long NEGATIVE_LEASE = -8;

    @TempDir
    private Path directory;

    private RealEtcd real;
    private GrpcClient etcd;

    @BeforeEach
    void startEtcd() throws IOException {
        assumeThat(RealEtcd.isInstalled()).as("etcd 3.5 is on the PATH").isTrue();
        real = new RealEtcd(directory);
        etcd = real.client();
        real.awaitServing();
    }

    @AfterEach
    void stopEtcd() {
        if (real != null) {
            real.close();
        }
    }

    private Path saveSnapshot(String name) throws Exception {
        Path file = directory.resolve(name + ".db");
        RealEtcd.run("etcdctl", "--endpoints=127.0.0.1:" + real.port(), "snapshot", "save", file.toString());
        return file;
    }

    private void writeRandomly(Random random, int count) {
        for (int i = 0; i < count; i++) {
            String key = "k/" + random.nextInt(300);
            byte[] value = new byte[random.nextInt(1 << random.nextInt(16))];
            random.nextBytes(value);
            if (random.nextInt(4) == 0) {
                etcd.await(Rpc.DELETE_RANGE, delete(key, key + "3").build());
            } else {
                long lease = List.of(0L, 0L, LONG_LEASE, NEGATIVE_LEASE).get(random.nextInt(4));
                etcd.await(
                        Rpc.PUT,
                        put(key, "")
                                .setValue(ByteString.copyFrom(value))
                                .setLease(lease)
                                .build());
            }
        }
    }

    private interface Check {
        void run(GrpcClient tenure) throws Exception;
    }

    private void move(Path file, RangeResponse expected, Check more) throws Exception {
        Path dataDir = Files.createTempDirectory(directory, "tenure");
        Path settings = Files.writeString(
                dataDir.resolve("node.yaml"), ClusterWithPorts.yaml(0, "moved", dataDir, List.of(7100, 7200), ""));
        long revision = expected.getHeader().getRevision();
        String skips = "--skip-hash-check=" + file.endsWith("member/snap/db");
        assertThat(TenureRun.succeed("restore", skips, "--conf", settings.toString(), file.toString()))
                .contains("up to revision " + revision + ",", "etcdUser: etcd", "kv user add etcd --admin --no-token");
        try (ClusterWithPorts cluster = new ClusterWithPorts("moved", dataDir, 1)) {
            cluster.setEtcdPorts(id -> true, "");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            try (GrpcClient tenure = cluster.connectEtcd(0);
                    GrpcStream<WatchRequest, WatchResponse> watch = tenure.open(Rpc.WATCH, CallOptions.NONE)) {
                assertThat(tenure.await(Rpc.RANGE, all().build()).getKvsList()).isEqualTo(expected.getKvsList());
                assertThat(tenure.await(Rpc.PUT, put("new", "v").build())
                                .getHeader()
                                .getRevision())
                        .as("a revision that Lua does not round")
                        .isBetween(revision + 1, 99_999_999_999_999L);
                watch.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(bytes("k/1"))
                                .setStartRevision(revision))
                        .build());
                assertThat(watch.next(Await.TIMEOUT).getCreated()).isTrue();
                assertThat(watch.next(Await.TIMEOUT).getCompactRevision()).isGreaterThan(revision);
                more.run(tenure);
            }
        }
    }

    private RangeResponse keysOfEtcd() {
        return etcd.await(Rpc.RANGE, all().build());
    }

    @Test
    void keysAndLeasesMoveFromAnEmptyEtcdBeforeAndAfterACompactionAndFromAStoppedMember() throws Exception {
        move(saveSnapshot("empty"), keysOfEtcd(), tenure -> {});

        Random random = new Random(1);
        etcd.await(Rpc.LEASE_GRANT, grant(LONG_LEASE, 9_000_000_000L).build());
        etcd.await(Rpc.LEASE_GRANT, grant(NEGATIVE_LEASE, 600).build());
        writeRandomly(random, 1_000);
        move(saveSnapshot("whole"), keysOfEtcd(), tenure -> {
            LeaseTimeToLiveRequest ask = LeaseTimeToLiveRequest.newBuilder()
                    .setID(NEGATIVE_LEASE)
                    .setKeys(true)
                    .build();
            assertThat(tenure.await(Rpc.LEASE_TIME_TO_LIVE, ask).getTTL()).isBetween(500L, 600L);
            assertThat(tenure.await(Rpc.LEASE_TIME_TO_LIVE, ask).getKeysList())
                    .containsExactlyInAnyOrderElementsOf(
                            etcd.await(Rpc.LEASE_TIME_TO_LIVE, ask).getKeysList());
            tenure.await(Rpc.LEASE_REVOKE, lease(LONG_LEASE).build());
            assertThat(tenure.await(Rpc.RANGE, all().build()).getKvsList())
                    .noneMatch(kv -> kv.getLease() == LONG_LEASE);
        });

        long last = etcd.await(Rpc.DELETE_RANGE, delete("k/2", "k/3").build())
                .getHeader()
                .getRevision();
        etcd.await(Rpc.COMPACT, compact(last).setPhysical(true).build());
        move(saveSnapshot("compacted"), keysOfEtcd(), tenure -> {});

        writeRandomly(random, 200);
        RangeResponse expected = keysOfEtcd();
        real.stop();
        move(directory.resolve("etcd/member/snap/db"), expected, tenure -> {});
    }

    @Test
    void aMovedLeaseThatNobodyRenewsEndsWithItsKeys() throws Exception {
        etcd.await(Rpc.LEASE_GRANT, grant(LONG_LEASE, 3).build());
        etcd.await(Rpc.PUT, put("lock", "v").setLease(LONG_LEASE).build());
        Path file = saveSnapshot("lease");
        Path dataDir = Files.createTempDirectory(directory, "tenure");
        Path settings = Files.writeString(
                dataDir.resolve("node.yaml"), ClusterWithPorts.yaml(0, "moved", dataDir, List.of(7100, 7200), ""));
        TenureRun.succeed("restore", "--conf", settings.toString(), file.toString());

        try (ClusterWithPorts cluster = new ClusterWithPorts("moved", dataDir, 1)) {
            cluster.startAll();
            Await.until("the lock is gone", () -> cluster.client().get("lock").isEmpty());
        }
    }
}
