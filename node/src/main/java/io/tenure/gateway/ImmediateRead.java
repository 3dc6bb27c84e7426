package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.model.request.SecondClock;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.stage.Clock;
import io.tenure.storage.entry.KeyHash;

/**
 * Reads one key on the network thread, without the Raft core. As far as the read mode allows, it tries the leader's
 * lease, then a follower's read lease, and then local data that is fresh enough. The accessors describe the last read,
 * if that succeeded.
 */
final class ImmediateRead {
    private final LeaseRead leaderRead;
    private final LeaseRead holderRead;
    private final LocalRead localRead;
    private final StoreReader store;

    /** The lease read that succeeded, or null if no lease was used. */
    private LeaseRead leased;

    private long hiddenAgeMillis;

    ImmediateRead(ReplicaView replica, LocalRead localRead, Clock clock) {
        this.leaderRead = new LeaseRead(replica.published()::lease, replica.store(), clock, KeyHash::of);
        this.holderRead = new LeaseRead(replica.published()::readLease, replica.store(), clock, KeyHash::of);
        this.localRead = localRead;
        this.store = replica.store();
    }

    /**
     * Returns false if the read must go through the Raft core. {@code hiddenAgeMillis} is how much older the local data
     * may be than this node's clock shows.
     */
    boolean read(
            byte[] key,
            ReadMode mode,
            long leastIndex,
            long ageMillisMax,
            SecondClock secondClock,
            long hiddenAgeMillis) {
        leased = null;
        this.hiddenAgeMillis = mode == ReadMode.BOUNDED ? hiddenAgeMillis : 0;
        boolean wasBeingDeleted = store.isBeingDeleted(key);
        boolean isRead = switch (mode) {
            case LEASE -> tryLeaderLease(key, secondClock);
            case FOLLOWER -> tryLeaderLease(key, secondClock) || tryReadLease(key, secondClock);
            case BOUNDED ->
                tryLeaderLease(key, secondClock)
                        || tryReadLease(key, secondClock)
                        || localRead.read(key, leastIndex, ageMillisMax - hiddenAgeMillis);
            case SESSION -> localRead.read(key, leastIndex, LocalRead.ANY_AGE);
            case QUORUM, UNRECOGNIZED -> false;
        };
        return isRead && !wasBeingDeleted && !store.isBeingDeleted(key);
    }

    private boolean tryLeaderLease(byte[] key, SecondClock secondClock) {
        return secondClock == SecondClock.VOUCHES && tryLease(leaderRead, key);
    }

    private boolean tryReadLease(byte[] key, SecondClock secondClock) {
        return secondClock != SecondClock.OBJECTS && tryLease(holderRead, key);
    }

    private boolean tryLease(LeaseRead read, byte[] key) {
        leased = read.read(key) ? read : null;
        return leased != null;
    }

    boolean usedLeaderLease() {
        return leaderRead.equals(leased);
    }

    boolean usedReadLease() {
        return holderRead.equals(leased);
    }

    long leaseTerm() {
        return leased.term();
    }

    byte[] keyValue() {
        return leased == null ? localRead.keyValue() : leased.keyValue();
    }

    long index() {
        return leased == null ? localRead.index() : leased.index();
    }

    long ageMillis() {
        return leased == null ? localRead.ageMillis() + hiddenAgeMillis : 0;
    }
}
