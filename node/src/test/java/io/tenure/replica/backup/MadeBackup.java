package io.tenure.replica.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.LeaseKeys;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;

/** Writes backups of states that a running cluster passes only briefly, or would need long to reach. */
public final class MadeBackup {
    public static final long LAST_INDEX = 10_000_000;
    public static final long TIME_MILLIS = 1_000_000;
    public static final Instant SAVED_AT = Instant.parse("2026-01-02T00:00:00Z");

    private MadeBackup() {}

    /** Returns a {@link KeyValue} of version 1. */
    public static byte[] record(ByteString key, ByteString value, long revision, long deadlineMillis) {
        byte[] record = KeyValue.copyOf(key.concat(value).toByteArray(), 0, key.size(), value.size());
        return KeyValue.stamp(record, revision, deadlineMillis);
    }

    public static byte[] key(String name, long deadlineMillis) {
        return record(ByteString.copyFrom(name, UTF_8), ByteString.copyFromUtf8("v"), 5, deadlineMillis);
    }

    public static byte[] attached(String name, long lease) {
        return KeyValue.attach(key(name, KeptTtl.stored(60_000)), lease);
    }

    public static byte[] lease(long id, long ttlSeconds, long deadlineMillis) {
        return record(LeaseKeys.of(id), LeaseKeys.value(ttlSeconds, "owner"), 4, deadlineMillis);
    }

    /** The records must be in key order. */
    public static Path write(Path file, Stream<byte[]> records) throws IOException {
        return write(file, SAVED_AT, records);
    }

    public static Path write(Path file, Instant savedAt, Stream<byte[]> records) throws IOException {
        byte[] line = new BackupHeader("made", savedAt).toBytes();
        DiskFile afterLine =
                new ForwardingDisk.ForwardingFile(
                        new FileDisk().open(Files.write(file, line).toString())) {
                    @Override
                    public void write(long position, ByteBuffer source) throws IOException {
                        super.write(position + line.length, source);
                    }
                };
        SnapshotHeader header = new SnapshotHeader(
                new EntryId(LAST_INDEX, 1), 0, 0, 0, TIME_MILLIS, 0, ClusterState.NONE.with(StorageFormat.FROM_START));
        try (SnapshotWriter writer = new SnapshotWriter(afterLine, header)) {
            for (var each = records.iterator(); each.hasNext(); ) {
                writer.value(each.next());
            }
            writer.finish();
        }
        return file;
    }
}
