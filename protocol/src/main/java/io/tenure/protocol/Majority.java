package io.tenure.protocol;

import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The rule by which commands and the console tell from status reports whether a cluster can elect a leader.
 * Thread-safe.
 */
public final class Majority {
    private Majority() {}

    /** Returns how many of this number of voters are a majority. */
    public static int of(int voters) {
        return voters / 2 + 1;
    }

    /**
     * Whether a running voter with these {@link NamedNumbers} can vote. A voter that has lost its data cannot. Only
     * monitors learn that.
     */
    public static boolean canVote(Map<String, Long> numbers) {
        return switch (NamedNumbers.voting(numbers)) {
            case ABLE, UNREPORTED -> true;
            case REJOINING, REFUSED -> false;
        };
    }

    /** Like {@link #canVote(Map)}. The status is null if the node does not respond. */
    public static boolean canVote(NodeStatus status) {
        return status != null && canVote(NamedNumbers.of(status));
    }

    /** Whether these nodes are a majority of the voters that a node reports, and of both halves during a change. */
    public static boolean isQuorum(NodeStatus status, IntPredicate votes) {
        return hasMajority(status, MemberRole.INCOMING, votes) && hasMajority(status, MemberRole.OUTGOING, votes);
    }

    private static boolean hasMajority(NodeStatus status, MemberRole onlyInThisHalf, IntPredicate votes) {
        List<Integer> half = status.getMembersList().stream()
                .filter(member -> member.getRole() == MemberRole.VOTER || member.getRole() == onlyInThisHalf)
                .map(Member::getNodeId)
                .toList();
        return half.stream().filter(votes::test).count() >= of(half.size());
    }
}
