package io.tenure.explore;

import io.tenure.raft.Configuration;
import io.tenure.raft.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The one change of members that a scope allows. Nodes that vote in neither the old nor the new configuration are
 * learners. Sets of nodes are bits, by ID.
 */
enum MemberChange {
    NONE(0b111, 0b111),
    /** From node 0 to all three. Nodes 1 and 2 are a new majority without any old voter. */
    GROW(0b001, 0b111),
    /** From all three to node 2. Nodes 0 and 1 are an old majority without any new voter. */
    SHRINK(0b111, 0b100),
    /** Node 2 replaces node 0, and node 1 remains a voter. */
    REPLACE(0b011, 0b110);

    private final int oldVoters;
    private final int newVoters;

    MemberChange(int oldVoters, int newVoters) {
        this.oldVoters = oldVoters;
        this.newVoters = newVoters;
    }

    Configuration before(boolean hasHolder) {
        return configuration(oldVoters, hasHolder);
    }

    Configuration joint(boolean hasHolder) {
        return configuration(newVoters, hasHolder);
    }

    private Configuration configuration(int newHalf, boolean hasHolder) {
        List<Member> members = new ArrayList<>();
        for (int id = 0; id < Scope.NODES; id++) {
            boolean isNew = (newHalf >> id & 1) != 0;
            Member.Role role = (oldVoters >> id & 1) != 0
                    ? (isNew ? Member.Role.VOTER : Member.Role.OUTGOING)
                    : (isNew ? Member.Role.INCOMING : Member.Role.LEARNER);
            members.add(new Member(id, role, "peer:1", "client:1", "", 0, 0, hasHolder && id == Scope.HOLDER));
        }
        return Configuration.founding(members);
    }

    /**
     * Whether the nodes are a quorum of the newest configuration in a log. It does not use the arithmetic that is being
     * checked.
     */
    boolean isQuorum(int nodes, long log) {
        boolean isFinal = Entries.has(log, Entries.FINAL);
        return (isFinal || isMajority(nodes, oldVoters))
                && (!Entries.has(log, Entries.JOINT) || isMajority(nodes, newVoters));
    }

    private static boolean isMajority(int nodes, int voters) {
        return 2 * Integer.bitCount(nodes & voters) > Integer.bitCount(voters);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
