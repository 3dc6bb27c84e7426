package io.tenure.replica;

import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.RefusalCode;
import org.junit.jupiter.api.Test;

/** A leader whose keys and values have reached their memory limit. */
final class FullMemoryTest {
    private static final long LIMIT_BYTES = 16 << 20;
    private static final String VALUE = "v".repeat(300_000);

    private final EtcdStepsCluster cluster = new EtcdStepsCluster(new MemoryBounds(LIMIT_BYTES, 2 * LIMIT_BYTES, 0));

    private ClientReply write(int key) {
        ClientReply reply = cluster.send(transaction(put("k" + key, VALUE))).get();
        cluster.nodes.settle();
        return reply;
    }

    /** Writes the keys in order, and returns how many the cluster has accepted, up to {@code keysMax}. */
    private int writeUntilRefused(int keysMax) {
        int keys = 0;
        while (keys < keysMax && write(keys).getOutcome() == Outcome.DONE) {
            keys++;
        }
        return keys;
    }

    @Test
    void overwritesWaitWhileASnapshotHoldsTooManyOldValues() {
        int keys = writeUntilRefused(1_000);
        assertThat(writeUntilRefused(keys)).isEqualTo(keys); // The first overwrite of a key adds its version.
        try (SnapshotValues unread = cluster.store().snapshot()) {
            int overwritten = writeUntilRefused(keys);

            assertThat(overwritten).isBetween(4, keys / 4);
            assertThat(write(overwritten).getOutcome()).isEqualTo(Outcome.BUSY);
            assertThat(unread.next()).isTrue();
        }
        cluster.nodes.passMillis(1_000);
        assertThat(writeUntilRefused(keys)).isEqualTo(keys);
    }

    private ClientReply backUp(BackupRequest.Builder request) {
        return cluster.nodes.ask(ClientRequest.newBuilder().setBackup(request.setLeastIndex(cluster.lastIndex())));
    }

    @Test
    void aStalledBackupFailsBeforeAWriteIsRefusedAndTheNextOneUsesASnapshot() {
        int keys = (int) (LIMIT_BYTES * 6 / 10 / VALUE.length());
        writeUntilRefused(keys);
        long download = backUp(BackupRequest.newBuilder()).getBackup().getDownload();
        cluster.nodes.passMillis(100);

        for (int key = 0; key < 2 * keys; key++) {
            assertThat(write(key % keys).getOutcome()).isEqualTo(Outcome.DONE);
            assertThat(cluster.store().dataBytes()).isLessThan(cluster.store().dataBytesMax());
        }

        assertThat(backUp(BackupRequest.newBuilder().setDownload(download)).getReason())
                .contains("writes needed the memory");
        assertThat(cluster.store().retainedBytes()).isZero();
        assertThat(backUp(BackupRequest.newBuilder()).getBackup().getDownload()).isZero();
        cluster.nodes.await(() -> backUp(BackupRequest.newBuilder()).getBackup().getDownload() != 0);
    }

    @Test
    void whatAClosedImageHasRetainedIsFreeWhileANewerOneIsOpen() {
        writeUntilRefused(10);
        SnapshotValues older = cluster.store().snapshot();
        writeUntilRefused(10);
        try (SnapshotValues _ = cluster.store().snapshot()) {
            assertThat(cluster.store().retainedBytes()).isGreaterThan(9L * VALUE.length());
            older.close();
            write(10);
            assertThat(cluster.store().retainedBytes()).isLessThan(VALUE.length());
        }
    }

    @Test
    void aRefusalSaysOnceTheMemoryHasBeenFullForSeconds() {
        int keys = writeUntilRefused(1_000);
        assertThat(write(keys).getOutcome()).isEqualTo(Outcome.DISK_FULL);
        assertThat(write(keys).getRefusalCode()).isEqualTo(RefusalCode.REFUSAL_CODE_UNSPECIFIED);

        cluster.nodes.passMillis(3_100);
        assertThat(write(keys).getRefusalCode()).isEqualTo(RefusalCode.STAYS_FULL);
    }
}
