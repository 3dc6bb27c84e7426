package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a repair can still succeed. It cannot once <em>every</em> other member has said that it lacks the
 * data, none has or can take a suitable snapshot, and the intact members are too few to continue without this node.
 * While any peer is unreachable, the repair keeps waiting.
 *
 * @param lowestSnapshotIndex the index that a snapshot must reach to help
 * @param peers all other members
 */
record RepairFeasibility(MissingData need, long lowestSnapshotIndex, List<RepairPeer> peers, RepairMembers members) {
    boolean isHopeless() {
        Set<Integer> intact = new HashSet<>();
        for (RepairPeer peer : peers) {
            RepairMessage.Reply refusal = peer.refusal();
            if (refusal == null || (!(need instanceof MissingData.Majority) && canSendSnapshot(refusal))) {
                return false;
            }
            if (!(refusal.copy().damaged() && refusal.copy().repairing())) {
                intact.add(peer.id);
            }
        }
        return !members.areQuorumWithoutSelf(intact::contains);
    }

    /** Whether the peer has a recent enough snapshot, or has committed enough entries to take one. */
    private boolean canSendSnapshot(RepairMessage.Reply reply) {
        boolean canMake = !reply.copy().repairing() && reply.commitIndex() >= lowestSnapshotIndex;
        return canMake || reply.copy().snapshotIndex() >= lowestSnapshotIndex;
    }

    /** Describes each peer's response, for the operator. */
    String responses() {
        StringBuilder text = new StringBuilder();
        for (RepairPeer peer : peers) {
            text.append(text.isEmpty() ? "" : "; ")
                    .append("node ")
                    .append(peer.id)
                    .append(": ")
                    .append(response(peer));
        }
        return text.toString();
    }

    private String response(RepairPeer peer) {
        RepairMessage.Reply refusal = peer.refusal();
        if (refusal == null) {
            return peer.unanswered() > 0 ? "no response yet" : "has not been asked yet";
        } else if (refusal.copy().damaged() && refusal.copy().repairing()) {
            return "its copy is corrupt too";
        } else if (need instanceof MissingData.Majority) {
            return refusal.copy().repairing()
                    ? "is repairing its own files"
                    : refusal.copy().damaged() ? "has not rejoined yet" : "is healthy";
        } else if (!(need instanceof MissingData.Entries entries)) {
            return "has no snapshot that is recent enough";
        } else if (!peer.lacksEntries()) {
            return "has an entry at that index, but it can't be verified as the same entry";
        } else {
            return refusal.copy().snapshotIndex() >= entries.firstIndex()
                    ? "has only a snapshot, up to entry " + refusal.copy().snapshotIndex()
                            + ", and this node's log continues to entry " + lowestSnapshotIndex
                    : "its log ends before that entry";
        }
    }

    /** Explains to the operator why the repair cannot succeed. */
    String reason() {
        if (!(need instanceof MissingData.Majority)) {
            return "No member can provide " + wanted() + ": " + responses();
        }
        String cause = members.othersLead()
                ? "too few intact members are left to restore them"
                : "the other voters can't elect a leader to restore them without this node";
        return "The lost data may include acknowledged writes, and " + cause + ": " + responses();
    }

    /** Describes the missing data, for the operator. */
    String wanted() {
        if (need instanceof MissingData.Majority) {
            return "a majority of other members with intact files, because this"
                    + " node can't determine which writes it had acknowledged";
        }
        if (need instanceof MissingData.Entries entries) {
            return entries.firstIndex() == entries.lastIndex()
                    ? "entry " + entries.firstIndex()
                    : "entries " + entries.firstIndex() + " to " + entries.lastIndex();
        }
        return "a snapshot that reaches entry " + lowestSnapshotIndex;
    }
}
