package io.tenure.client.logic;

import io.tenure.client.logic.Result.Failed;
import io.tenure.client.logic.Result.Failure;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.TransferRequest;
import java.util.List;

/** Converts operations to requests, and replies to results and error messages. */
final class Outcomes {
    /** The most bytes of a request besides its keys, values, conditions and steps. */
    private static final int HEADER_BYTES_MAX = 64;

    private Outcomes() {}

    /** Returns the fields of a request other than its operation. */
    static ClientRequest.Builder envelope(Attempt attempt) {
        ClientRequest.Builder request = ClientRequest.newBuilder().setId(attempt.requestId());
        if (attempt.operation().forwardedFor != null) {
            request.setCaller(attempt.operation().forwardedFor);
        }
        if (attempt.confirmingNode() != null) {
            request.setConfirmingNode(attempt.confirmingNode().id);
        }
        return request;
    }

    static ClientRequest request(Attempt attempt) {
        Operation operation = attempt.operation();
        ClientRequest.Builder request = envelope(attempt);
        WriteId name = operation.writeId;
        request = switch (operation.kind) {
            case SET ->
                request.setSet(SetRequest.newBuilder()
                        .setSession(name.session())
                        .setBirthIndex(name.birthIndex())
                        .setNumber(name.number())
                        .setKey(operation.key)
                        .setValue(operation.value));
            case TRANSACTION -> request.setTransaction(transactionOf(operation));
            case PUBLISH ->
                request.setPublish(
                        operation.transaction == null
                                ? operation.publish
                                : operation.publish.toBuilder()
                                        .setTransaction(transactionOf(operation))
                                        .build());
            case GET_MANY ->
                request.setGetMany(GetManyRequest.newBuilder()
                        .addAllKeys(operation.keys)
                        .setMode(operation.mode)
                        .setLeastIndex(operation.leastIndex));
            case GET ->
                request.setGet(GetRequest.newBuilder()
                        .setKey(operation.key)
                        .setMode(operation.mode)
                        .setLeastIndex(operation.leastIndex)
                        .setAnyBytes(operation.anyBytes)
                        .setStalenessMillisMax(operation.stalenessMillisMax));
            case SCAN ->
                request.setScan(operation.rangeRequest.getScan().toBuilder()
                        .setMode(operation.mode)
                        .setLeastIndex(operation.leastIndex));
            case WATCH -> request.setWatch(operation.rangeRequest.getWatch());
            case HISTORY -> request.setHistory(operation.rangeRequest.getHistory());
            case OPEN_SESSION -> request.setOpenSession(OpenSessionRequest.getDefaultInstance());
            case STATUS ->
                request.setStatus(operation.status.toBuilder()
                        .addAllRoundTrips(operation.isProbe() ? operation.roundTrips : List.of()));
            case TRANSFER ->
                request.setTransfer(
                        operation.target == Operation.ANY
                                ? TransferRequest.getDefaultInstance()
                                : TransferRequest.newBuilder()
                                        .setTarget(operation.target)
                                        .build());
            case MEMBERS -> request.setMembers(operation.members);
            case CHECK -> request.setCheck(operation.check);
            case USERS -> request.setUsers(operation.users);
            case SCRIPT -> request.setScript(operation.script);
            case SET_BATCH, AWAIT_APPLIED, BACKUP, OPERATION_NOT_SET ->
                throw new IllegalArgumentException("no operation is of the kind " + operation.kind);
        };
        return request.build();
    }

    private static TransactionRequest.Builder transactionOf(Operation operation) {
        return operation.transaction.toBuilder()
                .setSession(operation.writeId.session())
                .setBirthIndex(operation.writeId.birthIndex())
                .setNumber(operation.writeId.number())
                .setResent(operation.uncertain > 1);
    }

    /** {@code index} is that of this operation, which differs from the reply's if several SETs share the reply. */
    static Result success(Operation operation, ClientReply reply, long index) {
        return switch (operation.kind) {
            case SET -> new Result.Written(reply.getNodeId(), reply.getTerm(), index);
            case TRANSACTION ->
                new Result.Evaluated(reply.getNodeId(), reply.getTerm(), reply.getIndex(), reply.getTransaction());
            case GET_MANY -> new Result.FoundMany(reply.getNodeId(), reply.getIndex(), reply.getVersionsList());
            case GET ->
                new Result.Found(
                        reply.getNodeId(),
                        reply.getTerm(),
                        reply.getIndex(),
                        reply.getFound() ? reply.getValue() : null,
                        reply.getAgeMillis(),
                        reply.getRevision());
            case SCAN, WATCH, HISTORY -> new Result.RangeRead(reply);
            case STATUS -> new Result.Status(reply.getStatus());
            case MEMBERS -> new Result.Members(reply);
            case CHECK -> new Result.Check(reply);
            case USERS -> new Result.Users(reply);
            case PUBLISH -> new Result.Published(reply);
            case SCRIPT -> new Result.Scripted(reply.getScript());
            case TRANSFER -> new Result.Transferred(reply.getLeaderId(), reply.getTerm());
            default -> throw new IllegalStateException("no result is defined for " + operation.kind);
        };
    }

    /**
     * Returns the final failure: unknown if {@link Operation#mayHaveEffect} is true and an attempt was not refused, and
     * otherwise not done. A membership request is always reported as not done, even though it may have taken effect.
     *
     * @param because why the client stopped trying
     * @param trouble the connection errors, used if the operation has recorded no cause of its own
     */
    static Failed failed(Operation operation, String because, String trouble) {
        if (operation.kind == OperationCase.STATUS) {
            String why = operation.lastCause == null ? "no response: " + because : operation.lastCause;
            return new Failed(Failure.NOT_DONE, operation.lastNode, operation.lastTerm, why, null);
        }
        boolean unknown = isUnknown(operation);
        String text = (unknown ? "outcome unknown: " : "not done: ")
                + because
                + (operation.sends == 0 ? ", never sent" : ", sent " + times(operation.sends))
                + "; "
                + (operation.lastCause == null ? trouble : operation.lastCause);
        return new Failed(
                unknown ? Failure.UNKNOWN : Failure.NOT_DONE,
                operation.lastNode,
                operation.lastTerm,
                text,
                unknown ? operation.writeId : null,
                operation.lastRefusal);
    }

    private static boolean isUnknown(Operation operation) {
        return operation.mayHaveEffect() && operation.uncertain > 0;
    }

    /** Returns the result of a refused transfer. It is unknown if an earlier attempt may have succeeded. */
    static Failed notTransferred(Operation operation, String reason) {
        return isUnknown(operation)
                ? failed(operation, reason, "")
                : new Failed(
                        Failure.NOT_DONE,
                        operation.lastNode,
                        operation.lastTerm,
                        "not done: " + reason,
                        null,
                        Outcome.NOT_TRANSFERRED);
    }

    /** Returns the result of an operation that was refused before anything was sent. */
    static Failed refused(Failure failure, String reason) {
        return new Failed(failure, -1, -1, reason, null);
    }

    /**
     * Returns the result of an invalid request. Except for a transfer, it is unknown if an earlier attempt may have
     * taken effect.
     */
    static Failed invalid(Operation operation, String reason) {
        if (operation.kind != OperationCase.TRANSFER && isUnknown(operation)) {
            return failed(operation, reason, "");
        }
        return new Failed(Failure.INVALID, operation.lastNode, operation.lastTerm, reason, null);
    }

    /**
     * Returns the result of a request that lacks permission. It is unknown if an earlier attempt may have taken effect.
     */
    static Failed denied(Operation operation, String reason) {
        if (!isUnknown(operation)) {
            return new Failed(Failure.INVALID, operation.lastNode, operation.lastTerm, reason, null, Outcome.DENIED);
        }
        String text = "outcome unknown: an earlier attempt may have taken effect, and its retry was denied: " + reason;
        return new Failed(
                Failure.UNKNOWN, operation.lastNode, operation.lastTerm, text, operation.writeId, Outcome.DENIED);
    }

    /**
     * Describes the node's limit that a validated operation exceeds, or returns null. A small transaction is not
     * checked again.
     */
    static String tooLongAt(Node node, Operation operation) {
        boolean isShort =
                operation.transaction != null && operation.transaction.getSerializedSize() <= node.valueBytesMax;
        return isShort ? null : tooLong(operation, node.keyBytesMax, node.valueBytesMax);
    }

    /** Why this node cannot be sent a script, or null if it can. */
    static String whyNoScriptAt(Node node, Operation operation) {
        return node.runsScripts
                ? tooLargeForFrame(operation, operation.script.getSerializedSize(), node.valueBytesMax)
                : node.name() + " does not run scripts";
    }

    /** Describes the limit that the operation exceeds, or returns null. A limit of 0 means unknown. */
    static String tooLong(Operation operation, int keyBytesMax, int valueBytesMax) {
        if (operation.transaction != null || operation.keys != null) {
            return valueBytesMax > 0 ? tooLarge(operation, valueBytesMax) : null;
        }
        if (keyBytesMax > 0 && operation.key.size() > keyBytesMax) {
            return "key of " + operation.key.size() + " bytes: the limit is " + keyBytesMax;
        }
        if (valueBytesMax > 0 && operation.value.size() > valueBytesMax) {
            return "value of " + operation.value.size() + " bytes: the limit is " + valueBytesMax;
        }
        return null;
    }

    /**
     * Returns why a transaction or a read of several keys is too large, or null. A node would disconnect on an
     * oversized frame.
     */
    private static String tooLarge(Operation operation, int valueBytesMax) {
        String wrong = operation.transaction == null
                ? null
                : Transactions.wrongWith(operation.transaction, Limits.KEY_BYTES_MAX, valueBytesMax);
        int bytes = operation.transaction == null
                ? GetManyRequest.newBuilder().addAllKeys(operation.keys).build().getSerializedSize()
                : operation.transaction.getSerializedSize();
        return wrong == null ? tooLargeForFrame(operation, bytes, valueBytesMax) : wrong;
    }

    private static String tooLargeForFrame(Operation operation, int bytes, int valueBytesMax) {
        int callerBytes = operation.forwardedFor == null ? 0 : operation.forwardedFor.getSerializedSize();
        int bytesMax = Limits.clientFrameBytesMax(valueBytesMax) - HEADER_BYTES_MAX - callerBytes;
        return bytes > bytesMax ? "request of " + bytes + " bytes in total: the limit is " + bytesMax : null;
    }

    /**
     * Explains an INVALID reply. An old node sees an unknown kind of request as an empty one, so its reason is
     * replaced.
     */
    static String whyInvalid(Operation operation, ClientReply reply) {
        if (!FixedReasons.isUnknownRequest(reply)) {
            return reply.getReason();
        }
        if (operation.kind == OperationCase.CHECK) {
            return "node " + reply.getNodeId()
                    + " leads, and runs an old version that has no consistency check; upgrade all nodes first";
        }
        if (operation.kind == OperationCase.USERS) {
            return "node " + reply.getNodeId() + " runs an old version that has no users; upgrade all nodes first";
        }
        return "node " + reply.getNodeId()
                + (operation.kind == OperationCase.MEMBERS
                        ? " runs an old version that cannot list or change members; upgrade all nodes first"
                        : " runs an old version that supports only SET and GET of one key;"
                                + " this operation is refused until all nodes are upgraded");
    }

    /** Describes a reply other than DONE, for an error message. */
    static String explain(Node node, ClientReply reply) {
        String who = node.name() + " (term " + reply.getTerm() + ") ";
        boolean addsNothing = reply.getReason().isEmpty()
                || reply.getReason().equals("node " + reply.getNodeId() + " is not the leader");
        String more = addsNothing ? "" : ": " + reply.getReason();
        return switch (reply.getOutcome()) {
            case NOT_LEADER ->
                who
                        + (reply.getLeaderId() < 0
                                ? "is not the leader and knows no leader"
                                : "is not the leader; it reports node " + reply.getLeaderId() + " as the leader")
                        + more;
            case NO_LEASE -> who + "is the leader but has no valid lease" + more;
            case BUSY -> who + "is busy" + more;
            case DISK_FULL -> who + "is not accepting writes" + more;
            case NOT_CURRENT -> who + "has data that is too stale for this read" + more;
            case NOT_TRANSFERRED -> who + "did not transfer leadership" + more;
            case INVALID -> who + "rejected the request as invalid" + more;
            // Omit the node's reason, which could contradict the outcome that the client reports.
            case UNKNOWN -> who + "lost leadership before it could respond";
            case SESSION_EXPIRED -> who + "no longer knows the client's session";
            case NUMBER_TOO_OLD -> who + "no longer remembers this request ID, because it is too old";
            default -> who + "responded with " + reply.getOutcome() + more;
        };
    }

    static String millis(long nanos) {
        return nanos / 1_000_000 + " ms";
    }

    private static String times(int count) {
        return count == 1 ? "once" : count + " times";
    }
}
