package io.tenure.api.etcd.keys;

import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.state.PastRevisions;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Comparisons;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.ArrayList;
import java.util.List;

/** Translates a Txn into the native transaction that the leader evaluates. That has no Ranges. */
final class TxnSteps {
    private static final Comparison ALWAYS = versionAbove(-1);
    private static final Comparison IF_PRESENT = versionAbove(0);
    private static final Comparison NEVER = versionAbove(Long.MAX_VALUE);

    private final PastRevisions past;
    private final List<KeyStep> steps = new ArrayList<>();

    private TxnSteps(PastRevisions past) {
        this.past = past;
    }

    static TransactionRequest of(TxnRequest txn, PastRevisions past) {
        TxnSteps translation = new TxnSteps(past);
        translation.add(txn);
        return TransactionRequest.newBuilder().addAllSteps(translation.steps).build();
    }

    private void add(TxnRequest txn) {
        KeyStep.Builder branch = KeyStep.newBuilder().setKind(StepKind.IF);
        txn.getCompareList().forEach(compare -> branch.addConditions(condition(compare)));
        int at = steps.size();
        steps.add(null);
        txn.getSuccessList().forEach(this::add);
        int elseAt = steps.size();
        txn.getFailureList().forEach(this::add);
        steps.set(
                at,
                branch.setThenCount(elseAt - at - 1)
                        .setElseCount(steps.size() - elseAt)
                        .build());
    }

    private void add(RequestOp op) {
        if (op.hasRequestTxn()) {
            add(op.getRequestTxn());
        } else if (op.hasRequestPut()) {
            PutRequest put = op.getRequestPut();
            steps.add(KeyStep.newBuilder()
                    .setKind(StepKind.PUT)
                    .setKey(put.getKey())
                    .setValue(put.getValue())
                    .setLease(put.getLease())
                    .setKeepsValue(put.getIgnoreValue())
                    .setKeepsLease(put.getIgnoreLease())
                    .build());
        } else if (op.hasRequestDeleteRange()) {
            addDelete(keysOf(op.getRequestDeleteRange()));
        } else if (past.refusal(op.getRequestRange()) != null) {
            steps.add(KeyStep.newBuilder().setKind(StepKind.FAIL).build());
        }
    }

    /** A delete of an empty range has no step. */
    private void addDelete(KeyInterval keys) {
        KeySpan span = RequestedKeys.spanOf(keys);
        KeyStep.Builder step = KeyStep.newBuilder().setKey(span.getStart());
        if (keys.isOneKey()) {
            steps.add(step.setKind(StepKind.DELETE).build());
        } else if (!keys.isEmpty()) {
            steps.add(step.setKind(StepKind.DELETE_RANGE).setEnd(span.getEnd()).build());
        }
    }

    static KeyInterval keysOf(DeleteRangeRequest delete) {
        return RequestedKeys.of(delete.getKey(), delete.getRangeEnd());
    }

    private static KeyCondition condition(Compare compare) {
        KeyInterval keys = RequestedKeys.of(compare.getKey(), compare.getRangeEnd());
        Comparison test = comparison(compare);
        if (keys.isEmpty()) {
            // The result is known, and the leader would refuse a key that is hidden or too long.
            // It still checks the caller's right to the key, so as much of that remains as possible.
            int keyBytes = HiddenKeys.contains(keys.start()) ? 1 : Math.min(keys.start().length, Limits.KEY_BYTES_MAX);
            return KeyCondition.newBuilder()
                    .setKey(compare.getKey().substring(0, keyBytes))
                    .setComparison(Comparisons.holdsForAbsent(test) ? ALWAYS : NEVER)
                    .build();
        }
        KeySpan span = RequestedKeys.spanOf(keys);
        return KeyCondition.newBuilder()
                .setKey(span.getStart())
                .setComparison(
                        keys.isOneKey()
                                ? test
                                : test.toBuilder().setEnd(span.getEnd()).build())
                .build();
    }

    /** etcd lets an unknown operator succeed, and takes an unknown field for equal. */
    static Comparison comparison(Compare compare) {
        if (compare.getResult() == Compare.CompareResult.UNRECOGNIZED) {
            return compare.getTarget() == Compare.CompareTarget.VALUE ? IF_PRESENT : ALWAYS;
        }
        Comparison.Builder test = Comparison.newBuilder().setOperatorValue(compare.getResultValue());
        return switch (compare.getTarget()) {
            case VERSION ->
                test.setField(Comparison.Field.VERSION)
                        .setNumber(compare.getVersion())
                        .build();
            case CREATE ->
                test.setField(Comparison.Field.CREATE_REVISION)
                        .setNumber(compare.getCreateRevision())
                        .build();
            case MOD ->
                test.setField(Comparison.Field.REVISION)
                        .setNumber(compare.getModRevision())
                        .build();
            case LEASE ->
                test.setField(Comparison.Field.LEASE)
                        .setNumber(compare.getLease())
                        .build();
            case VALUE ->
                test.setField(Comparison.Field.VALUE)
                        .setValue(compare.getValue())
                        .build();
            case UNRECOGNIZED -> compare.getResult() == Compare.CompareResult.EQUAL ? ALWAYS : NEVER;
        };
    }

    private static Comparison versionAbove(long number) {
        return Comparison.newBuilder()
                .setOperator(Comparison.Operator.GREATER)
                .setNumber(number)
                .build();
    }
}
