package io.tenure.kv.store;

import io.tenure.model.ClusterState;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotValues;
import io.tenure.model.StoreReader;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueSink;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys and values as of the applied index. Only the applier writes them, or the snapshot loader while the applier
 * waits; any thread may read. The index is raised after the values are set, so a reader that sees it sees them.
 */
public final class StateMachine implements StoreReader, DataMemory, KeyValueSink {
    /** What {@link #appliedIndex} is while a snapshot is loaded: nobody may read then. */
    private static final long LOADING = -1;

    /** Values of a snapshot whose keys are looked for together. */
    private static final int LOADED_TOGETHER = Slabs.GROUP;

    private static final int LOADED_BYTES_MAX = 64 << 10;

    private final MemoryBounds bounds;
    private final KeyTable values;
    private KeyTree keys = new KeyTree();
    private final ExpiryIndex deadlines = new ExpiryIndex();
    private final EscapeSample escapes = new EscapeSample();
    private final AtomicLong transactionMark = new AtomicLong();
    private volatile long appliedIndex;
    private volatile long switchIndex;
    private volatile long restoredAt;
    private volatile ClusterState cluster = ClusterState.NONE;

    /** Of what is set now. */
    private long revision;

    /** Raised before the values are set that it stands for. */
    private volatile long reflectedIndex;
    /** Snapshots of which the loading has begun. */
    private final AtomicLong loads = new AtomicLong();

    /** As of the applied index, or later. */
    private volatile long dataBytes;

    private volatile long recordBytes;
    private volatile long besideBytes;
    private volatile long heldBytes;
    private volatile boolean owesCleaning;
    private boolean isCatchingUp;

    /** What was loaded last and is not set yet. */
    private final byte[][] loaded = new byte[LOADED_TOGETHER][];

    private final long[] loadedHashes = new long[LOADED_TOGETHER];
    private int loadedCount;
    private int loadedBytes;

    /** Makes an empty one that takes as much memory as it is given to hold. */
    public StateMachine() {
        this(MemoryBounds.NONE);
    }

    /** Makes an empty one; what it is given is not refused here, but by {@link DataMemory} whoever gives it knows when to end. */
    public StateMachine(MemoryBounds bounds) {
        this.bounds = bounds;
        this.values = new KeyTable(bounds, KeyHash::of);
    }

    @Override
    public long dataBytes() {
        return dataBytes;
    }

    @Override
    public long dataBytesMax() {
        return bounds.dataBytesMax() == Long.MAX_VALUE ? Long.MAX_VALUE : bounds.dataBytesMax() - besideBytes;
    }

    @Override
    public long addedBytes(int keyLength, int valueLength) {
        return KeyTable.dataBytesOf(keyLength, valueLength) + KeyTree.dataBytesOf(keyLength);
    }

    @Override
    public long deadlineBytes(int keyLength) {
        return Long.BYTES + KeyTree.dataBytesOf(Long.BYTES + keyLength);
    }

    @Override
    public boolean holdsAsLong(byte[] key, int valueLength) {
        return values.valueLength(KeyHash.of(key), key) >= valueLength;
    }

    /** What slabs, slots and trees take of the heap, with what is yet to be cleaned and what only a snapshot needs. Any thread. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Whether more is held now than this node's memory can, without what growing takes. By whoever sets values. */
    public boolean isOverfull() {
        return countHeldBytes() > bounds.heldBytesMax();
    }

    /** Cleans for as long as it {@link #isOverfull}; false if that does not help. By whoever sets values. */
    public boolean cleanUntilItFits() {
        while (isOverfull()) {
            if (!values.cleanSome()) {
                return false;
            }
        }
        return true;
    }

    private long countHeldBytes() {
        return values.heldBytes() + keys.heldBytes() + deadlines.heldBytes();
    }

    /** A long log is applied from now on. Cleaning waits while there is memory: later the slabs are emptier. */
    public void beginCatchingUp() {
        isCatchingUp = true;
        owesCleaning = true;
        values.putOffCleaning(true);
    }

    /** Entries come as they are written from now on. */
    public void endCatchingUp() {
        isCatchingUp = false;
        values.putOffCleaning(false);
    }

    /** Whether cleaning was put off and is not done yet: a snapshot would hold on to all that slack. Any thread. */
    public boolean owesCleaning() {
        return owesCleaning;
    }

    /** Frees some of what is held for nothing, if that is too much; whether there may be more of it. Applier's thread. */
    boolean cleanSome() {
        boolean hasMore = values.cleanSome();
        if (owesCleaning && !hasMore && !isCatchingUp) {
            owesCleaning = false;
        }
        return hasMore;
    }

    /** Whether what is held for nothing is needed for data. */
    boolean isShortOfMemory() {
        return heldBytes > bounds.dataBytesMax();
    }

    /** Tells readers what is held now. By whoever sets values. */
    void countMemory() {
        long treeBytes = keys.dataBytes() + deadlines.dataBytes();
        values.share(treeBytes);
        dataBytes = values.dataBytes() + treeBytes;
        recordBytes = values.dataBytes();
        besideBytes = values.besideBytes();
        heldBytes = countHeldBytes();
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public byte[] find(byte[] key) {
        return withRevision(values.get(KeyHash.of(key), key));
    }

    @Override
    public void prefetchForReads(long[] keyHashes, int count) {
        values.prefetchForReads(keyHashes, count);
    }

    /** As {@link #find}, but the value is left empty. */
    public byte[] findStamped(byte[] key) {
        return withRevision(values.getStamped(KeyHash.of(key), key));
    }

    /** In bytes; -1 if the key is absent. */
    public int valueLength(byte[] key) {
        return values.ownValueLength(KeyHash.of(key), key);
    }

    private byte[] withRevision(byte[] found) {
        boolean isFromBefore = found != null && KeyValue.revision(found) == 0;
        return isFromBefore ? KeyValue.stamp(found, switchIndex, KeyValue.deadlineMillis(found)) : found;
    }

    @Override
    public long transactionMark() {
        return transactionMark.get();
    }

    /** The format upgrade's index, which is the revision of all older keys; 0 until it is applied. Any thread. */
    public long switchIndex() {
        return switchIndex;
    }

    /** About what a snapshot would take of a disk. Any thread. */
    public long snapshotBytes() {
        return (long) (recordBytes * escapes.growth());
    }

    @Override
    public long reflectedIndex() {
        return reflectedIndex;
    }

    @Override
    public Found read(byte[] key, long leastIndex) {
        long before = loads.get();
        long applied = appliedIndex;
        if (applied < leastIndex || applied == LOADING) {
            return null;
        }
        long mark = transactionMark();
        byte[] keyValue = find(key);
        long reflected = reflectedIndex;
        return loads.get() == before && isWhole(mark)
                ? new Found(keyValue, applied, Math.max(applied, reflected))
                : null;
    }

    /** The value of the key, or null if it is absent. */
    public String get(String key) {
        byte[] keyValue = find(key.getBytes(StandardCharsets.UTF_8));
        return keyValue == null ? null : KeyValue.value(keyValue);
    }

    boolean isLoading() {
        return appliedIndex == LOADING;
    }

    /** Which keys expire when. */
    public ExpiryIndex deadlines() {
        return deadlines;
    }

    /** All keys in order, to look at. Applier's thread. */
    KeyTree keys() {
        return keys;
    }

    public int size() {
        return values.size();
    }

    /** Values of entries up to {@code index} are about to be set. */
    void beginUpTo(long index) {
        if (index > reflectedIndex) {
            reflectedIndex = index;
        }
    }

    /**
     * Does what the line at {@code index} says, which {@code line} has just parsed; visible at once, covered by the next {@link #advanceTo}.
     * Of a TXN it makes only the first change. {@link #applyNextChange} has to follow for as long as {@link #isInTransaction}.
     *
     * @return the size of the value that it has written
     */
    int apply(long index, long keyHash, LineParser line) {
        // Snapshots of the first format have no revisions, and all nodes must tell the same.
        revision = switchIndex == 0 ? 0 : index;
        return switch (line.operation()) {
            case SET, DEL, EXPIRE -> change(keyHash, line);
            case TXN -> {
                transactionMark.incrementAndGet();
                yield applyNextChange(line);
            }
            case FORMAT, MEMBERS, USER -> {
                administer(index, line);
                yield 0;
            }
            case NO_OP -> 0;
        };
    }

    private void administer(long index, LineParser line) {
        if (line.operation() == Operation.MEMBERS) {
            cluster = cluster.with(ConfigurationText.parse(line.text()).at(new EntryId(index, line.term())));
        } else if (line.operation() == Operation.USER) {
            cluster = cluster.withUser(line.text());
        } else if (line.format() == Format.THIRD) {
            cluster = cluster.upgradedAt(index);
        } else {
            switchIndex = index;
        }
    }

    /** The log of a restored cluster begins with a snapshot, so a node that has applied anything knows. */
    @Override
    public long restoredAt() {
        return appliedIndex > 0 ? restoredAt : ClusterIdentity.UNKNOWN;
    }

    /** The members and the users, as of the applied index or later. Any thread. */
    public ClusterState cluster() {
        return cluster;
    }

    /** The storage format, as of the applied index or later. Any thread. */
    public int format() {
        return cluster.upgradeIndex() > 0 ? Format.THIRD : switchIndex > 0 ? Format.SECOND : Format.FIRST;
    }

    /** Whether a TXN is half applied. Readers notice that by {@link #transactionMark}. */
    boolean isInTransaction() {
        return transactionMark.get() % 2 != 0;
    }

    /** Continues a TXN, and returns the size of the value that it has written. */
    int applyNextChange(LineParser line) {
        int bytes = change(line.changedKeyHash(), line);
        if (!line.nextChange()) {
            transactionMark.incrementAndGet();
        }
        return bytes;
    }

    private int change(long keyHash, LineParser line) {
        switch (line.change()) {
            case SET -> line.giveKeyValue(keyHash, this);
            case DEL -> delete(keyHash, KeyValue.keyBytes(line.keyValue()));
            case EXPIRE -> {
                byte[] found = values.get(keyHash, KeyValue.keyBytes(line.keyValue()));
                if (found != null) {
                    set(keyHash, KeyValue.stamp(found, KeyValue.revision(found), line.deadlineMillis()));
                    return KeyValue.valueLength(found);
                }
            }
            default -> throw new IllegalArgumentException(line.change() + " changes no key");
        }
        return line.valueLength();
    }

    @Override
    public void set(
            long keyHash, byte[] bytes, int keyStart, int keyEnd, int valueStart, int valueEnd, long deadlineMillis) {
        escapes.onField(bytes, keyStart, keyEnd);
        escapes.onField(bytes, valueStart, valueEnd);
        long before = values.set(keyHash, bytes, keyStart, keyEnd, valueStart, valueEnd, revision, deadlineMillis);
        order(bytes, keyStart, keyEnd, before, deadlineMillis);
    }

    private void set(long keyHash, byte[] keyValue) {
        long before = values.set(keyHash, keyValue);
        order(keyValue, KeyValue.keyStart(), KeyValue.valueStart(keyValue), before, KeyValue.deadlineMillis(keyValue));
    }

    /** A key that was there and keeps its deadline touches no tree. */
    private void order(byte[] bytes, int keyStart, int keyEnd, long deadlineBefore, long deadlineMillis) {
        boolean isNew = deadlineBefore == KeyTable.ABSENT;
        if (isNew) {
            keys.add(bytes, keyStart, keyEnd);
        }
        long before = isNew ? ExpiryIndex.NONE : deadlineBefore;
        if (before != deadlineMillis) {
            deadlines.move(Arrays.copyOfRange(bytes, keyStart, keyEnd), before, deadlineMillis);
        }
    }

    private void delete(long keyHash, byte[] key) {
        byte[] found = values.getStamped(keyHash, key);
        if (found == null) {
            return;
        }
        values.delete(keyHash, key);
        keys.remove(key);
        if (KeyValue.deadlineMillis(found) != ExpiryIndex.NONE) {
            deadlines.move(key, KeyValue.deadlineMillis(found), ExpiryIndex.NONE);
        }
    }

    /** Has the memory near that {@link #set} of these hashes needs; see {@link KeyTable#prefetch}. */
    void prefetch(long[] keyHashes, int count) {
        values.prefetch(keyHashes, count);
    }

    /** Everything up to {@code index} is visible now. */
    void advanceTo(long index) {
        if (index < appliedIndex) {
            throw new IllegalStateException("applied index " + index + " after " + appliedIndex);
        }
        countMemory();
        appliedIndex = index;
    }

    /** The values as they are now, for somebody to read while this one goes on. Applier's thread. */
    public SnapshotValues snapshot() {
        endCatchingUp();
        return new SortedImage(values.image(), switchIndex);
    }

    /** Like {@link #snapshot}, but in no order. */
    KeyTable.Image image() {
        return values.image();
    }

    /** How often a snapshot has begun to replace all data. Any thread. */
    long loads() {
        return loads.get();
    }

    /** Begins to load a snapshot: what was there is gone. Nobody reads before {@link #finishLoad}, as no lease covers it. */
    public void startLoad() {
        appliedIndex = LOADING;
        loads.incrementAndGet();
        loadedCount = 0;
        values.clear();
        keys = new KeyTree();
        deadlines.clear();
    }

    /** About so many values are to be loaded; before the first one. */
    public void expect(long count) {
        values.expect(count);
    }

    /** One {@link KeyValue} of the snapshot; there at {@link #finishLoad} at the latest. */
    public void load(byte[] keyValue) {
        escapes.onField(keyValue, KeyValue.keyStart(), KeyValue.valueStart(keyValue));
        escapes.onField(keyValue, KeyValue.valueStart(keyValue), keyValue.length);
        loaded[loadedCount++] = keyValue;
        loadedBytes += keyValue.length;
        if (loadedCount == LOADED_TOGETHER || loadedBytes > LOADED_BYTES_MAX) {
            setLoaded();
        }
    }

    private void setLoaded() {
        for (int i = 0; i < loadedCount; i++) {
            loadedHashes[i] = KeyValue.keyHash(loaded[i]);
        }
        prefetch(loadedHashes, loadedCount);
        for (int i = 0; i < loadedCount; i++) {
            set(loadedHashes[i], loaded[i]);
            loaded[i] = null;
        }
        loadedCount = 0;
        loadedBytes = 0;
    }

    /** Sets the format upgrade's index for the snapshot that is being loaded; 0 if the snapshot is older. */
    public void loadSwitch(long index) {
        switchIndex = index;
    }

    /** Takes the format, the members and the users of the snapshot that is being loaded. */
    public void loadHeader(SnapshotHeader header) {
        switchIndex = header.switchIndex();
        cluster = header.cluster();
        restoredAt = header.restoredAt();
    }

    /** The state is that of the snapshot at {@code index} now. */
    public void finishLoad(long index) {
        setLoaded();

        beginUpTo(index);
        countMemory();
        appliedIndex = index;
    }
}
