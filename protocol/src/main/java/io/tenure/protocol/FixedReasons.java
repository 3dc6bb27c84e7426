package io.tenure.protocol;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The error reasons that are part of the wire protocol. Released nodes and clients compare them to decide what to do,
 * so they must never be reworded. Do not add to them: give a new refusal a code in the reply instead.
 */
public final class FixedReasons {
    /** Begins the reason for a request whose operation the node does not know. */
    public static final String NO_OPERATION = "a request needs an operation";

    /** Begins the reason for a request for the past whose query the node does not know. */
    public static final String NO_HISTORY_QUERY = "a history request needs a query";

    /** Refuses messages while a member runs version 0.2.0. The sender then publishes them itself. */
    public static final String NOT_ORDERED = "the leader does not order messages until all nodes are upgraded";

    private static final String NEEDS_FORMAT_2 = "data are refused until";

    private static final String UNKNOWN_STEP = "a step of kind \\d+ is not known$";
    private static final String KEY_LIMIT = "a key of \\d+ bytes; at most (\\d{1,9}) ";

    private FixedReasons() {}

    /** Whether the node's version does not know a step of the transaction, as version 0.1.0 does for RENAME. */
    public static boolean isUnknownStep(String reason) {
        return Pattern.compile(UNKNOWN_STEP).matcher(reason).find();
    }

    /** Returns the limit from the refusal of a long key. Up to version 0.4.0, the handshake does not announce it. */
    public static OptionalInt keyBytesMaxIn(String reason) {
        Matcher limit = Pattern.compile(KEY_LIMIT).matcher(reason);
        return limit.lookingAt() ? OptionalInt.of(Integer.parseInt(limit.group(1))) : OptionalInt.empty();
    }

    /** Whether the node's version does not know this kind of request. */
    public static boolean isUnknownRequest(ClientReply reply) {
        return reply.getOutcome() == Outcome.INVALID
                && (reply.getReason().startsWith(NO_OPERATION)
                        || reply.getReason().startsWith(NO_HISTORY_QUERY));
    }

    /** The usual reason of a redirect. Clients leave it out of their own message, which says the same. */
    public static String notLeader(int nodeId) {
        return "node " + nodeId + " is not the leader";
    }

    public static boolean isNotOrdered(String reason) {
        return reason.equals(NOT_ORDERED);
    }

    /** Refuses a request because the cluster stays in format 1 until the condition is met. */
    public static String needsFormat2(String condition) {
        return "deletes, conditions, counters, transactions and binary (non-UTF-8) " + NEEDS_FORMAT_2 + " " + condition;
    }

    public static boolean isNeedsFormat2(String reason) {
        return reason.contains(NEEDS_FORMAT_2);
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
