package io.tenure.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.cli.KvRun;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Store;
import io.tenure.reference.User;
import io.tenure.replica.backup.BackupFile;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares all that a cluster holds with the model. */
record StateChecks(Cluster cluster, Store model, long present) {
    private static final RangeRequest EVERYTHING = RangeRequest.newBuilder()
            .setKey(Store.ZERO_BYTE)
            .setRangeEnd(Store.ZERO_BYTE)
            .build();

    /** Each member serves these reads from its own memory, so afterwards none of them lags. */
    void checkMembers() {
        for (int node : cluster.nodes().running().keySet()) {
            GrpcClient etcd = cluster.etcd(User.ROOT, node);
            assertThat(etcd.await(Rpc.RANGE, EVERYTHING).getKvsList())
                    .as("the keys of node %d", node)
                    .isEqualTo(List.copyOf(
                            model.keysAt(present).tailMap(Store.ZERO_BYTE).values()));
            assertThat(etcd.await(Rpc.LEASE_LEASES, EmptyRequest.getDefaultInstance()).getLeasesList().stream()
                            .map(LeaseId::getID))
                    .as("the leases of node %d", node)
                    .containsExactlyInAnyOrderElementsOf(model.leasesAt(present));
        }
    }

    /** The model learns the exact expiry times here, after which they may no longer differ. */
    void checkExpiryTimes(long changedAfter, long slackMillis, boolean ofAllKeys) {
        List<KeyRange> ranges = ofAllKeys
                ? List.of(KeyRange.all())
                : model.history(KeySpan.getDefaultInstance(), changedAfter, present).stream()
                        .filter(change -> change.getDeadlineMillis() > 0)
                        .map(change -> KeyRange.key(change.getKey().toByteArray()))
                        .toList();
        for (KeyEntry entry : ranges.stream()
                .flatMap(range -> cluster.sdk(User.ROOT).scanAll(Scan.of(range)))
                .toList()) {
            ByteString key = ByteString.copyFrom(entry.keyBytes());
            long expected = model.version(key, present).getDeadlineMillis();
            long actual = entry.hasTimeToLive() ? entry.expiryMillis() : 0;
            if (expected > 0
                    && model.touchedAt(key, present) > changedAfter
                    && Math.abs(actual - expected) <= slackMillis) {
                model.correctDeadline(key, actual);
            } else if (expected >= 0) {
                assertThat(actual).as("the expiry time of %s", key).isEqualTo(expected);
            }
        }
    }

    void checkHistory(long after) {
        assertThat(cluster.sdk(User.ROOT).history(KeyRange.all()).after(after).until(present).stream()
                        .map(Commits::describe)
                        .toList()
                        .reversed())
                .as("the history")
                .isEqualTo(model.history(KeySpan.getDefaultInstance(), after, present).stream()
                        .map(Commits::describe)
                        .toList());
    }

    void checkBackup() throws IOException {
        Path file = cluster.directory().resolve("last.backup");
        KvRun backup = KvRun.of(cluster.sdk(User.ROOT), "backup", file.toString());
        assertThat(backup.exitCode()).as(backup.err()).isZero();
        try (InputStream in = Files.newInputStream(file)) {
            Map<ByteString, byte[]> saved = new HashMap<>();
            new BackupFile(new CrashDisk(), "backup", in).read(new SnapshotReader.Ignoring() {
                @Override
                public void value(byte[] keyValue) {
                    saved.put(ByteString.copyFrom(KeyValue.keyBytes(keyValue)), keyValue);
                }
            });
            for (PastChange change : model.history(KeySpan.getDefaultInstance(), 0, present)) {
                byte[] found = saved.get(change.getKey());
                KeyVersion.Builder actual = KeyVersion.newBuilder();
                if (found != null) {
                    actual.setValue(ByteString.copyFrom(found).substring(KeyValue.valueStart(found)))
                            .setRevision(KeyValue.revision(found))
                            .setDeadlineMillis(KeyValue.deadlineMillis(found))
                            .setLease(KeyValue.lease(found));
                }
                assertThat(actual.build())
                        .as("%s in a backup", change.getKey())
                        .isEqualTo(model.version(change.getKey(), present));
            }
        }
    }
}
