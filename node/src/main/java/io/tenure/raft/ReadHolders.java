package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.raft.lease.ReadGrants;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides, from the configuration, which followers get a read lease, and which may still have one from an earlier
 * leader.
 */
final class ReadHolders {
    private final NodeState node;
    private final Followers followers;
    private final ReadGrants grants;

    /**
     * The entries that affect each read lease with prefixes, by the holder's node ID. A granted lease keeps its
     * prefixes even after its holder is removed.
     */
    private final Map<Integer, ConcerningEntries> concerning = new HashMap<>();

    ReadHolders(NodeState node, Followers followers) {
        this.node = node;
        this.followers = followers;
        // Until the newest configuration is committed, a follower may still use a read lease under the previous
        // configuration.
        SortedSet<Integer> presumed = new TreeSet<>();
        for (Configuration each : node.members.inForce()) {
            for (int holder : each.idsOf(member -> member.id() != node.self() && each.isHolder(member.id()))) {
                presumed.add(holder);
                recordPrefixes(each.member(holder));
            }
        }
        if (isPredecessorKnown()) {
            presumed.remove(node.followedLeader);
        }
        grants = new ReadGrants(node.parameters.clockDrift(), node.now, presumed, this::matchIndexOf, this::allowedBy);
    }

    /**
     * Whether the node that this one has followed last can have no read lease. It dropped its own on becoming the
     * leader of the previous term. That it has committed proves that no earlier leader could still grant one, not even
     * to an old copy of its data directory (docs/internals/lease.md, "Read leases").
     */
    private boolean isPredecessorKnown() {
        long previousTerm = node.term() - 1;
        return node.followedTerm == previousTerm && node.log.term(node.commitIndex()) == previousTerm;
    }

    private void recordPrefixes(Member holder) {
        KeyPrefixes prefixes = holder.readLeasePrefixes();
        if (prefixes.isAll()) {
            concerning.remove(holder.id());
        } else {
            concerning.put(holder.id(), entriesFor(prefixes));
        }
    }

    /** Returns the tracker of entries for these prefixes. Read-lease holders with equal prefixes share one tracker. */
    private ConcerningEntries entriesFor(KeyPrefixes prefixes) {
        for (ConcerningEntries known : concerning.values()) {
            if (known.prefixes().equals(prefixes)) {
                return known;
            }
        }
        return new ConcerningEntries(node.log, prefixes);
    }

    /**
     * Returns how far a read-lease holder allows commits: up to just before the first entry that affects its keys and
     * that it lacks.
     */
    private long allowedBy(int holder) {
        ConcerningEntries entries = concerning.get(holder);
        if (entries == null) {
            return matchIndexOf(holder);
        }
        Long lacking = entries.after(node.commitIndex()).higher(matchIndexOf(holder));
        return lacking == null ? node.log.lastIndex() : lacking - 1;
    }

    /**
     * Returns the follower's match index, or 0 if it was removed. A removed learner is not told, so the leader must
     * wait for its read lease to expire.
     */
    private long matchIndexOf(int holder) {
        Progress follower = followers.of(holder);
        return follower == null ? 0 : follower.matchIndex();
    }

    /**
     * Returns whether a read lease was granted. Call it only under a leader lease, for a message that ends at the log's
     * last index.
     */
    boolean grant(Progress follower) {
        boolean isGranted = !node.parameters.quorumReads()
                && node.members.isHolderInAll(follower.peer)
                && !follower.isLagging()
                && !follower.isDiskFull()
                && !follower.isProbing()
                && grants.grant(follower.peer, node.now, follower.receivedStamps.receivedNanos());
        if (isGranted) {
            recordPrefixes(node.configuration().member(follower.peer));
        }
        return isGranted;
    }

    /**
     * Returns the highest index that read leases allow to commit. Call it only once no earlier leader's lease can be
     * valid.
     */
    long committable(long majorityIndex) {
        if (!grants.isEmpty()) {
            Configuration newest = node.configuration();
            grants.forgetFormerHolders(
                    node.now,
                    newest::isHolder,
                    holder -> matchIndexOf(holder) >= newest.position().index());
            concerning.keySet().removeIf(holder -> !grants.has(holder));
        }
        return grants.committable(node.now, majorityIndex, node.commitIndex(), this::onSuspended);
    }

    /** Returns the highest index up to {@code index} that read leases allow this follower to commit early. */
    long offerable(int recipient, long index) {
        return grants.offerable(node.now, recipient, index, node.commitIndex());
    }

    private void onSuspended(int holder) {
        if (node.configuration().has(holder)) {
            node.event(Event.Kind.HOLDER_SUSPENDED, holder, node.term());
        }
    }

    ReadGrants grants() {
        return grants;
    }
}
