package io.tenure.replica.backup;

import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.protocol.BackupHeader;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes a {@link SavedState} as an ordinary {@link BackupFile}. A restore needs no sessions, so it has none. */
public final class BackupWriter {
    private BackupWriter() {}

    /** Fills the empty file at {@code path}, syncs it, and verifies it. */
    public static void write(Disk disk, String path, BackupHeader header, SavedState state) throws IOException {
        byte[] line = header.toBytes();
        try (DiskFile file = disk.open(path)) {
            file.write(0, ByteBuffer.wrap(line));
        }
        Disk afterHeader = new ForwardingDisk(disk) {
            @Override
            public DiskFile openNew(String snapshotName) throws IOException {
                return new ForwardingFile(open(path)) {
                    @Override
                    public void write(long position, ByteBuffer source) throws IOException {
                        super.write(position + line.length, source);
                    }
                };
            }
        };
        StateMachine store = state.store();
        EntryId last = StateLoader.moveReservedKeys(state);
        ClusterState cluster = store.cluster().with(store.format().rewrittenAt(last.index()));
        SnapshotHeader snapshot = new SnapshotHeader(last, 0, 0, 0, state.timeMillis(), 0, cluster);
        try (SnapshotWriter writer = new SnapshotWriter(afterHeader, path, snapshot);
                SnapshotValues values = store.snapshot()) {
            while (values.next()) {
                writer.value(values.keyValue());
            }
            writer.finish();
        }
        try {
            new BackupFile(disk, path).read(new SnapshotReader.Ignoring());
        } catch (CorruptSnapshotException e) {
            throw new IOException("the disk has returned other data than were written: " + e.getMessage(), e);
        }
    }
}
