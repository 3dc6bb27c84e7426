package io.tenure.kv.store;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Hashes the replicated state at one log index. The applier takes a point-in-time image of the data there, and one
 * other thread hashes it in steps. Any thread may read the state or cancel the job. The hash is a sum, so it does not
 * depend on the order of the table.
 */
public final class HashJob {
    /**
     * The hash's version. Raise it with any change to what is hashed, or how. Members with different versions are not
     * compared.
     */
    public static final int VERSION = 1;

    private static final int STEP_BYTES = 256 << 10;

    /** A job ends in one of the last three states. */
    public enum State {
        WAITING,
        HASHING,
        HASHED,
        MISSED,
        SHORT_OF_MEMORY
    }

    private final long index;
    private final Predicate<HashJob> submit;
    private final ByteBuffer fields = ByteBuffer.allocate(Integer.BYTES + 6 * Long.BYTES);
    private volatile State state = State.WAITING;
    private volatile boolean isCancelled;

    private StateMachine store;
    private KeyTable.Image image;
    private Collection<String> users;
    private long revisionsIndex;
    private long loads;
    private long[] bucket = {};
    private int nextInBucket;
    private long hash;
    private int keys;
    private int expiringKeys;

    /** {@code submit} passes the job to the hashing thread once it has its image, and returns false if it cannot. */
    public HashJob(long index, Predicate<HashJob> submit) {
        this.index = index;
        this.submit = submit;
    }

    public long index() {
        return index;
    }

    public State state() {
        return state;
    }

    /** Returns the hash. It and the two key counts are valid once the state is {@code HASHED}. */
    public long hash() {
        return hash;
    }

    /** Returns the number of keys that scans find in the sorted index. */
    public int keys() {
        return keys;
    }

    /** Returns the number of visible keys in the indexes of expiry times and of leases. */
    public int expiringKeys() {
        return expiringKeys;
    }

    public void cancel() {
        isCancelled = true;
    }

    /**
     * Starts hashing the store, which is at exactly {@code reachedIndex}, unless that is past the job's index. Call it
     * on the applier's thread.
     */
    void begin(StateMachine source, long reachedIndex) {
        if (reachedIndex != index) {
            state = State.MISSED;
            return;
        }
        store = source;
        image = source.image();
        users = source.cluster().users().values();
        revisionsIndex = source.format().revisionsIndex();
        loads = source.loads();
        keys = source.keyCount();
        expiringKeys = source.expiringKeyCount();
        state = State.HASHING;
        if (!submit.test(this)) {
            end(State.MISSED);
        }
    }

    /** Hashes some records, and returns whether more are left. If none are, the image is closed. */
    public boolean hashSome() {
        if (isCancelled || store.loads() != loads) {
            // While a snapshot is loaded, the image would keep a second copy of all data in memory.
            end(State.MISSED);
        } else if (hashRecords()) {
            for (String user : users) {
                hash += KeyHash.of(user);
            }
            end(State.HASHED);
        } else if (store.isShortOfMemory()) {
            end(State.SHORT_OF_MEMORY);
        }
        return state == State.HASHING;
    }

    /** Hashes the next records, and returns true if none are left. */
    private boolean hashRecords() {
        int bytes = 0;
        while (bucket != null && bytes < STEP_BYTES) {
            if (nextInBucket < bucket.length) {
                long position = bucket[nextInBucket++];
                bytes += hashRecord(image.slabOf(position), image.offsetOf(position));
            } else {
                bucket = image.takeBucket();
                nextInBucket = 0;
            }
        }
        return bucket == null;
    }

    /** Adds a record to the hash, and returns its size. The bytes are hashed in place, to create little garbage. */
    private int hashRecord(byte[] slab, int offset) {
        int keyLength = Slabs.keyLength(slab, offset);
        int length = keyLength + Slabs.ownValueLength(slab, offset);
        // A key from before revisions has revision 0 if it was replayed, but not if it came from a snapshot.
        long revision = Math.max(RecordNumbers.revision(slab, offset), revisionsIndex);
        fields.clear()
                .putInt(keyLength)
                .putLong(KeyHash.of(slab, offset + Slabs.HEADER_BYTES, length))
                .putLong(RecordNumbers.deadlineMillis(slab, offset))
                .putLong(revision);
        if (RecordNumbers.hasLeaseOrCounts(slab, offset)) {
            byte[] numbers = Slabs.stampedKey(slab, offset);
            fields.putLong(KeyValue.lease(numbers))
                    .putLong(KeyValue.createRevision(numbers))
                    .putLong(KeyValue.version(numbers));
        }
        hash += KeyHash.of(fields.array(), 0, fields.position());
        return Slabs.HEADER_BYTES + length;
    }

    private void end(State last) {
        image.close();
        image = null; // A reference to the closed image would keep replaced slabs in memory.
        state = last;
    }
}
