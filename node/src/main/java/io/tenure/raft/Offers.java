package io.tenure.raft;

import io.tenure.raft.lease.OfferedKeys;

/**
 * The leader's side of early commit (docs/internals/early-commit.md). An offer tells a follower how far the leader has
 * synced, and allows it to commit that far once it has counted a majority itself. Losing or omitting an offer is always
 * safe.
 */
final class Offers {
    private static final int VOTERS_MIN = 3;

    private final NodeState node;
    private final Followers followers;
    private final ReadHolders holders;
    private final OfferedEntries entries;

    /** The last entry that a client wants a follower to confirm by early commit. */
    private long wantedIndex;

    /** The log has been searched for administrative entries up to here. */
    private long searchedIndex;

    /** The last change of the members, the users or the format that the search has found. */
    private long administrativeIndex;

    private boolean isParsing;

    Offers(NodeState node, Followers followers, ReadHolders holders) {
        this.node = node;
        this.followers = followers;
        this.holders = holders;
        this.entries = new OfferedEntries(node);
    }

    OfferedKeys keys() {
        return entries.keys();
    }

    /** Returns the highest index that any node may have committed while this node leads. */
    long committedOrOffered() {
        return Math.max(node.commitIndex(), keys().lastIndex());
    }

    /** Has {@link #send} offer the entries up to {@code index}, as soon as that is safe. */
    void want(long index) {
        wantedIndex = Math.max(wantedIndex, Math.min(index, node.log.lastIndex()));
    }

    /**
     * Whether early-commit offers may be made now. The term's first commit shows that no earlier leader serves reads
     * any more.
     */
    boolean areAllowed() {
        boolean hasOwnCommit = node.log.term(node.commitIndex()) == node.term();
        return hasOwnCommit
                && followers.voters().length + 1 >= VOTERS_MIN
                && !node.configuration().isJoint()
                && !isAnyVoterShortOfSpace()
                && !hasUnappliedAdministration();
    }

    /**
     * Sends the early-commit offers that have become possible. Called once per turn, after the entries have been sent.
     */
    void send() {
        isParsing = false;
        if (wantedIndex <= node.commitIndex() || !areAllowed()) {
            return;
        }
        long syncedIndex = Math.min(wantedIndex, node.durability.durableIndex());
        long highest = 0;
        for (Progress follower : followers.all()) {
            highest = Math.max(highest, nextOffer(follower, syncedIndex));
        }
        // Publish the entries' keys to local readers first. Only entries whose keys are published may be offered.
        isParsing = entries.publish(node.commitIndexForFollowers(), highest, true);
        for (Progress follower : followers.all()) {
            long index = nextOffer(follower, Math.min(syncedIndex, keys().lastIndex()));
            if (index > 0) {
                follower.offeredIndex = index;
                node.send(follower.peer, new Message.Synced(node.term(), index, true));
                node.earlyCommits.onOffer();
            }
        }
    }

    /** Returns the new index that this follower may be allowed to commit early, or 0. */
    private long nextOffer(Progress follower, long syncedIndex) {
        long index = holders.offerable(follower.peer, syncedIndex);
        return index > Math.max(follower.offeredIndex, node.commitIndex()) && follower.isReachable() ? index : 0;
    }

    /** Requests another turn at once if an early-commit offer waits only for its entries' keys to be parsed. */
    long wakeAtNanos() {
        return isParsing ? node.now + 1 : Long.MAX_VALUE;
    }

    /**
     * Whether low disk space rules out early commit: an offered entry that no majority can store would block reads of
     * its keys.
     */
    private boolean isAnyVoterShortOfSpace() {
        boolean isShort = node.diskFull || node.diskRoom != DiskRoom.PLENTY;
        for (Progress voter : followers.voters()) {
            isShort |= voter.isReachable() && (voter.isDiskFull() || voter.diskRoom() != DiskRoom.PLENTY);
        }
        return isShort;
    }

    /**
     * Whether a change of members, users or storage format is unapplied. No follower may apply such a change before the
     * leader.
     */
    private boolean hasUnappliedAdministration() {
        long appliedIndex = node.commitIndexForFollowers();
        if (appliedIndex + 1 < node.log.firstInWindow()) {
            return true;
        }
        for (long index = Math.max(searchedIndex, appliedIndex) + 1; index <= node.log.lastIndex(); index++) {
            Entry entry = node.log.entry(index);
            if (entry.keyHash() == Entry.MANY_KEYS && entry.usesDiskReserve()) {
                administrativeIndex = index;
            }
        }
        searchedIndex = node.log.lastIndex();
        return administrativeIndex > appliedIndex;
    }
}
