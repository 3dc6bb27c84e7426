package io.tenure.api.etcd.keys;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.ResponseOp;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.model.request.KeyInterval;
import io.tenure.stage.TurnBudget;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Computes the result of each operation on a Txn's path. The Txn's writes are already applied, in the entry after
 * {@code before}. Each operation sees only those of the operations that precede it.
 */
public final class TxnResults {
    private final Exchange exchange;
    private final View before;
    private final View current;
    private final Iterator<TxnPath.Step> steps;
    private final List<KeyInterval> written = new ArrayList<>();

    private TxnPath.Step step;
    private RangeQuery query;

    TxnResults(Exchange exchange, View before, List<TxnPath.Step> steps) {
        this.exchange = exchange;
        this.before = before;
        this.steps = steps.iterator();
        current = new View(before.store(), before.revision(), this::isWritten);
    }

    /** The header of an operation's result has only the revision that the Txn has reached by then. */
    public static ResponseHeader innerHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private boolean isWritten(byte[] key) {
        for (KeyInterval keys : written) {
            if (keys.contains(key)) {
                return true;
            }
        }
        return false;
    }

    boolean hasWritten() {
        return !written.isEmpty();
    }

    /** Returns whether all results are in the response. */
    boolean proceed(TurnBudget budget) {
        while ((query != null || steps.hasNext()) && !budget.isSpent()) {
            if (query == null) {
                step = steps.next();
                RangeRequest read = readOf(step.op());
                View view = read.getRevision() > 0 ? new View(before.store(), read.getRevision()) : current;
                query = new RangeQuery(exchange, view, read);
            }
            if (query.proceed(budget)) {
                finish(step.op(), query.response(), step.response());
                query = null;
            }
        }
        return query == null && !steps.hasNext();
    }

    /** A write reads the keys that it replaces. */
    static RangeRequest readOf(RequestOp op) {
        if (op.hasRequestRange()) {
            return op.getRequestRange();
        }
        PutRequest put = op.getRequestPut();
        DeleteRangeRequest delete = op.getRequestDeleteRange();
        return RangeRequest.newBuilder()
                .setKey(op.hasRequestPut() ? put.getKey() : delete.getKey())
                .setRangeEnd(delete.getRangeEnd())
                .setCountOnly(!put.getPrevKv() && !delete.getPrevKv())
                .build();
    }

    private void finish(RequestOp op, RangeResponse.Builder read, ResponseOp.Builder response) {
        if (op.hasRequestPut()) {
            written.add(RequestedKeys.of(op.getRequestPut().getKey(), ByteString.EMPTY));
        } else if (op.hasRequestDeleteRange() && read.getCount() > 0) {
            // After a delete that has found nothing, the next entry may be another client's.
            written.add(TxnSteps.keysOf(op.getRequestDeleteRange()));
        }
        ResponseHeader header = innerHeader(before.revision() + (hasWritten() ? 1 : 0));
        if (op.hasRequestPut()) {
            PutResponse.Builder put = response.getResponsePutBuilder().setHeader(header);
            read.getKvsList().forEach(put::setPrevKv);
        } else if (op.hasRequestDeleteRange()) {
            response.getResponseDeleteRangeBuilder()
                    .setHeader(header)
                    .setDeleted(read.getCount())
                    .addAllPrevKvs(read.getKvsList());
        } else {
            response.setResponseRange(read.setHeader(header));
        }
    }
}
