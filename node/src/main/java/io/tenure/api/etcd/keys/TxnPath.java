package io.tenure.api.etcd.keys;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.ResponseOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.state.PastRevisions;
import io.tenure.api.etcd.state.Records;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Comparisons;
import io.tenure.protocol.proto.Comparison;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the branches that a Txn takes in one state. All comparisons, nested ones too, see that same state. */
final class TxnPath {
    /** An operation, and its place in the response. */
    record Step(RequestOp op, ResponseOp.Builder response) {}

    private final Exchange exchange;
    private final View before;
    private final ResponseOp.Builder root = ResponseOp.newBuilder();
    private final ArrayDeque<Step> unvisited = new ArrayDeque<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Boolean> outcomes = new ArrayList<>();

    /** How far the comparisons of the first unvisited step have come. */
    private int compared;

    private RangeReader reader;
    private long comparedBytes;

    TxnPath(Exchange exchange, View before, TxnRequest txn) {
        this.exchange = exchange;
        this.before = before;
        unvisited.add(new Step(RequestOp.newBuilder().setRequestTxn(txn).build(), root));
    }

    /** Returns whether the path is complete. */
    boolean proceed(TurnBudget budget) {
        while (!unvisited.isEmpty() && !budget.isSpent()) {
            RequestOp op = unvisited.element().op();
            if (!op.hasRequestTxn()) {
                steps.add(unvisited.remove());
            } else if (compared == op.getRequestTxn().getCompareCount()) {
                takeBranch(true);
            } else if (!comparePage(op.getRequestTxn().getCompare(compared), budget)) {
                takeBranch(false);
            }
        }
        return unvisited.isEmpty();
    }

    /** Returns false if the comparison fails for one of the next keys. */
    private boolean comparePage(Compare compare, TurnBudget budget) {
        Comparison test = TxnSteps.comparison(compare);
        if (reader == null) {
            KeyInterval keys = RequestedKeys.of(compare.getKey(), compare.getRangeEnd());
            reader = new RangeReader(exchange, before, keys, false, false);
        }
        int keysMax = TurnBudget.STEP_BYTES / Math.max(1, Comparisons.valueBytesOf(test));
        List<byte[]> page = reader.next(Math.max(1, keysMax), budget);
        boolean holds = page == null
                ? reader.count() > 0 || Comparisons.holdsForAbsent(test)
                : page.stream().allMatch(record -> holds(test, record, budget));
        if (page == null || !holds) {
            reader.close();
            reader = null;
            compared++;
        }
        return holds;
    }

    private boolean holds(Comparison test, byte[] record, TurnBudget budget) {
        int valueBytes = Comparisons.valueBytesOf(test);
        ByteString value = valueBytes == 0 ? ByteString.EMPTY : valueStart(record, valueBytes, budget);
        comparedBytes += value.size();
        if (comparedBytes > Comparisons.VALUE_BYTES_MAX) {
            throw EtcdException.invalid(Comparisons.TOO_LARGE);
        }
        return Comparisons.holds(
                test,
                KeyValue.version(record),
                KeyValue.createRevision(record),
                KeyValue.revision(record),
                KeyValue.lease(record),
                value);
    }

    /** Returns the start of a record's value. Only a value that has been replaced since is read whole. */
    private ByteString valueStart(byte[] record, int bytesMax, TurnBudget budget) {
        byte[] key = KeyValue.keyBytes(record);
        byte[] found = before.store().findStart(key, bytesMax);
        if (found == null || KeyValue.revision(found) != KeyValue.revision(record)) {
            found = before.find(key, true);
        }
        budget.spend(found.length);
        return Records.value(found).substring(0, Math.min(bytesMax, KeyValue.valueLength(found)));
    }

    private void takeBranch(boolean succeeded) {
        Step step = unvisited.remove();
        compared = 0;
        outcomes.add(succeeded);
        TxnRequest txn = step.op().getRequestTxn();
        TxnResponse.Builder response = step.response()
                .getResponseTxnBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(succeeded);
        List<RequestOp> ops = succeeded ? txn.getSuccessList() : txn.getFailureList();
        ops.forEach(_ -> response.addResponsesBuilder());
        for (int i = ops.size() - 1; i >= 0; i--) {
            unvisited.addFirst(new Step(ops.get(i), response.getResponsesBuilder(i)));
        }
    }

    /** The Ranges, puts and deletes of the chosen branches, in their order. */
    List<Step> steps() {
        return steps;
    }

    /** Whether the comparisons have succeeded, for each Txn on the path. */
    List<Boolean> outcomes() {
        return outcomes;
    }

    TxnResponse.Builder response() {
        return root.getResponseTxnBuilder();
    }

    /** Returns the error that etcd reports for this path, or null. It checks all puts before any Range. */
    EtcdException refusal(PastRevisions past, boolean isPlainPut) {
        for (Step step : steps) {
            PutRequest put = step.op().getRequestPut();
            boolean lacksLease = put.getLease() != 0 && View.ttlMillisOf(before.findLease(put.getLease())) == 0;
            boolean lacksKey = (put.getIgnoreValue() || put.getIgnoreLease())
                    && before.find(put.getKey().toByteArray(), false) == null;
            if (lacksLease && (isPlainPut || !lacksKey)) {
                return EtcdException.leaseNotFound();
            } else if (lacksKey) {
                return EtcdException.keyNotFound();
            }
        }
        return steps.stream()
                .map(step -> past.refusal(step.op().getRequestRange()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
