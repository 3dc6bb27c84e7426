package io.tenure.protocol;

/**
 * The error reasons that are part of the wire protocol. Released nodes and clients compare them to decide what to do,
 * so they must never be reworded. Do not add to them: give a new refusal a code in the reply instead.
 */
public final class FixedReasons {
    private FixedReasons() {}

    /** The usual reason of a redirect. Clients leave it out of their own message, which says the same. */
    public static String notLeader(int nodeId) {
        return "node " + nodeId + " is not the leader";
    }

    /** Refuses a connection to a node that has found no cluster. If all nodes say so, they may found one. */
    public static String neverJoined(String clusterId) {
        return "this node has no data, and is waiting to join cluster \"" + clusterId + '"';
    }

    /** Whether the message of a failed connection ends with {@link #neverJoined}. */
    public static boolean isNeverJoined(String message, String clusterId) {
        return message.endsWith(neverJoined(clusterId));
    }

    /** Refuses a connection to a node that has found its cluster, but does not serve yet. */
    public static String joining(String clusterId) {
        return "this node is joining cluster \"" + clusterId + '"';
    }

    /** Whether the message of a failed connection ends with {@link #neverJoined} or {@link #joining}. */
    public static boolean isUnjoined(String message, String clusterId) {
        return isNeverJoined(message, clusterId) || message.endsWith(joining(clusterId));
    }
}
