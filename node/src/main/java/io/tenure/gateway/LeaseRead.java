package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Clock;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * A linearizable read under the leader's lease or a follower's read lease. It needs no disk, peer or other thread
 * (docs/internals/lease.md, 8.1). Each step reads shared state once, so that a test can change that state between any
 * two steps:
 *
 * <ol>
 *   <li>Load the published lease. It must exist and have a prefix of the key, if it has prefixes. The key must not be
 *       in limbo (written by an entry not yet known to be committed).
 *   <li>Check that the applied index has reached the lease's minimum index, and the last offered entry for the key.
 *   <li>Read the map, while no transaction is half applied.
 *   <li>Read the clock itself, not a cached time. It must be before the lease's end.
 *   <li>Load the lease again. It must have the same term and epoch, and must still cover the time of step 4.
 * </ol>
 *
 * <p>The read takes effect at step 3. The lease was still valid at step 4, so no other leader had committed anything,
 * and the map had every write acknowledged before the request. A pause at any point makes the response late, not stale.
 * If a check fails, the caller must read another way. One thread runs one read at a time, while lease and store change
 * freely.
 *
 * <p>A read lease has no epochs. A holder drops it before a snapshot empties the store, and step 5 notices that only
 * because no new lease can arrive during a read: grants come through the network thread. So only that thread may use
 * this class with a read lease.
 */
public final class LeaseRead {
    private enum Step {
        LOAD_LEASE,
        CHECK_APPLIED,
        READ_MAP,
        READ_CLOCK,
        LOAD_LEASE_AGAIN,
        SUCCEEDED,
        NOT_COVERED
    }

    private final Supplier<Lease> published;
    private final StoreReader store;
    private final Clock clock;
    private final ToLongFunction<byte[]> keyHash;

    private Step next = Step.NOT_COVERED;
    private byte[] key;
    private Lease lease;
    private long index;
    private byte[] keyValue;
    private long readNanos;

    /**
     * {@code published} returns the current lease or null, with acquire semantics. {@code keyHash} must match the
     * hashes in the lease's limbo set.
     */
    public LeaseRead(Supplier<Lease> published, StoreReader store, Clock clock, ToLongFunction<byte[]> keyHash) {
        this.published = published;
        this.store = store;
        this.clock = clock;
        this.keyHash = keyHash;
    }

    /** Reads the key, and returns whether the lease covered the read. */
    public boolean read(byte[] keyToRead) {
        start(keyToRead);
        while (advance()) {
            // The loop's condition runs the steps.
        }
        return succeeded();
    }

    void start(byte[] keyToRead) {
        key = keyToRead;
        lease = null;
        keyValue = null;
        next = Step.LOAD_LEASE;
    }

    /** Runs the next step, and returns whether more steps follow. */
    boolean advance() {
        next = switch (next) {
            case LOAD_LEASE -> loadLease();
            case CHECK_APPLIED -> checkApplied();
            case READ_MAP -> readMap();
            case READ_CLOCK -> readClock();
            case LOAD_LEASE_AGAIN -> loadLeaseAgain();
            case SUCCEEDED, NOT_COVERED -> next;
        };
        return next != Step.SUCCEEDED && next != Step.NOT_COVERED;
    }

    private Step loadLease() {
        lease = published.get();
        if (lease == null || !lease.prefixes().covers(key)) {
            return Step.NOT_COVERED;
        }
        Lease.Limbo limbo = lease.limbo();
        boolean covered = limbo.isEmpty() || !limbo.contains(keyHash.applyAsLong(key));
        return covered ? Step.CHECK_APPLIED : Step.NOT_COVERED;
    }

    private Step checkApplied() {
        index = store.appliedIndex();
        return index >= lease.readIndexFloor() && hasAppliedOffers() ? Step.READ_MAP : Step.NOT_COVERED;
    }

    /**
     * Whether the key's writes that followers may commit early are applied here. A follower's clients may already have
     * seen them.
     */
    private boolean hasAppliedOffers() {
        return index >= lease.offered().lastIndex() || index >= lease.offered().indexOf(keyHash.applyAsLong(key));
    }

    private Step readMap() {
        long mark = store.transactionMark();
        keyValue = store.find(key);
        index = Math.max(index, store.reflectedIndex());
        return store.isWhole(mark) ? Step.READ_CLOCK : Step.NOT_COVERED;
    }

    private Step readClock() {
        readNanos = clock.nanoTime();
        return readNanos - lease.endNanos() < 0 ? Step.LOAD_LEASE_AGAIN : Step.NOT_COVERED;
    }

    private Step loadLeaseAgain() {
        Lease now = published.get();
        boolean isValid = lease.sameHolderAs(now) && readNanos - now.endNanos() < 0;
        return isValid ? Step.SUCCEEDED : Step.NOT_COVERED;
    }

    /** Whether the last read succeeded. The methods below are valid only if it did. */
    public boolean succeeded() {
        return next == Step.SUCCEEDED;
    }

    /** The record that {@link StoreReader#find} returned, or null if the key is absent. */
    public byte[] keyValue() {
        return keyValue;
    }

    /** Returns an upper bound on the log index that the value reflects. */
    public long index() {
        return index;
    }

    /** The term of the lease that covered the read. */
    public long term() {
        return lease.term();
    }
}
