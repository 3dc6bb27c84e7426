package io.tenure.cluster;

import io.tenure.protocol.HostPort;
import java.util.List;
import java.util.SortedMap;

/**
 * This node and its peers.
 *
 * @param peerAddresses the addresses of the peers; this node's own entry is not used
 * @param known shared by the peer server and the outgoing connections
 * @param members the IDs of all members, including this node, in ascending order
 * @param listedIn the file that lists the members, for error messages
 */
public record Membership(
        NodeIdentity self,
        SortedMap<Integer, HostPort> peerAddresses,
        KnownPeers known,
        List<Integer> members,
        String listedIn) {
    /** Why a peer that states these members can't be spoken with, or null. Who states none is of an older release. */
    public String objectionTo(int peer, List<Integer> stated) {
        if (stated.isEmpty() || stated.equals(members)) {
            return null;
        }
        return "node " + peer + " has members " + stated + " in its settings, but node " + self.nodeId() + " has "
                + members + " in " + listedIn + ". Two different lists could elect two leaders. To recover: give"
                + " all nodes the list that the cluster was created with";
    }
}
