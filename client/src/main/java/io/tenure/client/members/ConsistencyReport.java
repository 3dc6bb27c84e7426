package io.tenure.client.members;

import java.util.List;
import java.util.Optional;

/**
 * The result of {@code TenureClient.checkConsistency}.
 *
 * @param index the log index at which the members were compared
 * @param leader the ID of the leader that ran the check
 * @param isUndecided whether members differ while no majority of the voters agrees. All compared members then count as
 *     different.
 * @param members the voters and learners, in the order of their IDs
 */
public record ConsistencyReport(long index, int leader, boolean isUndecided, List<Node> members) {
    /** Copies the list of members. */
    public ConsistencyReport {
        members = List.copyOf(members);
    }

    /** What the check has found for one member. */
    public enum State {
        /** The member has the same data as a majority of the voters, or as all members that were compared. */
        EQUAL,
        /** The member has other data. */
        DIFFERENT,
        /** The member could not be compared, so nothing is known about its data. */
        NOT_CHECKED
    }

    /**
     * The result for one member.
     *
     * @param id the node's ID
     * @param state what the check has found
     * @param data a summary of its data, or empty if it was not checked
     * @param reason why it was not checked, or why it does not count in an undecided check; otherwise an empty string
     */
    public record Node(int id, State state, Optional<Data> data, String reason) {}

    /**
     * A summary of one member's data.
     *
     * @param group a number from 1 that members with the same data share
     * @param hash 16 hexadecimal digits, which are comparable only within one report
     * @param keys the number of keys
     * @param expiringKeys the number of keys with a TTL
     */
    public record Data(int group, String hash, long keys, long expiringKeys) {}

    /**
     * Returns {@code DIFFERENT} if any member differs, {@code EQUAL} if all are equal, and otherwise
     * {@code NOT_CHECKED}.
     */
    public State state() {
        if (!idsOf(State.DIFFERENT).isEmpty()) {
            return State.DIFFERENT;
        }
        return idsOf(State.NOT_CHECKED).isEmpty() ? State.EQUAL : State.NOT_CHECKED;
    }

    /** Returns the IDs of the members with this state. */
    public List<Integer> idsOf(State state) {
        return members.stream()
                .filter(member -> member.state() == state)
                .map(Node::id)
                .toList();
    }
}
