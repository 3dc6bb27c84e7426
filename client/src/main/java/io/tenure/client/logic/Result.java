package io.tenure.client.logic;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.TransactionReply;
import java.util.List;

/** What became of an operation. */
public sealed interface Result {
    /**
     * The write is done.
     *
     * @param node id of the node that said so
     * @param term of that node then
     * @param index of the write in the log
     */
    record Written(int node, long term, long index) implements Result {}

    /**
     * The read is done.
     *
     * @param value null if the key is absent
     * @param index nothing after it is in the answer; a session that waits for it never goes back
     * @param ageMillis how old the data were at most; 0 if the read is linearizable, -1 if it is not known
     */
    record Found(int node, long term, long index, ByteString value, long ageMillis, long revision) implements Result {}

    /** A read of many keys is done; {@code index} as of {@link Found}. */
    record FoundMany(int node, long index, List<KeyVersion> versions) implements Result {}

    /** A scan or a watch is answered. */
    record Spanned(ClientReply reply) implements Result {}

    /** A transaction is over, whether it held or not, and no copy of it can take effect any more. */
    record Judged(int node, long term, long index, TransactionReply reply) implements Result {}

    /** A node's view of itself. */
    record Status(NodeStatus status) implements Result {}

    /** The leader's response to a request about the members. */
    record Members(ClientReply reply) implements Result {}

    /** The leader's response to a request about users. */
    record Users(ClientReply reply) implements Result {}

    /** The leader's response to a request for a consistency check. */
    record Check(ClientReply reply) implements Result {}

    /** The leader has run a script, or has given up on it. */
    record Scripted(ScriptReply reply) implements Result {}

    /** The leader has served a request to publish messages. */
    record Published(ClientReply reply) implements Result {}

    /** The node leads. */
    record Transferred(int leader, long term) implements Result {}

    /**
     * No success is known.
     *
     * @param node id of the node that answered last, or -1
     * @param term of that answer, or -1
     * @param reason for a person
     * @param writeId how to ask again; null unless the outcome is unknown
     * @param refusal what the last attempt was answered; unspecified if it was not
     * @param isClusterGone whether another cluster has taken the place of the client's
     */
    record Failed(
            Failure failure,
            int node,
            long term,
            String reason,
            WriteId writeId,
            Outcome refusal,
            boolean isClusterGone)
            implements Result {
        public Failed(Failure failure, int node, long term, String reason, WriteId writeId, Outcome refusal) {
            this(failure, node, term, reason, writeId, refusal, false);
        }

        Failed withClusterGone() {
            return new Failed(failure, node, term, reason, writeId, refusal, true);
        }

        /** Where no node has refused. */
        public Failed(Failure failure, int node, long term, String reason, WriteId writeId) {
            this(failure, node, term, reason, writeId, Outcome.OUTCOME_UNSPECIFIED);
        }
    }

    /** The two ways of not knowing success, and the one of asking the impossible. */
    enum Failure {
        /** Certainly not done, and will not be: each attempt was refused before an append, or there was none. */
        NOT_DONE,
        /** The write may have taken effect, or may still. */
        UNKNOWN,
        /** Certainly not done: no node would take it, or the caller is denied, which {@link Failed#refusal} then says. */
        INVALID
    }
}
