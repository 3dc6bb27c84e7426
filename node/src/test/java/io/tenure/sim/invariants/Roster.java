package io.tenure.sim.invariants;

import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A configuration with the simulator's own quorum arithmetic, so that a mistake in that of the product shows. Sets of
 * nodes are bit masks.
 *
 * @param index of its log entry; 0 for the founding configuration
 * @param members voters and learners
 * @param nextId the lowest ID that was never used
 */
public record Roster(long index, int oldHalf, int newHalf, int members, int nextId) {
    static Roster founding(int nodes) {
        int all = (1 << nodes) - 1;
        return new Roster(0, all, all, all, nodes);
    }

    /** The configuration that follows this one at that index. */
    Roster next(long at, Configuration configuration) {
        int before = 0;
        int after = 0;
        int all = 0;
        int unused = nextId;
        for (Member member : configuration.members()) {
            int bit = 1 << member.id();
            Member.Role role = member.role();
            before |= role == Member.Role.VOTER || role == Member.Role.OUTGOING ? bit : 0;
            after |= role == Member.Role.VOTER || role == Member.Role.INCOMING ? bit : 0;
            all |= bit;
            unused = Math.max(unused, member.id() + 1);
        }
        return new Roster(at, before, after, all, unused);
    }

    public boolean isJoint() {
        return oldHalf != newHalf;
    }

    public boolean has(int node) {
        return contains(members, node);
    }

    public boolean votes(int node) {
        return contains(oldHalf | newHalf, node);
    }

    boolean isInNewHalf(int node) {
        return contains(newHalf, node);
    }

    public boolean hasRemoved(int node) {
        return node < nextId && !has(node);
    }

    public List<Integer> learners() {
        return ids(members & ~oldHalf & ~newHalf);
    }

    /** Returns the size of the smaller of the old and new voter sets. */
    public int votersMin() {
        return Math.min(Integer.bitCount(oldHalf), Integer.bitCount(newHalf));
    }

    /** Returns whether the nodes that pass the test are a majority of both the old and the new voters. */
    public boolean isQuorum(IntPredicate test) {
        int passed = 0;
        for (int node = 0; node < nextId; node++) {
            passed |= votes(node) && test.test(node) ? 1 << node : 0;
        }
        return 2 * Integer.bitCount(passed & oldHalf) > Integer.bitCount(oldHalf)
                && 2 * Integer.bitCount(passed & newHalf) > Integer.bitCount(newHalf);
    }

    public static List<Integer> ids(int set) {
        return IntStream.range(0, Integer.SIZE)
                .filter(node -> contains(set, node))
                .boxed()
                .toList();
    }

    private static boolean contains(int set, int node) {
        return (set >> node & 1) != 0;
    }

    @Override
    public String toString() {
        return "voters " + ids(oldHalf) + (isJoint() ? " and " + ids(newHalf) : "")
                + (learners().isEmpty() ? "" : ", learners " + learners()) + " (entry " + index + ")";
    }
}
