package io.tenure.api.etcd.keys;

import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.DeleteRangeResponse;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.View;
import io.tenure.client.logic.value.Result;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;

/** A DeleteRange of more than one key. It lacks the IF of a Txn, so the leader may use several log entries. */
record RangeDelete(LocalNode node, AppliedWaits waits, Headers headers, DeleteRangeRequest request, Exchange exchange) {
    void begin() {
        TransactionRequest deletion = EtcdSteps.deleting(List.of(RequestedKeys.spanOf(TxnSteps.keysOf(request))));
        node.transact(
                exchange.caller(),
                deletion,
                LocalNode.TIMEOUT_MILLIS,
                exchange.onResult(Result.Evaluated.class, this::onDone));
    }

    private void onDone(Result.Evaluated done) {
        TransactionReply reply = done.reply();
        if (!reply.getChanged()) {
            respond(done.index(), 0, List.of());
            return;
        }
        exchange.onWritten();
        if (reply.getForgotten() || request.getPrevKv()) {
            waits.await(done.index(), exchange.then(applied -> readDeleted(done.index())));
        } else {
            respond(done.index(), reply.getSteps(0).getNumber(), List.of());
        }
    }

    /** Reads the range as it was before its first key left. */
    private void readDeleted(long lastIndex) {
        DeletionRecord parts = new View(node.store(), lastIndex).deletions().range();
        long firstIndex = parts != null && parts.holdsBack(TxnSteps.keysOf(request)) ? parts.firstIndex() : lastIndex;
        RangeRequest read = TxnResults.readOf(
                RequestOp.newBuilder().setRequestDeleteRange(request).build());
        RangeQuery before = new RangeQuery(exchange, new View(node.store(), firstIndex - 1), read);
        exchange.work(before::proceed, () -> {
            RangeResponse.Builder found = before.response();
            respond(lastIndex, found.getCount(), found.getKvsList());
        });
    }

    private void respond(long revision, long count, List<Kv> previous) {
        exchange.respond(DeleteRangeResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setDeleted(count)
                .addAllPrevKvs(previous)
                .build());
    }
}
