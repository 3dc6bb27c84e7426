package io.tenure.api.etcd.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.PutResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.state.AppliedWaits;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.PastRevisions;
import io.tenure.api.etcd.state.RequestedKeys;
import io.tenure.api.etcd.state.SyncState;
import io.tenure.api.etcd.state.View;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.client.logic.value.Result;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves Txn, and Put and DeleteRange as Txns of one operation. */
public final class Txns {
    private final LocalNode node;
    private final Barriers barriers;
    private final AppliedWaits waits;
    private final Headers headers;
    private final SyncState sync;

    public Txns(LocalNode node, Barriers barriers, AppliedWaits waits, Headers headers, SyncState sync) {
        this.node = node;
        this.barriers = barriers;
        this.waits = waits;
        this.headers = headers;
        this.sync = sync;
    }

    public void put(PutRequest put, Exchange exchange) {
        RequestChecks.check(put);
        RequestChecks.checkSize(put, node.writeBytesMax());
        exchange.require(Rights.toWrite(put.getKey(), ByteString.EMPTY), () -> write(put, exchange));
    }

    private void write(PutRequest put, Exchange exchange) {
        boolean isPlain = put.getLease() == 0 && !put.getPrevKv() && !put.getIgnoreValue() && !put.getIgnoreLease();
        if (isPlain && put.getKey().isValidUtf8() && put.getValue().isValidUtf8()) {
            Consumer<Result> then = exchange.onResult(
                    Result.Written.class,
                    done -> exchange.respond(PutResponse.newBuilder()
                            .setHeader(headers.at(done.index()))
                            .build()));
            node.set(exchange.caller(), put.getKey(), put.getValue(), LocalNode.TIMEOUT_MILLIS, then);
            return;
        }
        new Run(
                        only(RequestOp.newBuilder().setRequestPut(put)),
                        exchange,
                        true,
                        response -> response.getResponses(0).getResponsePut().toBuilder()
                                .setHeader(response.getHeader())
                                .build())
                .begin();
    }

    public void deleteRange(DeleteRangeRequest delete, Exchange exchange) {
        RequestChecks.requireKey(delete.getKey());
        RequestChecks.checkSize(delete, node.writeBytesMax());
        exchange.require(Rights.toWrite(delete.getKey(), delete.getRangeEnd()), () -> write(delete, exchange));
    }

    private void write(DeleteRangeRequest delete, Exchange exchange) {
        KeyInterval keys = TxnSteps.keysOf(delete);
        if (!keys.isEmpty() && !keys.isOneKey()) {
            new RangeDelete(node, waits, headers, delete, exchange).begin();
            return;
        }
        new Run(
                        only(RequestOp.newBuilder().setRequestDeleteRange(delete)),
                        exchange,
                        false,
                        response -> response.getResponses(0).getResponseDeleteRange().toBuilder()
                                .setHeader(response.getHeader())
                                .build())
                .begin();
    }

    /** Returns the keys of the comparisons, and of the Ranges of the present, in all branches. */
    private static Stream<KeyInterval> readKeysOf(TxnRequest txn) {
        return Stream.concat(
                txn.getCompareList().stream().map(each -> RequestedKeys.of(each.getKey(), each.getRangeEnd())),
                Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .flatMap(op -> op.hasRequestRange()
                                ? Ranges.presentKeysOf(op.getRequestRange())
                                : op.hasRequestTxn() ? readKeysOf(op.getRequestTxn()) : Stream.empty()));
    }

    public void txn(TxnRequest txn, Exchange exchange) {
        RequestChecks.check(txn);
        exchange.require(Rights.toRun(txn), new Run(txn, exchange, false, response -> response)::begin);
    }

    private static TxnRequest only(RequestOp.Builder op) {
        return TxnRequest.newBuilder().addSuccess(op).build();
    }

    /** One Txn, from its request to its response. */
    private final class Run {
        private final TxnRequest txn;
        private final Exchange exchange;
        private final boolean isPlainPut;
        private final Function<TxnResponse, Message> toResponse;

        private boolean canWrite;
        private boolean namesRevision;
        private long highestRevision;
        private boolean needsBarrier;
        private PastRevisions past = PastRevisions.UNUSED;

        Run(TxnRequest txn, Exchange exchange, boolean isPlainPut, Function<TxnResponse, Message> toResponse) {
            this.txn = txn;
            this.exchange = exchange;
            this.isPlainPut = isPlainPut;
            this.toResponse = toResponse;
        }

        void begin() {
            inspect(txn);
            if (canWrite && !isPlainPut) {
                RequestChecks.checkSize(txn, node.writeBytesMax());
            }
            if (canWrite && !namesRevision && node.store().deletions().present().isEmpty()) {
                write();
                return;
            }
            Waiter waiter = barriers.unlessFuture(
                    highestRevision,
                    exchange::then,
                    applied -> barriers.afterDeletion(applied, () -> readKeysOf(txn), exchange::then, this::run));
            if (canWrite || needsBarrier) {
                barriers.awaitAll(waiter);
            } else {
                sync.requireCurrent();
                barriers.awaitReported(waiter);
            }
        }

        private void run(long now) {
            View present = new View(node.store(), now);
            past = namesRevision ? PastRevisions.in(present) : past;
            if (canWrite) {
                write();
            } else {
                read(present);
            }
        }

        /** Only a Txn that consists of serializable Ranges is serializable. */
        private void inspect(TxnRequest nested) {
            needsBarrier |= nested.getSuccessCount() + nested.getFailureCount() == 0;
            for (List<RequestOp> branch : List.of(nested.getSuccessList(), nested.getFailureList())) {
                for (RequestOp op : branch) {
                    RangeRequest range = op.getRequestRange();
                    canWrite |= op.hasRequestPut() || op.hasRequestDeleteRange();
                    needsBarrier |= !range.getSerializable();
                    namesRevision |= range.getRevision() != 0;
                    highestRevision = Math.max(highestRevision, range.getRevision());
                    if (op.hasRequestTxn()) {
                        inspect(op.getRequestTxn());
                    }
                }
            }
        }

        private void read(View present) {
            if (highestRevision > 0) {
                exchange.failWhenGone(() -> EtcdException.notInRing(highestRevision));
            }
            TxnPath path = new TxnPath(exchange, present, txn);
            exchange.work(path::proceed, () -> {
                EtcdException refusal = path.refusal(past, false);
                if (refusal != null) {
                    throw refusal;
                }
                TxnResults results = new TxnResults(exchange, present, path.steps());
                exchange.work(results::proceed, () -> respond(path.response(), present.revision()));
            });
        }

        private void write() {
            TransactionRequest steps = TxnSteps.of(txn, past);
            Consumer<Result> then = exchange.onResult(Result.Evaluated.class, done -> {
                if (done.reply().getChanged()) {
                    exchange.onWritten();
                }
                TxnResponse.Builder response = LeaderResults.of(txn, done);
                if (response == null) {
                    waits.await(done.index(), exchange.then(applied -> replay(steps, done)));
                } else {
                    respond(response, done.index());
                }
            });
            node.transact(exchange.caller(), steps, LocalNode.TIMEOUT_MILLIS, then);
        }

        /** Evaluates the Txn again, in the state that the leader has seen. */
        private void replay(TransactionRequest steps, Result.Evaluated done) {
            TransactionReply reply = done.reply();
            View before = new View(node.store(), reply.getChanged() ? done.index() - 1 : done.index());
            if (before.holdsBack(() -> readKeysOf(txn))) {
                // The leader knows nothing of the Ranges, and this node had not seen the deletion begin.
                throw EtcdException.timedOut();
            }
            TxnPath path = new TxnPath(exchange, before, txn);
            exchange.work(path::proceed, () -> {
                if (!reply.getHeld()) {
                    throw whyFailed(path, steps, reply);
                }
                TxnResults results = new TxnResults(exchange, before, path.steps());
                exchange.work(results::proceed, () -> {
                    if (results.hasWritten() != reply.getChanged()
                            || !LeaderResults.agree(steps, reply, path.outcomes())) {
                        throw EtcdException.timedOut();
                    }
                    respond(path.response(), done.index());
                });
            });
        }

        private EtcdException whyFailed(TxnPath path, TransactionRequest steps, TransactionReply reply) {
            EtcdException refusal = path.refusal(past, isPlainPut);
            if (refusal != null) {
                return refusal;
            }
            // The leader already misses a lease or a key that has expired, but is not deleted yet.
            KeyStep failed = steps.getSteps(reply.getFailedAt());
            if (failed.getKind() != StepKind.PUT) {
                return EtcdException.timedOut();
            }
            return failed.getLease() != 0 ? EtcdException.leaseNotFound() : EtcdException.keyNotFound();
        }

        private void respond(TxnResponse.Builder response, long revision) {
            exchange.respond(
                    toResponse.apply(response.setHeader(headers.at(revision)).build()));
        }
    }
}
