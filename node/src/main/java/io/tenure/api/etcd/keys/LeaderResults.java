package io.tenure.api.etcd.keys;

import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.ResponseOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.client.logic.value.Result;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Builds a Txn's response from the leader's reply alone, so that a follower need not apply the entry first. */
final class LeaderResults {
    private final Iterator<StepReply> replies;
    private final long revision;

    /** Whether the operations so far have brought the Txn to its revision. */
    private boolean isAtRevision;

    private LeaderResults(Result.Evaluated done) {
        replies = done.reply().getStepsList().iterator();
        revision = done.index();
        isAtRevision = !done.reply().getChanged();
    }

    /** Returns the response without its header, or null if it needs keys or the reply lacks the results. */
    static TxnResponse.Builder of(TxnRequest txn, Result.Evaluated done) {
        boolean hasResults = done.reply().getHeld() && !done.reply().getForgotten();
        return hasResults ? new LeaderResults(done).walk(txn) : null;
    }

    /** Whether the leader has taken these branches, as far as its reply says. */
    static boolean agree(TransactionRequest request, TransactionReply reply, List<Boolean> outcomes) {
        List<Boolean> taken = new ArrayList<>();
        for (int i = 0; i < reply.getStepsCount(); i++) {
            if (request.getSteps(i).getKind() == StepKind.IF
                    && !reply.getSteps(i).getSkipped()) {
                taken.add(reply.getSteps(i).getNumber() == 1);
            }
        }
        return taken.isEmpty() || taken.equals(outcomes);
    }

    private TxnResponse.Builder walk(TxnRequest txn) {
        boolean succeeded = nextReply().getNumber() == 1;
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
            ResponseOp.Builder result = resultOf(op);
            if (result == null) {
                return null;
            }
            response.addResponses(result);
        }
        return response;
    }

    private ResponseOp.Builder resultOf(RequestOp op) {
        ResponseOp.Builder result = ResponseOp.newBuilder();
        if (op.hasRequestTxn()) {
            TxnResponse.Builder nested = walk(op.getRequestTxn());
            return nested == null ? null : result.setResponseTxn(nested.setHeader(ResponseHeader.getDefaultInstance()));
        } else if (op.hasRequestPut() && !op.getRequestPut().getPrevKv()) {
            return result.setResponsePut(PutResponse.newBuilder().setHeader(headerAfter(nextReply())));
        } else if (op.hasRequestDeleteRange() && !op.getRequestDeleteRange().getPrevKv()) {
            KeyInterval keys = TxnSteps.keysOf(op.getRequestDeleteRange());
            StepReply reply = keys.isEmpty() ? StepReply.getDefaultInstance() : nextReply();
            return result.setResponseDeleteRange(DeleteRangeResponse.newBuilder()
                    .setHeader(headerAfter(reply))
                    .setDeleted(keys.isOneKey() && reply.getChanged() ? 1 : reply.getNumber()));
        }
        return null;
    }

    private ResponseHeader headerAfter(StepReply reply) {
        isAtRevision |= reply.getChanged();
        return TxnResults.innerHeader(isAtRevision ? revision : revision - 1);
    }

    private StepReply nextReply() {
        StepReply reply = replies.next();
        while (reply.getSkipped()) {
            reply = replies.next();
        }
        return reply;
    }
}
