package io.tenure.replica.check;

import io.tenure.kv.store.HashJob;
import io.tenure.protocol.proto.CheckResult;
import io.tenure.protocol.proto.MemberCheck;
import io.tenure.protocol.proto.StateHash;
import io.tenure.raft.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One check at the leader: collects the hashes of the members, and decides who differs. */
final class CheckRound {
    // These timeouts count polls, not time, so that a pause of the leader is not blamed on a member.
    private static final int SILENT_POLLS_MAX = 4;
    private static final int WAITING_POLLS_MAX = 30;
    private static final int POLLS_MAX = 3600;

    final long number;
    final long index;
    private final Configuration members;
    private final Map<Integer, StateHash> hashes = new HashMap<>();
    private final Map<Integer, Integer> heardAtPoll = new HashMap<>();
    private int polls;

    CheckRound(long number, long index, Configuration members) {
        this.number = number;
        this.index = index;
        this.members = members;
    }

    /** Counts a poll, and returns the members whose hash is still outstanding. */
    List<Integer> poll() {
        polls++;
        return members.idsOf(member -> !isFinal(member.id()));
    }

    void onHash(int member, StateHash hash) {
        if (members.has(member) && !isFinal(member)) {
            hashes.put(member, hash);
            heardAtPoll.put(member, polls);
        }
    }

    boolean isOver() {
        for (int member : members.ids()) {
            int pollsMax = hashOf(member).getState() == StateHash.State.WAITING ? WAITING_POLLS_MAX : POLLS_MAX;
            if (!isFinal(member) && !isSilent(member) && polls <= pollsMax) {
                return false;
            }
        }
        return true;
    }

    private StateHash hashOf(int member) {
        return hashes.getOrDefault(member, StateHash.getDefaultInstance());
    }

    private boolean isFinal(int member) {
        StateHash.State state = hashOf(member).getState();
        return state != StateHash.State.WAITING && state != StateHash.State.HASHING;
    }

    private boolean isSilent(int member) {
        return !isFinal(member) && polls - heardAtPoll.getOrDefault(member, 0) > SILENT_POLLS_MAX;
    }

    CheckResult result() {
        List<List<Integer>> groups = groups();
        List<Integer> majority = List.of();
        for (List<Integer> group : groups) {
            // A copy of a wrong leader must not outvote the only right member.
            if (members.isQuorum(
                    member -> group.contains(member) && !hashOf(member).getIsCopy())) {
                majority = group;
            }
        }
        CheckResult.Builder result =
                CheckResult.newBuilder().setIndex(index).setUndecided(groups.size() > 1 && majority.isEmpty());
        for (int member : members.ids()) {
            result.addMembers(resultOf(member, groups, majority));
        }
        return result.build();
    }

    private MemberCheck.Builder resultOf(int member, List<List<Integer>> groups, List<Integer> majority) {
        MemberCheck.Builder result = MemberCheck.newBuilder().setNodeId(member);
        String obstacle = whyNotChecked(member);
        if (obstacle != null) {
            return result.setReason(obstacle);
        }
        if (groups.equals(List.of(List.of(member))) && members.ids().size() > 1) {
            return result.setReason("no other member returned a hash to compare with");
        }
        boolean isEqual = groups.size() == 1 || majority.contains(member);
        return result.setState(isEqual ? MemberCheck.State.EQUAL : MemberCheck.State.DIFFERENT)
                .setGroup(groupOf(member, groups) + 1)
                .setHash(hashOf(member));
    }

    /** The members that have returned a comparable hash, grouped by equal hashes. */
    private List<List<Integer>> groups() {
        List<List<Integer>> groups = new ArrayList<>();
        for (int member : members.ids()) {
            if (whyNotChecked(member) == null) {
                int group = groupOf(member, groups);
                if (group == groups.size()) {
                    groups.add(new ArrayList<>());
                }
                groups.get(group).add(member);
            }
        }
        return groups;
    }

    /** Returns the position of the group that has the member's hash, or {@code groups.size()} if none has. */
    private int groupOf(int member, List<List<Integer>> groups) {
        int group = 0;
        while (group < groups.size()
                && !areEqual(hashOf(member), hashOf(groups.get(group).get(0)))) {
            group++;
        }
        return group;
    }

    private static boolean areEqual(StateHash one, StateHash other) {
        return one.getHash() == other.getHash()
                && one.getKeys() == other.getKeys()
                && one.getExpiringKeys() == other.getExpiringKeys();
    }

    /** Returns why the member's hash cannot be compared, or null if it can. */
    private String whyNotChecked(int member) {
        if (isSilent(member)) {
            return "it did not respond to the leader; it is down, cut off, or behind a saturated link";
        }
        StateHash hash = hashOf(member);
        if (hash.getVersion() != HashJob.VERSION) {
            return "it computes another version of the hash than the leader; finish the upgrade";
        }
        return switch (hash.getState()) {
            case HASHED -> null;
            case WAITING ->
                "it did not reach the index in time; wait until it has caught up, or see whether 'kv status' shows it as full";
            case MISSED -> "it missed the index; run the check again";
            case SHORT_OF_MEMORY -> "it stopped hashing because its memory ran short";
            case HASHING, UNRECOGNIZED -> "it did not finish hashing";
        };
    }
}
