package io.tenure.replica.backup;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenure.replica.backup.MadeBackup.LAST_INDEX;
import static io.tenure.replica.backup.MadeBackup.TIME_MILLIS;
import static io.tenure.replica.backup.MadeBackup.attached;
import static io.tenure.replica.backup.MadeBackup.key;
import static io.tenure.replica.backup.MadeBackup.lease;
import static io.tenure.replica.backup.MadeBackup.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.StoredLease;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.MemoryDisk;
import io.tenure.storage.entry.KeptTtl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which keys and leases reach etcd. {@code GoBackTest} gives such files to the real one. */
final class EtcdSnapshotWriterTest {
    private final Map<String, Kv> keys = new TreeMap<>();
    private final Map<Long, Long> ttlSecondsByLease = new HashMap<>();

    @TempDir
    private Path directory;

    private EtcdSnapshotWriter.Written convert(byte[]... records) throws IOException {
        return convert(MadeBackup.write(directory.resolve("backup"), Stream.of(records)));
    }

    private EtcdSnapshotWriter.Written convert(Path backup) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        DiskFile file = disk.open("db");
        EtcdSnapshotWriter.Written written =
                EtcdSnapshotWriter.write(new BackupFile(new FileDisk(), backup.toString()), file, disk.open("scratch"));
        assertThat(new EtcdSnapshot(disk, "db").verify())
                .isEqualTo(new EtcdSnapshot.Verified(written.revision(), true));
        BoltFile database = new BoltFile(file, file.size());
        Map<String, ByteBuffer> buckets = new HashMap<>();
        database.forEachBucket(buckets::put);
        database.forEachBackwards(buckets.get("key"), (revision, value) -> {
            Kv kv = EtcdSnapshot.parse(Kv.parser(), value);
            keys.put(kv.getKey().toStringUtf8(), kv);
        });
        database.forEachBackwards(buckets.get("lease"), (id, value) -> {
            StoredLease lease = EtcdSnapshot.parse(StoredLease.parser(), value);
            assertThat(ttlSecondsByLease.put(lease.getID(), lease.getTTL())).isNull();
        });
        assertThat(keys).hasSize((int) written.keys());
        assertThat(ttlSecondsByLease).hasSize((int) written.leases());
        return written;
    }

    private long ttlSecondsOf(String key) {
        return ttlSecondsByLease.get(keys.get(key).getLease());
    }

    @Test
    void aKeyWithItsOwnTtlGetsALeaseThatEndsNoEarlier() throws IOException {
        EtcdSnapshotWriter.Written written = convert(
                key("expired", TIME_MILLIS),
                key("lock", KeptTtl.stored(15_000)),
                key("plain", 0),
                key("session", TIME_MILLIS + 30_001));

        assertThat(keys).containsOnlyKeys("lock", "plain", "session");
        assertThat(keys.get("plain").getLease()).isZero();
        assertThat(ttlSecondsOf("lock")).isEqualTo(15);
        assertThat(ttlSecondsOf("session")).isEqualTo(31);
        assertThat(written.newLeases()).isEqualTo(2);
        assertThat(written.goneKeys()).isOne();
    }

    @Test
    void newLeasesAvoidTheIdsOfAnEarlierConversion() throws IOException {
        convert(key("a", TIME_MILLIS + 1), key("b", TIME_MILLIS + 1));
        long first = keys.get("a").getLease();
        ttlSecondsByLease.clear();

        convert(
                key("a", TIME_MILLIS + 10_000),
                key("b", TIME_MILLIS + 20_000),
                attached("c", first + 1),
                lease(first + 1, 60, KeptTtl.stored(60_000)),
                lease(first + 3, 70, TIME_MILLIS + 1));

        assertThat(Stream.of("a", "b", "c").map(this::ttlSecondsOf)).containsExactly(10L, 20L, 60L);
        assertThat(ttlSecondsByLease).hasSize(4).containsEntry(first + 3, 70L);
    }

    @Test
    void aLeaseThatHasEndedOrExpiredIsLeftOutWithItsKeys() throws IOException {
        EtcdSnapshotWriter.Written written = convert(
                attached("ended", 1),
                attached("expired", 2),
                attached("held", 3),
                record(HiddenKeys.COMPACTED, copyFromUtf8("3"), 4, 0),
                record(LeaseKeys.of(1), LeaseKeys.ENDED, 6, 2),
                lease(2, 600, TIME_MILLIS),
                lease(3, 600, TIME_MILLIS + 1));

        assertThat(keys).containsOnlyKeys("held");
        assertThat(ttlSecondsByLease).containsOnly(entry(3L, 600L));
        assertThat(written.goneKeys()).isEqualTo(2);
    }

    @Test
    void anUnfinishedDeletionIsFinished() throws IOException {
        KeyInterval range = KeyInterval.ofPrefix(new byte[] {'a'});
        ByteString deletion = ByteString.copyFrom(new DeletionRecord(6, 77, 1, 5, range, range).value());

        convert(
                key("a1", TIME_MILLIS + 1),
                record(copyFromUtf8("a2"), copyFromUtf8("written later by an old version"), 7, 0),
                key("b", 0),
                record(HiddenKeys.DELETION, deletion, 8, 1));

        assertThat(keys).containsOnlyKeys("a2", "b");
        assertThat(ttlSecondsByLease).isEmpty();
    }

    @Test
    void revisionsContinueWhereARestoreWouldAndFarAboveTheBackup() throws IOException {
        assertThat(convert().revision()).isEqualTo(24 * 3600 * 100_000L);

        Path aheadOfTheClock = MadeBackup.write(directory.resolve("ahead"), Instant.EPOCH, Stream.of());
        assertThat(convert(aheadOfTheClock).revision()).isEqualTo(LAST_INDEX + 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        "7bc9805b, 5, 1, hits, 42, 4",
        "ce208d10, 3, 0, early, text, 3",
        "6fd0cd16, 2, 1, snapshot, holder, 7",
        "51f28208, 5, 3, old, 3, 10"
    })
    void backupsOfAllStorageFormatsAreRead(
            String commit, int keyCount, int leaseCount, String key, String value, long revision) throws IOException {
        convert(Path.of("src/test/resources/folders", commit + ".backup"));

        assertThat(keys).hasSize(keyCount);
        assertThat(ttlSecondsByLease).hasSize(leaseCount);
        assertThat(keys.get(key).getValue().toStringUtf8()).isEqualTo(value);
        assertThat(keys.get(key).getModRevision()).isEqualTo(revision);
    }
}
