package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the store keeps for the etcd port: versions, attached keys and the ring of changes. */
final class VersionsTest {
    private static final String LEASE_7 = "LEASE 0000000000000007 15000";

    private final LoggedStore log = new LoggedStore(1 << 20);
    private final Versions versions = log.store.versions();

    @TempDir
    Path directory;

    @Test
    void aLargeOldValueIsSharedWithTheChangeThatWroteItUnlessItsTtlHasChanged() {
        String large = "v".repeat(2_000);
        log.born().apply("SET k a" + large, "SET k b" + large, "EXPIRE k 900", "SET k c" + large);
        log.apply("TXN SET other d" + large + " SET k e" + large, "SET k f");
        List<KeyChange> changes = versions.from(versions.positionAfter(1));

        assertThat(changes.get(1).before(true)).isSameAs(changes.get(0).after());
        assertThat(KeyValue.deadlineMillis(changes.get(2).before(true))).isEqualTo(900);
        assertThat(changes.get(5).before(true)).isEqualTo(changes.get(4).after());
    }

    @Test
    void keysOfEarlierFormatsHaveVersionOneAndWereCreatedAtTheirRevision() {
        log.apply("SET first a", "SET first b", "FORMAT 2", "SET second a", "SET second b");
        log.apply("FORMAT 3", "FORMAT 4", "FORMAT 5", "FORMAT 6", "SET first c", "SET second c");

        assertThat(log.describe("first")).isEqualTo("first=c created 3 revision 10 version 2 lease 0");
        assertThat(log.describe("second")).isEqualTo("second=c created 5 revision 11 version 2 lease 0");
        assertThat(versions.base()).isEqualTo(9);
        assertThat(LoggedStore.describe(
                        versions.from(versions.positionAfter(9)).get(0).before(true)))
                .isEqualTo("first=b created 3 revision 3 version 1 lease 0");
    }

    @Test
    void aNewStoreCanReadAllRevisionsAndAConvertedOneThoseFromItsConversionOn() {
        assertThat(log.born().store.versions().base()).isZero();
        LoggedStore emptied = new LoggedStore(1 << 20).apply("SET k v", "FORMAT 2", "DEL k", "FORMAT 6");
        assertThat(emptied.store.versions().base()).isEqualTo(4);
    }

    @Test
    void theConversionChargesEveryKeyForItsCountsSoThatOverwritesAddNothing() {
        log.apply("FORMAT 2", "SET k 1234", "SET l 1234");
        long expectedBytes = log.store.dataBytes() + 2 * KeyTable.COUNTS_CHARGE_BYTES;

        assertThat(log.apply("FORMAT 6").store.dataBytes()).isEqualTo(expectedBytes);
        assertThat(log.apply("SET k 5678").store.dataBytes()).isEqualTo(expectedBytes);
        assertThat(log.store.hasValueOfAtLeast("k".getBytes(UTF_8), 5)).isFalse();
        assertThat(log.apply("SET m 1234").store.dataBytes()).isEqualTo(expectedBytes + log.store.addedBytes(1, 4));

        // The old record of this key has the same size as its next one, which has counts.
        log.apply("SET n " + "x".repeat(17), "SET n x", "SET k v " + LEASE_7, "TXN DEL k DEL l DEL m DEL n");
        assertThat(log.store.dataBytes()).isZero();
    }

    @Test
    void aSnapshotShowsAndKeepsTheCountsAndTheLeases() throws IOException {
        log.upgraded().apply("SET a 1", "SET a 2 " + LEASE_7, "SET b 1", "SET c 1", "SET c 2", "KEEP c 1000");
        Path snapshot = writeSnapshot();
        assertThat(Files.readAllLines(snapshot))
                .contains(
                        "tenure-snapshot 6",
                        "format6Index 5",
                        "SET a 2 " + LEASE_7 + " CREATED 6 VERSION 2 7",
                        "SET b 1 8",
                        "SET c 2 KEPT 1000 CREATED 9 VERSION 2 10");

        LoggedStore other = new LoggedStore(1 << 20);
        load(snapshot, other.store);
        other.apply("SET c 3");
        assertThat(other.describe("a")).isEqualTo("a=2 created 6 revision 7 version 2 lease 7");
        assertThat(other.describe("c")).isEqualTo("c=3 created 9 revision 12 version 3 lease 0");
        assertThat(other.store.keys().pageOfLease(7, new byte[0], 10)).hasSize(1);
        assertThat(other.store.dataBytes()).isEqualTo(log.apply("SET c 3").store.dataBytes());
    }

    @Test
    void aLoadedSnapshotEndsTheRingAndAllPositionsInIt() throws IOException {
        log.upgraded().apply("SET k 1", "SET k 2", "SET k 3");
        LoggedStore lagging = new LoggedStore(1 << 20).upgraded().apply("SET k 1");
        Versions ring = lagging.store.versions();
        long position = ring.positionAfter(6);

        load(writeSnapshot(), lagging.store);

        assertThatThrownBy(() -> ring.from(position)).isInstanceOf(Versions.GoneException.class);
        assertThatThrownBy(() -> ring.positionAfter(7)).isInstanceOf(Versions.GoneException.class);
        assertThat(ring.positionAfter(8)).isEqualTo(ring.end());
    }

    @Test
    void theOldestChangesLeaveAndARevisionThatHasLostOneIsGone() {
        LoggedStore small = new LoggedStore(1000).upgraded();
        Versions ring = small.store.versions();
        String value = "x".repeat(250);
        small.apply("TXN SET a " + value + " SET b " + value, "SET c " + value);

        assertThat(ring.heldBytes()).isBetween(700L, 1000L);
        assertThat(ring.base()).isEqualTo(6);
        assertThat(ring.from(ring.positionAfter(6))).map(KeyChange::index).containsExactly(7L);

        ring.forgetUpTo(7);
        assertThat(ring.heldBytes()).isZero();
        assertThatThrownBy(() -> ring.positionAfter(6)).isInstanceOf(Versions.GoneException.class);
    }

    @Test
    void aNodeWithoutThePortCountsVersionsButRecordsNothing() {
        LoggedStore plain = new LoggedStore(0).upgraded().apply("SET k 1", "SET k 2");

        assertThat(plain.describe("k")).isEqualTo("k=2 created 6 revision 7 version 2 lease 0");
        assertThat(plain.store.versions().heldBytes()).isZero();
        assertThat(plain.store.versions().base()).isEqualTo(Long.MAX_VALUE);
    }

    private Path writeSnapshot() throws IOException {
        SnapshotHeader header = SampleHeaders.of(new EntryId(log.store.appliedIndex(), 0), 0, 0, 0)
                .with(log.store.cluster());
        try (SnapshotWriter writer = new SnapshotWriter(new FileDisk(), directory.toString(), header);
                SnapshotValues values = log.store.snapshot()) {
            while (values.next()) {
                writer.value(values.keyValue());
            }
            writer.finish();
        }
        return directory.resolve(SnapshotWriter.TEMPORARY);
    }

    private static void load(Path snapshot, StateMachine store) throws IOException {
        store.startLoad();
        SnapshotHeader header = new SnapshotReader(new FileDisk(), snapshot.toString())
                .read(new SnapshotReader.Ignoring() {
                    @Override
                    public void value(byte[] keyValue) {
                        store.load(keyValue);
                    }
                });
        store.loadHeader(header);
        store.finishLoad(header.last().index());
    }
}
