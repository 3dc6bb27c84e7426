package io.tenure.raft;

import io.tenure.raft.lease.Quorum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The members of a cluster as one {@code MEMBERS} entry of the log lists them, and all quorum arithmetic
 * (docs/internals/membership.md). Until the first such entry, the list in the settings is the <em>founding</em>
 * configuration. Immutable.
 */
public final class Configuration {
    /** The most members of a cluster, voters and learners together. */
    public static final int MEMBERS_MAX = 31;

    public static final int NODE_ID_MAX = 9999;

    /** The cluster UID of a founding configuration. */
    public static final long NO_UID = 0;

    private final EntryId position;
    private final long clusterUid;
    private final int nextId;
    private final List<Integer> founders;
    private final List<Member> members;
    private final int[] ids;
    private final Quorum quorum;
    private final boolean isJoint;

    /**
     * Creates a configuration that is not in a log yet.
     *
     * @param clusterUid random, and the same in all configurations of a cluster
     * @param nextId the lowest ID that a new member may have, because IDs are never reused
     * @param founders the IDs of the founding configuration, which nodes compare in their handshakes
     * @throws IllegalArgumentException if the IDs do not ascend, there are too many, or the old or the new voters are
     *     empty
     */
    public Configuration(long clusterUid, int nextId, List<Integer> founders, List<Member> members) {
        this(EntryId.NONE, clusterUid, nextId, founders, members);
    }

    private Configuration(EntryId position, long clusterUid, int nextId, List<Integer> founders, List<Member> members) {
        this.position = position;
        this.clusterUid = clusterUid;
        this.nextId = nextId;
        this.founders = List.copyOf(founders);
        this.members = List.copyOf(members);
        ids = new int[members.size()];
        Arrays.setAll(ids, slot -> members.get(slot).id());
        requireAscendingIds(ids());
        requireAscendingIds(founders);
        int[] oldHalf = positionsOf(Member::isInOldHalf);
        int[] newHalf = positionsOf(Member::isInNewHalf);
        if (oldHalf.length == 0 || newHalf.length == 0) {
            throw new IllegalArgumentException("a configuration needs a voter in each half");
        }
        quorum = new Quorum(oldHalf, newHalf);
        isJoint = !Arrays.equals(oldHalf, newHalf);
    }

    private void requireAscendingIds(List<Integer> list) {
        boolean isValid = list.size() > 0 && list.size() <= MEMBERS_MAX && nextId <= NODE_ID_MAX + 1;
        for (int i = 0; i < list.size(); i++) {
            isValid &= list.get(i) > (i == 0 ? -1 : list.get(i - 1)) && list.get(i) < nextId;
        }
        if (!isValid) {
            throw new IllegalArgumentException(
                    "the IDs " + list + " must be 1 to " + MEMBERS_MAX + " ascending numbers below " + nextId);
        }
    }

    private int[] positionsOf(Predicate<Member> test) {
        List<Integer> some = idsOf(test);
        int[] slots = new int[some.size()];
        Arrays.setAll(slots, i -> slotOf(some.get(i)));
        return slots;
    }

    /** The founding configuration of these voters, which are in the order of their IDs. */
    public static Configuration founding(List<Member> voters) {
        List<Integer> founders = new ArrayList<>();
        voters.forEach(voter -> founders.add(voter.id()));
        return new Configuration(NO_UID, Collections.max(founders) + 1, founders, voters);
    }

    /** A founding configuration without addresses. */
    public static Configuration ofVoters(Collection<Integer> ids) {
        List<Member> voters = new ArrayList<>();
        new TreeSet<>(ids).forEach(id -> voters.add(Member.founder(id)));
        return founding(voters);
    }

    /** Returns a copy that records the position of this configuration's log entry. */
    public Configuration at(EntryId entry) {
        return new Configuration(entry, clusterUid, nextId, founders, members);
    }

    /** Returns a successor of this configuration with the given members, which may be in any order. */
    public Configuration withMembers(Collection<Member> others) {
        List<Member> sorted = new ArrayList<>(others);
        sorted.sort(Comparator.comparingInt(Member::id));
        return new Configuration(
                clusterUid, Math.max(nextId, sorted.get(sorted.size() - 1).id() + 1), founders, sorted);
    }

    public Configuration withClusterUid(long uid) {
        return new Configuration(position, uid, nextId, founders, members);
    }

    /** The configuration that completes this joint one. */
    public Configuration leaveJoint() {
        List<Member> staying = new ArrayList<>(members);
        staying.removeIf(member -> member.role() == Member.Role.OUTGOING);
        staying.replaceAll(member -> member.votes() ? member.as(Member.Role.VOTER) : member);
        return withMembers(staying);
    }

    /**
     * Whether {@code next} may directly follow this configuration. Any two of their quorums must share a node. A read
     * lease must be off before it covers other keys, or the holder could serve by the new prefixes while the next
     * leader waits by the old ones.
     */
    boolean mayPrecede(Configuration next) {
        return next.idsOf(Member::isInOldHalf).equals(idsOf(Member::isInNewHalf))
                && !(isJoint && next.isJoint)
                && idsOf(member -> next.has(member.id()) && member.holdsOtherKeysThan(next.member(member.id())))
                        .isEmpty();
    }

    /** Returns the position of this configuration's log entry, or {@link EntryId#NONE} for a founding configuration. */
    public EntryId position() {
        return position;
    }

    /** Whether this is the initial configuration from the settings, which has no log entry. */
    public boolean isFounding() {
        return position.index() == 0;
    }

    /** Whether this configuration's entry has a later term than the other's, or the same term and a higher index. */
    public boolean isNewerThan(Configuration other) {
        return !other.position.isAtLeastAsUpToDateAs(position);
    }

    public long clusterUid() {
        return clusterUid;
    }

    public int nextId() {
        return nextId;
    }

    public List<Integer> founders() {
        return founders;
    }

    /** Voters and learners, in the order of their IDs. */
    public List<Member> members() {
        return members;
    }

    /** The IDs of voters and learners, in ascending order. */
    public List<Integer> ids() {
        return idsOf(member -> true);
    }

    /** Returns the IDs of all voters, including the incoming and outgoing ones, in ascending order. */
    public List<Integer> voters() {
        return idsOf(Member::votes);
    }

    public List<Integer> idsOf(Predicate<Member> test) {
        List<Integer> some = new ArrayList<>();
        for (Member member : members) {
            if (test.test(member)) {
                some.add(member.id());
            }
        }
        return some;
    }

    /** Returns the member with this ID, or null if there is none. */
    public Member member(int id) {
        int slot = slotOf(id);
        return slot < 0 ? null : members.get(slot);
    }

    public boolean has(int id) {
        return slotOf(id) >= 0;
    }

    /** Whether the node votes. In a joint configuration, both old and new voters do. */
    public boolean isVoter(int id) {
        return has(id) && member(id).votes();
    }

    /** Whether this configuration lets the node hold a read lease. A joint configuration lets no node hold one. */
    public boolean isHolder(int id) {
        return !isJoint && has(id) && member(id).holdsReadLease();
    }

    /**
     * Whether the node is not a member and can never become one. That is final only if this configuration is committed.
     */
    public boolean hasRemoved(int id) {
        return !isFounding() && id >= 0 && id < nextId && !has(id);
    }

    public boolean isJoint() {
        return isJoint;
    }

    /** Whether the members whose IDs pass the test are a majority of the old voters and of the new voters. */
    public boolean isQuorum(IntPredicate id) {
        return quorum.isMetBy(slot -> id.test(ids[slot]));
    }

    /** The position of a node in {@link #members}; negative if it is not a member. */
    public int slotOf(int id) {
        return Arrays.binarySearch(ids, id);
    }

    /** Returns the quorum, which identifies members by {@link #slotOf}. */
    public Quorum quorum() {
        return quorum;
    }

    /**
     * Maps each position in {@link #members} to that member's position in {@code earlier}, or to a negative number if
     * it is new.
     */
    public int[] slotsIn(Configuration earlier) {
        int[] slots = new int[ids.length];
        Arrays.setAll(slots, slot -> earlier.slotOf(ids[slot]));
        return slots;
    }

    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof Configuration that
                        && position.equals(that.position)
                        && clusterUid == that.clusterUid
                        && nextId == that.nextId
                        && founders.equals(that.founders)
                        && members.equals(that.members));
    }

    @Override
    public int hashCode() {
        return Objects.hash(position, clusterUid, members);
    }

    /** For log messages, such as "voters [0, 2], incoming [3], outgoing [1]". */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ");
        for (Member.Role role : Member.Role.values()) {
            List<Integer> some = idsOf(member -> member.role() == role);
            boolean isNoun = role == Member.Role.VOTER || role == Member.Role.LEARNER;
            if (!some.isEmpty()) {
                text.add(role.name().toLowerCase(Locale.ROOT) + (isNoun ? "s " : " ") + some);
            }
        }
        return text.toString();
    }
}
