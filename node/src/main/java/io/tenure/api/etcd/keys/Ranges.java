package io.tenure.api.etcd.keys;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RangeStreamResponse;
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
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves Range, RangeStream and Compact. */
public final class Ranges {
    private final LocalNode node;
    private final Barriers barriers;
    private final Headers headers;
    private final SyncState sync;

    public Ranges(LocalNode node, Barriers barriers, Headers headers, SyncState sync) {
        this.node = node;
        this.barriers = barriers;
        this.headers = headers;
        this.sync = sync;
    }

    public void range(RangeRequest request, Exchange exchange) {
        whenReadable(request, exchange, now -> read(request, now, exchange));
    }

    /** Unlike etcd's, it accepts every order and filter of a Range. */
    public void rangeStream(RangeRequest request, Exchange exchange) {
        whenReadable(
                request,
                exchange,
                now -> stream(new RangeQuery(exchange, viewFor(request, now, exchange), request), now, exchange));
    }

    private void whenReadable(RangeRequest request, Exchange exchange, LongConsumer read) {
        RequestChecks.check(request);
        exchange.require(
                Rights.toRead(request.getKey(), request.getRangeEnd()), () -> awaitState(request, exchange, read));
    }

    private void awaitState(RangeRequest request, Exchange exchange, LongConsumer read) {
        Waiter waiter = barriers.unlessFuture(
                request.getRevision(),
                exchange::then,
                applied -> barriers.afterDeletion(applied, () -> presentKeysOf(request), exchange::then, read));
        if (request.getSerializable()) {
            sync.requireCurrent();
            barriers.awaitReported(waiter);
        } else if (request.getRevision() > 0) {
            barriers.awaitAll(waiter);
        } else {
            barriers.awaitAround(RequestedKeys.of(request.getKey(), request.getRangeEnd()), waiter);
        }
    }

    static Stream<KeyInterval> presentKeysOf(RangeRequest request) {
        return request.getRevision() > 0
                ? Stream.empty()
                : Stream.of(RequestedKeys.of(request.getKey(), request.getRangeEnd()));
    }

    private View viewFor(RangeRequest request, long now, Exchange exchange) {
        if (request.getRevision() > 0) {
            EtcdException refusal =
                    PastRevisions.in(new View(node.store(), now)).refusal(request);
            if (refusal != null) {
                throw refusal;
            }
            exchange.failWhenGone(() -> EtcdException.notInRing(request.getRevision()));
        }
        return new View(node.store(), request.getRevision() > 0 ? request.getRevision() : now);
    }

    private void read(RangeRequest request, long now, Exchange exchange) {
        View view = viewFor(request, now, exchange);
        RangeQuery query = new RangeQuery(exchange, view, request);
        // The keys of a large result are only measured, and are read again as the client takes them.
        BooleanSupplier isStreamed = () -> RangeQuery.isInKeyOrder(request)
                && !request.getRangeEnd().isEmpty()
                && query.keyBytes() > Exchange.WHOLE_BYTES_MAX;
        Predicate<TurnBudget> job = budget -> {
            boolean isDone = query.proceed(budget);
            if (isStreamed.getAsBoolean()) {
                query.takeKeys();
            }
            return isDone;
        };
        exchange.work(job, () -> {
            RangeResponse response = query.response().setHeader(headers.at(now)).build();
            if (isStreamed.getAsBoolean()) {
                RangeQuery again = new RangeQuery(exchange, view, request);
                exchange.respondInParts(response, response.getSerializedSize() + query.keyBytes(), budget -> {
                    again.proceed(budget);
                    return again.takeKeys();
                });
            } else {
                exchange.respond(response);
            }
        });
    }

    /** Only the last part has the header and the count, so no client can take a broken stream for a whole one. */
    private void stream(RangeQuery query, long now, Exchange exchange) {
        exchange.inWritableTurn(budget -> {
            boolean isDone = query.proceed(budget, query.keyBytes() + Exchange.PART_BYTES);
            RangeResponse part =
                    isDone ? query.response().setHeader(headers.at(now)).build() : query.takeKeys();
            budget.spendItem(part.getSerializedSize());
            RangeStreamResponse response =
                    RangeStreamResponse.newBuilder().setRangeResponse(part).build();
            if (isDone) {
                exchange.respond(response);
                return;
            } else if (part.getKvsCount() > 0) {
                exchange.call().send(response);
            }
            stream(query, now, exchange);
        });
    }

    /** A compaction frees nothing. It only raises the revision below which reads and new watches are refused. */
    public void compact(CompactionRequest request, Exchange exchange) {
        exchange.require(Rights.ALL_WRITES, () -> raiseMark(request, exchange));
    }

    private void raiseMark(CompactionRequest request, Exchange exchange) {
        long revision = request.getRevision();
        barriers.awaitAll(barriers.unlessFuture(revision, exchange::then, now -> {
            byte[] last = new View(node.store(), now).findCompaction();
            if (revision <= View.revisionOf(last)) {
                throw EtcdException.compacted();
            } else if (revision > now) {
                throw EtcdException.futureRevision();
            }
            TransactionRequest raise = Transactions.compareAndSet(
                            HiddenKeys.COMPACTED,
                            last == null ? 0 : KeyValue.revision(last),
                            ByteString.copyFromUtf8(Long.toString(revision)))
                    .setUsesHiddenKeys(true)
                    .build();
            node.transact(
                    Barriers.PORT, raise, LocalNode.TIMEOUT_MILLIS, exchange.onResult(Result.Evaluated.class, done -> {
                        if (done.reply().getHeld()) {
                            node.access().audit().allowedToAnyUser(exchange.caller(), "COMPACT " + revision);
                            exchange.respond(headers.only(done.index()));
                        } else {
                            raiseMark(request, exchange);
                        }
                    }));
        }));
    }
}
