package io.tenure.client.logic;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.ForwardedCaller;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.RoundTrip;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UsersRequest;
import java.util.ArrayList;
import java.util.List;

/** One operation under way. Its timer is the next of: deadline, end of the attempt, end of a back-off. */
final class Operation {
    enum State {
        /** A write that waits for a session, or for room in the session's window. */
        UNNUMBERED,
        /** Waits for a leader to send it to. */
        READY,
        IN_FLIGHT,
        /** Its caller stopped waiting before it was sent. */
        LEFT,
        /** Was told to come again later. */
        DELAYED,
        ENDED
    }

    /** Whichever node can best take over. */
    static final int ANY = -1;

    final long id;
    /** As the wire names it. */
    final OperationCase kind;

    final ByteString key;
    final ByteString value;
    /** A LEASE read becomes a FOLLOWER read if it goes to the holder of a read lease. Both are linearizable. */
    ReadMode mode;

    /** The holder that such a read is sent to first; otherwise null. */
    Node holder;

    final long startedAtNanos;
    final long deadlineNanos;

    /** Whether it changes a key. */
    boolean isWrite;

    /** Of a write: whether the user asks for it again, under the name that it had when its outcome was unknown. */
    boolean isAsked;

    /** Of a write: whether it has moved to a new session because it was denied, which it does only once. */
    boolean hasLeftDeniedSession;

    /** Of a transaction: conditions and steps, without a name. */
    TransactionRequest transaction;

    /** Of a scan or a watch: all of it but its id. */
    ClientRequest ofSpan;

    /** The request, if this operation lists or changes the members. */
    MembersRequest members;

    /** The request, if this operation lists or changes users. */
    UsersRequest users;

    /** The request, if this operation starts or polls a consistency check. */
    CheckRequest check;
    /** The request, if this operation hands a script to the leader. */
    ScriptRequest script;

    /** The request, if this operation publishes messages. */
    PublishRequest publish;

    /** Whether it has an effect that the log does not record under a request ID, so that a retry would repeat it. */
    boolean isUnrepeatable;

    /** Of a read of many. */
    List<ByteString> keys;

    /** Of a read of one key: whether it takes what is no UTF-8. */
    boolean anyBytes;

    /** Of a transfer: node that is to lead, or {@link #ANY}. */
    int target = ANY;

    /** Of a read of a session: what the answer must reflect. */
    long leastIndex;
    /** Of a bounded read. */
    long stalenessMillisMax;
    /** Of a read that any node may answer: positions of those that could not, since all were tried last. */
    private long triedNodes;
    /** Of a question for the status. */
    StatusRequest status = StatusRequest.getDefaultInstance();

    /** Of a probe: what the node is told of the distances measured so far. Null for all others. */
    List<RoundTrip> roundTrips;

    /** Whether it is a probe that only fetches the member list, and does not count as a measurement. */
    boolean isRefresh;

    /** The Redis or HTTP client that a node sends it for, or null. */
    ForwardedCaller forwardedFor;

    State state = State.READY;
    /** Null until numbered. */
    WriteId writeId;
    /** Of a write: who is told its name, or null. */
    Caller caller;
    /** Attempts that may still be answered, the one waited for among them. */
    final List<Attempt> attempts = new ArrayList<>(1);
    /** The attempt whose time-out is running, or null. */
    Attempt current;
    /** Attempts of a write or transfer that may have taken effect: sent, and not answered by a refusal. */
    int uncertain;
    /** Attempts made. */
    int sends;
    /** Answers in a row that said "later". */
    int refusals;

    int lastNode = -1;
    long lastTerm = -1;
    String lastCause;
    Outcome lastRefusal = Outcome.OUTCOME_UNSPECIFIED;

    // Only Timers changes these.
    boolean hasTimer;
    long timerNanos;
    Timers.SortedList timerList;
    Operation previousTimer;
    Operation nextTimer;

    Operation(
            long id,
            OperationCase kind,
            ByteString key,
            ByteString value,
            ReadMode mode,
            long startedAtNanos,
            long deadlineNanos) {
        this.id = id;
        this.kind = kind;
        this.key = key;
        this.value = value;
        this.mode = mode;
        this.startedAtNanos = startedAtNanos;
        this.deadlineNanos = deadlineNanos;
    }

    /** Whether it is the client's own, to measure a round trip: nobody is told of its outcome. */
    boolean isProbe() {
        return roundTrips != null;
    }

    /** The unanswered attempt on the node's connection, or null. */
    Attempt attemptAt(Node node) {
        for (int i = attempts.size() - 1; i >= 0; i--) {
            if (attempts.get(i).node() == node) {
                return attempts.get(i);
            }
        }
        return null;
    }

    /** Whether it is a write that may yet get another name. */
    boolean isRenamable() {
        return isWrite && !isAsked && uncertain == 0;
    }

    /** Whether an attempt that got no response may have changed something. */
    boolean mayHaveEffect() {
        return isWrite
                || isUnrepeatable
                || kind == OperationCase.TRANSFER
                || (users != null && (users.hasPut() || users.hasRemove()));
    }

    boolean isRead() {
        return kind == OperationCase.GET || kind == OperationCase.GET_MANY || ofSpan != null;
    }

    /** A watch is neither: it goes on after a poll has failed. */
    boolean isReadOrWrite() {
        return publish != null || isWrite || script != null || (isRead() && kind != OperationCase.WATCH);
    }

    /** How long a node may rightly keep it unanswered. */
    long waitNanos() {
        return kind == OperationCase.WATCH ? ofSpan.getWatch().getWaitMillis() * 1_000_000L : 0;
    }

    /** Whether any node may answer. */
    boolean isLocal() {
        return isRead() && mode != ReadMode.LEASE && mode != ReadMode.QUORUM;
    }

    void tried(Node node) {
        triedNodes |= 1L << node.position;
    }

    boolean hasTried(Node node) {
        return (triedNodes & 1L << node.position) != 0;
    }

    boolean hasTriedAny() {
        return triedNodes != 0;
    }

    /** Whether it has never had to wait, as it does once all nodes are tried. */
    boolean isInFirstRound() {
        return refusals == 0;
    }

    void forgetTried() {
        triedNodes = 0;
    }

    /**
     * Whether it must not be tried again once an attempt has got lost: to have any other node lead, twice, would move leadership
     * twice, and a script or a message has no request ID that would keep it from taking effect twice.
     */
    boolean isOnce() {
        return kind == OperationCase.STATUS
                || ((isUnrepeatable || (kind == OperationCase.TRANSFER && target == ANY)) && uncertain > 0);
    }

    /** Whether an attempt may take as long as the operation. */
    boolean isPatient() {
        return kind == OperationCase.STATUS || kind == OperationCase.TRANSFER || isUnrepeatable;
    }

    /** Every operation passes through sets, and the JVM is slow to give an object its identity hash. */
    @Override
    public int hashCode() {
        return Long.hashCode(id);
    }

    void note(int node, long term, String cause) {
        lastNode = node;
        lastTerm = term;
        lastCause = cause;
        lastRefusal = Outcome.OUTCOME_UNSPECIFIED;
    }
}
