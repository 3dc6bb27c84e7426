package io.tenure.replica.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.StoredLease;
import io.tenure.api.etcd.proto.StoredRole;
import io.tenure.api.etcd.proto.StoredUser;
import io.tenure.config.SettingsLimits;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.protocol.FileKind;
import io.tenure.protocol.tls.Sha256;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The file of {@code etcdctl snapshot save}, or the file {@code member/snap/db} of a stopped member, of etcd 3.4 or
 * later. Both are a {@link BoltFile}, and the first ends with its SHA-256.
 */
public final class EtcdSnapshot {
    /** The names of the buckets. */
    static final String KEYS = "key";

    static final String LEASES = "lease";
    static final String META = "meta";
    static final String AUTH = "auth";
    static final String USERS = "authUsers";
    static final String ROLES = "authRoles";

    /** How the names of the scheduled and the finished compaction end in {@link #META}. */
    static final String COMPACTION = "CompactRev";

    /** A database is a multiple of this size, so the size of a file tells whether a checksum follows. */
    private static final int SECTOR_BYTES = 512;

    private static final int CHECKSUM_BYTES = 32;

    /** Hears how far a step has come, from 0 to 1. It is called very often. */
    public interface Progress {
        void report(String step, double share);
    }

    /**
     * What the file has.
     *
     * @param detachedKeys how many keys named a lease that etcd no longer had, and so never expire, as in etcd
     * @param users empty unless {@code needsLogin}, which says that authentication was on
     */
    public record Contents(
            SavedState state, boolean hasChecksum, int detachedKeys, boolean needsLogin, EtcdUsers users) {}

    /** What {@link #verify} has found in an intact file. */
    public record Verified(long revision, boolean hasChecksum) {}

    private interface Reading<T> {
        T run(boolean hasChecksum) throws IOException;
    }

    private final Disk disk;
    private final String path;
    private final Map<String, ByteBuffer> buckets = new HashMap<>();
    private BoltFile database;

    public EtcdSnapshot(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    /** Whether the path names a file that begins like one. */
    public static boolean isOne(Disk disk, String path) {
        try {
            return FileKind.ETCD_SNAPSHOT.matches(BackupFile.start(disk, path));
        } catch (IOException e) {
            return false; // The path does not exist, or is a directory.
        }
    }

    /**
     * Loads the current keys and the leases. It needs no memory for older versions.
     *
     * @throws StorageException if the file is damaged or cannot be read, or if a node could not hold its data
     */
    public Contents load(MemoryBounds memory, SettingsLimits limits, Progress progress) {
        try {
            return open(progress, hasChecksum -> {
                EtcdKeys keys = new EtcdKeys(memory, limits);
                read(keys, progress);
                boolean needsLogin = needsLogin();
                return new Contents(
                        keys.finish(), hasChecksum, keys.detachedCount(), needsLogin, readUsers(needsLogin));
            });
        } catch (OutOfMemoryError e) {
            throw new StorageException(EtcdKeys.HEAP_TOO_SMALL);
        }
    }

    /**
     * Checks the checksum, and parses every key and lease. It keeps none of them, so it cannot tell whether they fit in
     * a node.
     *
     * @throws CorruptionException if the file is damaged
     * @throws StorageException if it cannot be read
     */
    public Verified verify() {
        return open((step, share) -> {}, hasChecksum -> {
            LongAccumulator revision = new LongAccumulator(Math::max, 1);
            forEachCompaction(stored -> revision.accumulate(EtcdRevision.numberIn(stored)));
            forEach(LEASES, (id, value) -> parse(StoredLease.parser(), value));
            forEach(KEYS, (stored, value) -> {
                revision.accumulate(EtcdRevision.numberIn(stored));
                parse(Kv.parser(), value);
            });
            return new Verified(revision.get(), hasChecksum);
        });
    }

    private <T> T open(Progress progress, Reading<T> reading) {
        try (DiskFile file = disk.openMapped(path)) {
            boolean hasChecksum = file.size() % SECTOR_BYTES != 0;
            long size = file.size() - (hasChecksum ? CHECKSUM_BYTES : 0);
            if (hasChecksum) {
                verifyChecksum(file, size, progress);
            }
            database = new BoltFile(file, size);
            database.forEachBucket(buckets::put);
            if (!buckets.containsKey(KEYS) || !buckets.containsKey(META)) {
                throw new StorageException(path + " is a database of bbolt, but not that of etcd");
            }
            return reading.run(hasChecksum);
        } catch (BoltFile.DamagedException e) {
            throw new CorruptionException(
                    path + " is damaged or incomplete: " + e.getMessage() + ". Take another snapshot");
        } catch (IOException e) {
            throw new StorageException("cannot read " + path + ": " + StorageException.describe(e));
        } catch (InternalError e) {
            throw new StorageException("cannot read " + path + ": the file has shrunk, or its disk has failed");
        }
    }

    private static void verifyChecksum(DiskFile file, long size, Progress progress) throws IOException {
        if (size % SECTOR_BYTES != 0) {
            throw new BoltFile.DamagedException("it ends amid a page");
        }
        MessageDigest digest = Sha256.newDigest();
        ByteBuffer chunk = ByteBuffer.allocate(1 << 20);
        for (long at = 0; at < size; at += chunk.limit()) {
            file.readFully(at, chunk.clear().limit((int) Math.min(chunk.capacity(), size - at)));
            digest.update(chunk.flip());
            progress.report("Checking the checksum", (double) at / size);
        }
        file.readFully(size, chunk.clear().limit(CHECKSUM_BYTES));
        if (!chunk.flip().equals(ByteBuffer.wrap(digest.digest()))) {
            throw new BoltFile.DamagedException("it does not match its checksum");
        }
    }

    /** A compaction removes deletions, which may have been the last revisions. */
    private void forEachCompaction(Consumer<ByteBuffer> action) throws IOException {
        forEach(META, (name, value) -> {
            if (textOf(name).endsWith(COMPACTION)) {
                action.accept(value);
            }
        });
    }

    private void read(EtcdKeys keys, Progress progress) throws IOException {
        forEachCompaction(keys::reach);
        forEach(LEASES, (id, value) -> keys.addLease(parse(StoredLease.parser(), value)));
        forEach(KEYS, (revision, value) -> {
            keys.addOlder(revision, value);
            progress.report("Reading the keys", database.progress());
        });
    }

    private boolean needsLogin() throws IOException {
        Map<String, ByteBuffer> values = new HashMap<>();
        forEach(AUTH, (name, value) -> values.put(textOf(name), value));
        return ByteBuffer.wrap(new byte[] {1}).equals(values.get("authEnabled"));
    }

    private EtcdUsers readUsers(boolean needsLogin) throws IOException {
        List<StoredUser> users = new ArrayList<>();
        List<StoredRole> roles = new ArrayList<>();
        if (needsLogin) {
            forEach(USERS, (name, value) -> users.add(0, parse(StoredUser.parser(), value)));
            forEach(ROLES, (name, value) -> roles.add(parse(StoredRole.parser(), value)));
        }
        return new EtcdUsers(users, roles);
    }

    private void forEach(String bucket, BiConsumer<ByteBuffer, ByteBuffer> action) throws IOException {
        if (buckets.containsKey(bucket)) {
            database.forEachBackwards(buckets.get(bucket), action);
        }
    }

    private static String textOf(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes).toString();
    }

    static <T> T parse(Parser<T> parser, ByteBuffer bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new BoltFile.DamagedException("one of its records is malformed");
        }
    }
}
