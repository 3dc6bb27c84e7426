package io.tenure.api.etcd.model;

import static io.tenure.api.etcd.service.EtcdMessages.all;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.replica.backup.MadeBackup;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.cli.TenureRun;
import io.tenure.storage.entry.KeyValue;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the files of {@code tenure to-etcd} to the real etcdutl, and compares what etcd then serves. */
@Tag("full")
final class GoBackTest {
    private static final Map<Long, Long> TTL_SECONDS_BY_LEASE = Map.of(7L, 9_000_000_000L, 8L, 600L, -8L, 700L);

    @TempDir
    private Path directory;

    @BeforeEach
    void requireEtcd() {
        assumeThat(RealEtcd.isInstalled()).as("etcd 3.5 is on the PATH").isTrue();
    }

    private Path convert(Path backup) throws IOException {
        Path snapshot = directory.resolve("back.db");
        TenureRun.succeed("to-etcd", backup.toString(), snapshot.toString());
        RealEtcd.run("etcdutl", "snapshot", "status", snapshot.toString()); // It checks every page.
        return snapshot;
    }

    private Path save(String address, String name) throws IOException {
        Path file = directory.resolve(name);
        RealEtcd.run("etcdctl", "--endpoints=" + address, "snapshot", "save", file.toString());
        return file;
    }

    private static ByteString randomBytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static PutRequest.Builder randomPut(Random random, String prefix) {
        return put("", "")
                .setKey(bytes(prefix).concat(randomBytes(random, 1)))
                .setValue(randomBytes(random, random.nextInt(1 << random.nextInt(15))))
                .setLease(List.of(0L, 0L, 7L, 8L, -8L).get(random.nextInt(5)));
    }

    private static void writeRandomly(GrpcClient tenure) {
        TTL_SECONDS_BY_LEASE.forEach((id, seconds) ->
                tenure.await(Rpc.LEASE_GRANT, grant(id, seconds).build()));
        Random random = new Random(1);
        for (int i = 0; i < 150; i++) {
            tenure.await(
                    Rpc.TXN,
                    txn(randomPut(random, "c/"), randomPut(random, "a/"), randomPut(random, "b/"))
                            .build());
        }
        for (String key : List.of("twice", "gone", "twice")) {
            tenure.await(Rpc.PUT, put(key, "v").build());
        }
        tenure.await(Rpc.DELETE_RANGE, delete("gone", "").build());
    }

    private static LeaseTimeToLiveResponse inspect(GrpcClient client, long lease) {
        return client.await(
                Rpc.LEASE_TIME_TO_LIVE,
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
    }

    private static void assertServes(GrpcClient client, RangeResponse expected) {
        RangeResponse found = client.await(Rpc.RANGE, all().build());
        assertThat(found.getKvsList()).isEqualTo(expected.getKvsList());
        assertThat(found.getHeader().getRevision())
                .isGreaterThan(expected.getHeader().getRevision());
        TTL_SECONDS_BY_LEASE.forEach((id, seconds) -> {
            LeaseTimeToLiveResponse lease = inspect(client, id);
            assertThat(lease.getGrantedTTL()).as("lease %d", id).isEqualTo(seconds);
            assertThat(lease.getKeysList())
                    .containsExactlyInAnyOrderElementsOf(expected.getKvsList().stream()
                            .filter(kv -> kv.getLease() == id)
                            .map(Kv::getKey)
                            .toList());
        });
    }

    private static void assertCompacted(GrpcClient etcd, long revision) throws Exception {
        try (GrpcStream<WatchRequest, WatchResponse> watch = etcd.open(Rpc.WATCH, CallOptions.NONE)) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(bytes("gone"))
                            .setStartRevision(revision))
                    .build());
            assertThat(watch.next(Await.TIMEOUT).getCreated()).isTrue();
            assertThat(watch.next(Await.TIMEOUT).getCompactRevision()).isGreaterThan(revision);
        }
    }

    /** Returns what the command has printed. */
    private String restoreIntoTenure(Path snapshot) throws IOException {
        Path settings = Files.writeString(
                directory.resolve("node.yaml"), ClusterWithPorts.yaml(0, "moved", directory, List.of(7100, 7200), ""));
        return TenureRun.succeed("restore", "--conf", settings.toString(), snapshot.toString());
    }

    @Test
    void keysAndLeasesGoToEtcdAndReturn() throws Exception {
        RangeResponse expected;
        Path backup;
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory.resolve("old"), 1, "");
                GrpcClient tenure = cluster.connectEtcd(0)) {
            writeRandomly(tenure);
            expected = tenure.await(Rpc.RANGE, all().build());
            backup = save(cluster.etcdAddress(0), "tenure.backup");
        }
        try (RealEtcd real = RealEtcd.restored(directory, convert(backup))) {
            GrpcClient etcd = real.client();
            assertServes(etcd, expected);
            assertCompacted(etcd, expected.getHeader().getRevision());

            Kv before = etcd.await(Rpc.RANGE, get("twice").build()).getKvs(0);
            etcd.await(Rpc.PUT, put("twice", "more").build());
            Kv after = etcd.await(Rpc.RANGE, get("twice").build()).getKvs(0);
            assertThat(after.getVersion()).isEqualTo(3);
            assertThat(after.getCreateRevision()).isEqualTo(before.getCreateRevision());

            expected = etcd.await(Rpc.RANGE, all().build());
            restoreIntoTenure(save("127.0.0.1:" + real.port(), "returning.db"));
        }
        try (ClusterWithPorts cluster = new ClusterWithPorts("moved", directory, 1)) {
            cluster.setEtcdPorts(id -> true, "");
            cluster.startAll();
            cluster.awaitEtcdPort(0);
            try (GrpcClient tenure = cluster.connectEtcd(0)) {
                assertServes(tenure, expected);
            }
        }
    }

    /** The keys need several sorted runs, and a tree of three levels. */
    @Test
    void etcdServesExpiresAndDeletesManyKeysAndLargeValues() throws Exception {
        Random random = new Random(2);
        List<Kv> expected = new ArrayList<>();
        for (int i = 0; i < 6_000; i++) {
            long revision = 10L + random.nextInt(2_000);
            expected.add(Kv.newBuilder()
                    .setKey(bytes("k/%04d".formatted(i)))
                    .setValue(randomBytes(random, i == 100 ? 8 << 20 : random.nextInt(1_000)))
                    .setCreateRevision(revision - i % 3)
                    .setModRevision(revision)
                    .setVersion(1 + i % 3)
                    .build());
        }
        Stream<byte[]> records = expected.stream()
                .map(kv -> KeyValue.count(
                        MadeBackup.record(kv.getKey(), kv.getValue(), kv.getModRevision(), 0),
                        kv.getCreateRevision(),
                        kv.getVersion()));
        Stream<byte[]> lock = Stream.of(MadeBackup.key("lock", MadeBackup.TIME_MILLIS + 1));
        Path snapshot = convert(MadeBackup.write(directory.resolve("backup"), Stream.concat(records, lock)));

        try (RealEtcd real = RealEtcd.restored(directory, snapshot)) {
            GrpcClient etcd = real.client();
            Await.until(
                    "the lock has expired",
                    () -> etcd.await(Rpc.RANGE, get("lock").build()).getCount() == 0);
            List<Kv> found = etcd.await(Rpc.RANGE, all().build()).getKvsList();
            assertThat(found.size()).isEqualTo(expected.size());
            assertThat(IntStream.range(0, found.size())
                            .filter(i -> !found.get(i).equals(expected.get(i))))
                    .isEmpty();

            long deletion = etcd.await(Rpc.DELETE_RANGE, delete("k/0001", "l").build())
                    .getHeader()
                    .getRevision();
            etcd.await(Rpc.COMPACT, compact(deletion).setPhysical(true).build());
            assertThat(etcd.await(Rpc.RANGE, all().build()).getKvsList()).containsExactly(expected.getFirst());
        }
    }

    @Test
    void anEmptyBackupKeepsItsRevisionAndSoDoesAnEtcdWhoseRevisionWasBumped() throws Exception {
        Path snapshot = convert(MadeBackup.write(directory.resolve("backup"), Stream.of()));
        long bump = 1L << 40;
        long revision;
        Path bumped;
        try (RealEtcd real = RealEtcd.restored(Files.createDirectory(directory.resolve("first")), snapshot)) {
            revision = real.client()
                    .await(Rpc.PUT, put("k", "v").build())
                    .getHeader()
                    .getRevision();
            assertThat(revision).isGreaterThan(MadeBackup.LAST_INDEX);
            snapshot = save("127.0.0.1:" + real.port(), "first.db");
        }
        try (RealEtcd real = RealEtcd.restored(directory, snapshot, "--bump-revision=" + bump, "--mark-compacted")) {
            bumped = save("127.0.0.1:" + real.port(), "bumped.db");
        }

        assertThat(restoreIntoTenure(bumped)).contains("up to revision " + (revision + bump) + ",", "with 1 key ");
    }
}
