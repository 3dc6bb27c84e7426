package io.tenure.sim.invariants;

import io.tenure.protocol.proto.MemberCheck;
import io.tenure.replica.check.CheckFindings;
import io.tenure.sim.world.SimNode;

/**
 * The consistency check never reports a difference, because every store is a replay of the same log
 * ({@link StoreIsReplay}).
 */
public final class NoFalseAlarm extends Invariant {
    private int equalResults;

    /** A node has recorded the result of a check. */
    public void onResult(SimNode node, CheckFindings findings) {
        require(
                findings.differences() == 0,
                "{} reports that nodes {} have different data",
                node,
                findings.members(MemberCheck.State.DIFFERENT));
        equalResults += findings.members(MemberCheck.State.EQUAL).contains(node.id) ? 1 : 0;
    }

    /** How often a node was compared with others and found equal. */
    public int equalResults() {
        return equalResults;
    }
}
