package io.tenure.replica;

import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.protocol.SnapshotCheck;
import io.tenure.protocol.proto.BackupReply;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.RefusalCode;
import io.tenure.raft.Role;
import io.tenure.security.Identity;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A leader whose keys and values have reached their memory limit. */
final class FullMemoryTest {
    private static final long LIMIT_BYTES = 16 << 20;
    private static final String VALUE = "v".repeat(300_000);

    private final EtcdStepsCluster cluster =
            new EtcdStepsCluster(new MemoryBounds(LIMIT_BYTES, 2 * LIMIT_BYTES, 0), FillingDisk::new);
    private boolean hasRoomForSnapshots = true;

    /** A disk that may have room for the log, but not for a snapshot. */
    private final class FillingDisk extends ForwardingDisk {
        FillingDisk(Disk disk) {
            super(disk);
        }

        @Override
        public DiskFile open(String path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public void write(long position, ByteBuffer source) throws IOException {
                    if (!hasRoomForSnapshots && path.endsWith(SnapshotWriter.TEMPORARY)) {
                        throw new DiskFullException("no space left on device");
                    }
                    super.write(position, source);
                }
            };
        }
    }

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

    private void stallABackupUntilItFails() {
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
    }

    @Test
    void aStalledBackupFailsBeforeAWriteIsRefusedAndTheNextOneUsesASnapshot() {
        stallABackupUntilItFails();
        assertThat(backUp(BackupRequest.newBuilder()).getBackup().getDownload()).isZero();
        cluster.nodes.await(() -> backUp(BackupRequest.newBuilder()).getBackup().getDownload() != 0);
    }

    @Test
    void ifThatSnapshotDoesNotFitTheDiskTheBackupSaysSoAndTheNextOneIsStreamed() {
        stallABackupUntilItFails();
        hasRoomForSnapshots = false;

        ClientReply reply;
        do {
            reply = backUp(BackupRequest.newBuilder());
            assertThat(reply.getBackup().getDownload()).isZero();
        } while (reply.getOutcome() == Outcome.DONE);

        assertThat(reply.getReason()).contains("check its free disk space");
        assertThat(write(0).getOutcome()).isEqualTo(Outcome.DONE);
        assertThat(cluster.store().retainedBytes()).isZero();
        assertThat(backUp(BackupRequest.newBuilder()).getBackup().getDownload()).isNotZero();
    }

    @Test
    void aBackupOutlastsItsNodesLeadershipAndThenHoldsNoMemory() throws IOException {
        int keys = writeUntilRefused(5);
        int old = cluster.nodes.leader();
        StateMachine store = cluster.store();
        long index = store.appliedIndex();
        BackupReply part = backUp(BackupRequest.newBuilder()).getBackup();
        cluster.nodes.passMillis(100);

        cluster.nodes.filter((from, to, message) -> from != old && to != old);
        cluster.nodes.await(() -> cluster.nodes.node(old).raft().role() != Role.LEADER);
        assertThat(cluster.nodes.leader()).isNotEqualTo(old);
        cluster.nodes.filter((from, to, message) -> true);
        cluster.nodes.passMillis(1_000);
        assertThat(writeUntilRefused(keys + 1)).isEqualTo(keys + 1);
        assertThat(store.retainedBytes()).isPositive();

        SnapshotCheck check = new SnapshotCheck(0);
        for (long offset = 0;
                offset < part.getTotalBytes();
                offset += part.getData().size()) {
            ClientRequest.Builder next = ClientRequest.newBuilder()
                    .setBackup(BackupRequest.newBuilder()
                            .setDownload(part.getDownload())
                            .setOffset(offset));
            part = cluster.nodes.send(old, Identity.ROOT, next).get().getBackup();
            check.add(part.getData());
        }
        assertThat(check.verify()).isEqualTo(new SnapshotCheck.Contents(keys, index, part.getTotalBytes()));
        cluster.nodes.passMillis(100);
        assertThat(store.retainedBytes()).isZero();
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
