package io.tenure.replica.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.StoredLease;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.kv.store.EndedLease;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.tls.Sha256;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import org.agrona.collections.LongHashSet;

/**
 * Turns a backup into an {@link EtcdSnapshot}, like that of an etcd 3.5 which has just been compacted. Later versions
 * upgrade such a file, while 3.5 need not read theirs. The same backup always gives the same bytes, so members that
 * restore separate conversions agree.
 *
 * <p>A backup is in key order and etcd's file in revision order, so the keys are sorted on disk. The hidden keys come
 * last in a backup, so only then is it known which keys have lost their lease, or are being deleted.
 */
public final class EtcdSnapshotWriter {
    /** The cluster may have logged entries after the backup, and clients may have seen their revisions. */
    private static final long REVISION_JUMP_MIN = 1_000_000;

    /** It is far from the small IDs that programs choose for themselves. */
    private static final long FIRST_NEW_LEASE = 1L << 62;

    private static final List<String> EMPTY_BUCKETS = List.of(
            "alarm",
            EtcdSnapshot.AUTH,
            EtcdSnapshot.ROLES,
            EtcdSnapshot.USERS,
            "cluster",
            "members",
            "members_removed");

    /**
     * What the file has, and what it lacks.
     *
     * @param revision etcd's current revision; all earlier ones are compacted
     * @param leases includes {@code newLeases}, one for each key with its own TTL
     * @param goneKeys how many keys were left out because they had expired, or were being deleted
     * @param hadEmptyKey whether the key without a name was left out, which no client of etcd could read
     * @param largestBytes the size of the largest key with its value
     * @param users the names of the users, all of which were left out
     */
    public record Written(
            long revision,
            long keys,
            long leases,
            long newLeases,
            long goneKeys,
            boolean hadEmptyKey,
            int largestBytes,
            long fileBytes,
            Set<String> users) {}

    private final DiskFile file;
    private final BoltWriter database;
    private final ExternalSort keysByRevision;
    private final ExternalSort leasesById;

    /** The leases that have ended or expired, but whose keys the leader had not deleted yet. */
    private final LongHashSet endedLeases = new LongHashSet();

    private SnapshotHeader header;
    private DeletionRecord deletion;
    private long keysWithTtl;
    private long firstNewLease = FIRST_NEW_LEASE;
    private long previousRevision;
    private long position;

    private long keys;
    private long leases;
    private long newLeases;
    private long goneKeys;
    private boolean hadEmptyKey;
    private int largestBytes;

    private EtcdSnapshotWriter(DiskFile file, DiskFile scratch) {
        this.file = file;
        database = new BoltWriter(file);
        keysByRevision = new ExternalSort(scratch);
        leasesById = new ExternalSort(scratch);
    }

    /**
     * Fills an empty file, and syncs it. The scratch file grows to about the same size.
     *
     * @throws io.tenure.storage.format.StorageException if the backup is corrupt or cannot be read
     */
    public static Written write(BackupFile backup, DiskFile file, DiskFile scratch) throws IOException {
        return new EtcdSnapshotWriter(file, scratch).convert(backup);
    }

    private Written convert(BackupFile backup) throws IOException {
        read(backup);
        long revision =
                Math.max(Restore.indexAt(backup.header().time()), header.last().index() + REVISION_JUMP_MIN);
        keysByRevision.drain(this::writeKey);
        database.endBucket(EtcdSnapshot.KEYS);
        leasesById.drain((id, lease) -> database.add(bytesOf(id), lease));
        database.endBucket(EtcdSnapshot.LEASES);
        writeMeta(revision);
        for (String name : EMPTY_BUCKETS) {
            database.endBucket(name);
        }
        database.finish();
        appendChecksum();
        file.sync();
        Set<String> users = Restore.namesOf(header.cluster().users());
        return new Written(revision, keys, leases, newLeases, goneKeys, hadEmptyKey, largestBytes, file.size(), users);
    }

    private void read(BackupFile backup) throws IOException {
        try {
            backup.readForRestore(new SnapshotReader.Ignoring() {
                @Override
                public void begin(SnapshotHeader first) {
                    header = first;
                }

                @Override
                public void value(byte[] keyValue) {
                    try {
                        take(keyValue);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void take(byte[] keyValue) throws IOException {
        if (header.format().isLatest() && KeyValue.isInHiddenRange(keyValue)) {
            takeHidden(keyValue);
        } else if (isOverdue(keyValue)) {
            goneKeys++;
        } else if (KeyValue.keyLength(keyValue) == 0) {
            hadEmptyKey = true;
        } else {
            keysWithTtl += hasOwnTtl(keyValue) ? 1 : 0;
            // A very old key has revision 0, and etcd reads none below 1.
            keysByRevision.add(Math.max(1, KeyValue.revision(keyValue)), keyValue);
        }
    }

    private void takeHidden(byte[] keyValue) throws IOException {
        long id = EndedLease.idIn(keyValue);
        if (id == 0) {
            if (HiddenKeys.DELETION.equals(UnsafeByteOperations.unsafeWrap(KeyValue.keyBytes(keyValue)))) {
                deletion = DeletionRecord.in(keyValue);
            }
            return;
        }
        // IDs ascend, so the new leases end up in a gap that is wide enough for all of them.
        if (id >= firstNewLease && id < firstNewLease + keysWithTtl) {
            firstNewLease = id + 1;
        }
        long ttlMillis = LeaseKeys.ttlMillisIn(
                UnsafeByteOperations.unsafeWrap(keyValue).substring(KeyValue.valueStart(keyValue)));
        if (ttlMillis == 0 || isOverdue(keyValue)) {
            endedLeases.add(id);
        } else {
            addLease(id, ttlMillis);
        }
    }

    /**
     * A lease gets its whole TTL. etcd could store the remaining one, but without checkpoints it would then renew the
     * lease only by that much, and still report the whole TTL to the holder.
     */
    private void addLease(long id, long ttlMillis) throws IOException {
        StoredLease lease = StoredLease.newBuilder()
                .setID(id)
                .setTTL(Math.ceilDiv(ttlMillis, 1000))
                .build();
        leasesById.add(id, lease.toByteArray());
        leases++;
    }

    private boolean isOverdue(byte[] keyValue) {
        long deadlineMillis = KeyValue.deadlineMillis(keyValue);
        return deadlineMillis > 0 && deadlineMillis <= header.timeMillis();
    }

    private static boolean hasOwnTtl(byte[] keyValue) {
        return KeyValue.lease(keyValue) == 0 && KeyValue.deadlineMillis(keyValue) != 0;
    }

    private boolean isBeingDeleted(byte[] keyValue) {
        return endedLeases.contains(KeyValue.lease(keyValue))
                || (deletion != null
                        && KeyValue.isIn(keyValue, deletion.rest())
                        && KeyValue.revision(keyValue) < deletion.firstIndex());
    }

    /** etcd takes the version and the creation revision of a key from its oldest record, so one record is enough. */
    private void writeKey(long revision, byte[] keyValue) throws IOException {
        if (isBeingDeleted(keyValue)) {
            goneKeys++;
            return;
        }
        long lease = KeyValue.lease(keyValue);
        if (hasOwnTtl(keyValue)) {
            lease = firstNewLease + newLeases++;
            long nowMillis = header.timeMillis();
            addLease(lease, KeptTtl.expiryAt(nowMillis, KeyValue.deadlineMillis(keyValue)) - nowMillis);
        }
        int keyBytes = KeyValue.keyLength(keyValue);
        int valueBytes = KeyValue.valueLength(keyValue);
        Kv kv = Kv.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(keyValue, KeyValue.keyStart(), keyBytes))
                .setValue(UnsafeByteOperations.unsafeWrap(keyValue, KeyValue.valueStart(keyValue), valueBytes))
                .setCreateRevision(Math.max(1, KeyValue.createRevision(keyValue)))
                .setModRevision(revision)
                .setVersion(KeyValue.version(keyValue))
                .setLease(lease)
                .build();
        position = revision == previousRevision ? position + 1 : 0;
        previousRevision = revision;
        database.add(EtcdRevision.stored(revision, position), kv.toByteArray());
        keys++;
        largestBytes = Math.max(largestBytes, keyBytes + valueBytes);
    }

    /**
     * etcd continues after its last compaction if no key is newer. Version 3.6 recognizes the format of 3.5 by the
     * fields of Raft, whose values mean nothing to the cluster that a restore creates.
     */
    private void writeMeta(long revision) throws IOException {
        database.add(ascii("confState"), ascii("{\"voters\":[1],\"auto_leave\":false}"));
        database.add(ascii("consistent_index"), bytesOf(1));
        database.add(ascii("finished" + EtcdSnapshot.COMPACTION), EtcdRevision.stored(revision, 0));
        database.add(ascii("scheduled" + EtcdSnapshot.COMPACTION), EtcdRevision.stored(revision, 0));
        database.add(ascii("term"), bytesOf(1));
        database.endBucket(EtcdSnapshot.META);
    }

    /** The first pages are written last, so the checksum needs another pass. */
    private void appendChecksum() throws IOException {
        MessageDigest digest = Sha256.newDigest();
        FileStreams.reading(file, 0).transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        file.write(file.size(), ByteBuffer.wrap(digest.digest()));
    }

    private static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
