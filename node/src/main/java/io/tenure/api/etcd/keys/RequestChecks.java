package io.tenure.api.etcd.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.model.request.KeyInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Refuses the requests for keys that are invalid in any state, with etcd's errors and in its order. */
final class RequestChecks {
    /** The most comparisons of a Txn, and the most operations of a branch. Nested ones share what is left. */
    private static final int OPERATIONS_MAX = 1024;

    /** The comparisons and operations of all branches together. */
    private static final int ALL_OPERATIONS_MAX = 4 * OPERATIONS_MAX;

    /** The puts and deletes among them, because each put is compared with each delete. */
    private static final int WRITES_MAX = 2 * OPERATIONS_MAX;

    /** etcd's limit on a write includes the envelope of its log entry. */
    private static final int ENVELOPE_BYTES = 17;

    /** A put or a delete, and the branches that lead to it. */
    private record Write(KeyInterval keys, Branch branch) {}

    /** A branch of the Txn with this number, and the branch that contains that Txn, or null. */
    private record Branch(Branch parent, int depth, int txn, boolean isSuccess) {
        /** Whether no run takes both branches. */
        static boolean exclude(Branch a, Branch b) {
            while (a != null && b != null && a.txn != b.txn) {
                if (a.depth > b.depth) {
                    a = a.parent;
                } else {
                    b = b.parent;
                }
            }
            return a != null && b != null && a.isSuccess != b.isSuccess;
        }
    }

    private final List<Write> puts = new ArrayList<>();
    private final Map<ByteString, List<Write>> putsByKey =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final List<Write> deletes = new ArrayList<>();
    private int operations;

    private RequestChecks() {}

    static void check(RangeRequest range) {
        requireKey(range.getKey());
        if (range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED
                || range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED) {
            throw EtcdException.invalid("invalid sort option");
        }
    }

    static void check(PutRequest put) {
        requireKey(put.getKey());
        if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
            throw EtcdException.invalid("value is provided");
        } else if (put.getIgnoreLease() && put.getLease() != 0) {
            throw EtcdException.invalid("lease is provided");
        }
    }

    static void requireKey(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdException.invalid("key is not provided");
        }
    }

    static void checkSize(Message write, int bytesMax) {
        if (write.getSerializedSize() > bytesMax - ENVELOPE_BYTES) {
            throw EtcdException.invalid("request is too large");
        }
    }

    static void check(TxnRequest txn) {
        RequestChecks checks = new RequestChecks();
        checks.checkOperations(txn, OPERATIONS_MAX);
        checks.checkWrites(txn, null);
    }

    private void checkOperations(TxnRequest txn, int countMax) {
        int count = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        operations += txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount();
        if (count > countMax || operations > ALL_OPERATIONS_MAX) {
            throw tooManyOperations();
        }
        txn.getCompareList().forEach(compare -> requireKey(compare.getKey()));
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp op : branch) {
                switch (op.getRequestCase()) {
                    case REQUEST_RANGE -> check(op.getRequestRange());
                    case REQUEST_PUT -> check(op.getRequestPut());
                    case REQUEST_DELETE_RANGE ->
                        requireKey(op.getRequestDeleteRange().getKey());
                    case REQUEST_TXN -> checkOperations(op.getRequestTxn(), countMax - count);
                    case REQUEST_NOT_SET -> throw EtcdException.keyNotFound();
                }
            }
        }
    }

    /** One log entry changes a key only once, so no run may put a key that it also puts or deletes elsewhere. */
    private void checkWrites(TxnRequest txn, Branch parent) {
        int number = operations++;
        int depth = parent == null ? 0 : parent.depth() + 1;
        checkWrites(txn.getSuccessList(), new Branch(parent, depth, number, true));
        checkWrites(txn.getFailureList(), new Branch(parent, depth, number, false));
    }

    private void checkWrites(List<RequestOp> ops, Branch branch) {
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                checkWrites(op.getRequestTxn(), branch);
            } else if (op.hasRequestPut()) {
                Write put = new Write(RequestedKeys.of(op.getRequestPut().getKey(), ByteString.EMPTY), branch);
                List<Write> ofKey = putsByKey.computeIfAbsent(op.getRequestPut().getKey(), key -> new ArrayList<>(1));
                ofKey.forEach(other -> requireApart(put, other));
                ofKey.add(put);
                deletes.forEach(delete -> requireApart(put, delete));
                puts.add(put);
            } else if (op.hasRequestDeleteRange()) {
                DeleteRangeRequest request = op.getRequestDeleteRange();
                Write delete = new Write(RequestedKeys.of(request.getKey(), request.getRangeEnd()), branch);
                puts.forEach(put -> requireApart(put, delete));
                deletes.add(delete);
            }
            if (puts.size() + deletes.size() > WRITES_MAX) {
                throw tooManyOperations();
            }
        }
    }

    private static EtcdException tooManyOperations() {
        return EtcdException.invalid("too many operations in txn request");
    }

    private static void requireApart(Write put, Write other) {
        if (other.keys().contains(put.keys().start()) && !Branch.exclude(put.branch(), other.branch())) {
            throw EtcdException.invalid("duplicate key given in txn request");
        }
    }
}
