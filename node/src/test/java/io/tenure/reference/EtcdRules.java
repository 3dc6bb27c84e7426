package io.tenure.reference;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The requests that etcd refuses in any state. Each method returns the first error, if there is one. */
public final class EtcdRules {
    private static final int OPERATIONS_MAX = 1024;
    private static final int WRITE_BYTES_MAX = 3 << 19;
    private static final long LEASE_SECONDS_MAX = 9_000_000_000L;

    /** The writes of a list of operations, including those of nested Txns. */
    private static final class Writes {
        private final Set<ByteString> puts = new HashSet<>();
        private final List<DeleteRangeRequest> deletes = new ArrayList<>();
        private boolean hasDuplicate;

        Writes(List<RequestOp> operations) {
            operations.stream()
                    .filter(RequestOp::hasRequestDeleteRange)
                    .forEach(op -> deletes.add(op.getRequestDeleteRange()));
            operations.stream().filter(RequestOp::hasRequestTxn).forEach(op -> addNested(op.getRequestTxn()));
            operations.stream()
                    .filter(RequestOp::hasRequestPut)
                    .forEach(op -> addPut(op.getRequestPut().getKey()));
        }

        private void addNested(TxnRequest txn) {
            Writes success = new Writes(txn.getSuccessList());
            Writes failure = new Writes(txn.getFailureList());
            hasDuplicate |= success.hasDuplicate || failure.hasDuplicate;
            success.puts.addAll(failure.puts);
            success.puts.forEach(this::addPut);
            deletes.addAll(success.deletes);
            deletes.addAll(failure.deletes);
        }

        /** etcd takes the end of a range literally here, so a range without an end contains nothing. */
        private void addPut(ByteString key) {
            hasDuplicate |= !puts.add(key)
                    || deletes.stream()
                            .anyMatch(delete -> !delete.getRangeEnd().equals(Store.ZERO_BYTE)
                                    && Store.selects(delete.getKey(), delete.getRangeEnd(), key));
        }
    }

    private EtcdRules() {}

    public static Optional<EtcdReply> refusal(Message request) {
        if (request instanceof LeaseGrantRequest grant && grant.getTTL() > LEASE_SECONDS_MAX) {
            return Optional.of(EtcdReply.refusal("OUT_OF_RANGE", "too large lease TTL"));
        }
        return refusal(request, OPERATIONS_MAX)
                .or(() -> request instanceof TxnRequest txn ? duplicates(txn) : Optional.empty())
                .or(() -> invalidIf(
                        request.getSerializedSize() > WRITE_BYTES_MAX && canWrite(request), "request is too large"));
    }

    /** Whether a request has a put or a delete in any branch. */
    public static boolean canWrite(Message request) {
        return request instanceof TxnRequest txn
                ? operations(txn).anyMatch(EtcdRules::canWrite)
                : request instanceof PutRequest || request instanceof DeleteRangeRequest;
    }

    /** Whether a node may respond without asking the leader. */
    public static boolean isSerializable(Message request) {
        return request instanceof TxnRequest txn
                ? operations(txn).allMatch(each -> each instanceof RangeRequest && isSerializable(each))
                : request instanceof RangeRequest range && range.getSerializable();
    }

    /** Returns the requests of both branches. An operation without a request stands for itself. */
    public static Stream<Message> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .map(EtcdRules::requestOf);
    }

    public static Message requestOf(RequestOp op) {
        return op.getAllFields().values().stream()
                .map(Message.class::cast)
                .findAny()
                .orElse(op);
    }

    private static Optional<EtcdReply> refusal(Message request, int operationsMax) {
        return switch (request) {
            case RangeRequest range -> missing(range.getKey());
            case PutRequest put ->
                missing(put.getKey())
                        .or(() -> invalidIf(
                                put.getIgnoreValue() && !put.getValue().isEmpty(), "value is provided"))
                        .or(() -> invalidIf(put.getIgnoreLease() && put.getLease() != 0, "lease is provided"));
            case DeleteRangeRequest delete -> missing(delete.getKey());
            case TxnRequest txn -> {
                int count = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
                yield invalidIf(count > operationsMax, "too many operations in txn request")
                        .or(() -> txn.getCompareList().stream()
                                .flatMap(each -> missing(each.getKey()).stream())
                                .findFirst())
                        .or(() -> operations(txn)
                                .flatMap(each -> refusal(each, operationsMax - count).stream())
                                .findFirst());
            }
            default -> invalidIf(request instanceof RequestOp, "key not found");
        };
    }

    private static Optional<EtcdReply> duplicates(TxnRequest txn) {
        return new Writes(txn.getSuccessList()).hasDuplicate || new Writes(txn.getFailureList()).hasDuplicate
                ? Optional.of(EtcdReply.DUPLICATE_KEY)
                : Optional.empty();
    }

    private static Optional<EtcdReply> missing(ByteString key) {
        return invalidIf(key.isEmpty(), "key is not provided");
    }

    private static Optional<EtcdReply> invalidIf(boolean isInvalid, String text) {
        return isInvalid ? Optional.of(EtcdReply.invalid(text)) : Optional.empty();
    }

    /** Returns why a stream whose watches have these IDs refuses another, or an empty text. */
    public static String refusal(WatchCreateRequest watch, Set<Long> ids) {
        ByteString start = watch.getKey().isEmpty() ? Store.ZERO_BYTE : watch.getKey();
        if (watch.getStartRevision() < 0) {
            return "etcdserver: mvcc: required revision has been compacted";
        } else if (!Store.selects(start, watch.getRangeEnd(), start)) {
            return "mvcc: watcher range is empty";
        }
        return watch.getWatchId() != 0 && ids.contains(watch.getWatchId())
                ? "mvcc: duplicate watch ID provided on the WatchStream"
                : "";
    }
}
