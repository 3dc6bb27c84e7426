package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.Reply;
import io.tenure.client.logic.task.RangeDeletion;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One FLUSHDB or FLUSHALL. */
final class Flush {
    private final Session session;
    private boolean hasDeletedSome;

    /** The memory of the keys that wait for their batch. */
    private long pageBytes;

    Flush(Session session) {
        this.session = session;
    }

    /** The deletion names no keys, so this first looks for those that were absent at WATCH and must abort EXEC. */
    CompletableFuture<Reply> run(List<KeySpan> ranges) {
        AbsentKeys watched = session.multi().absentKeys();
        if (watched.isEmpty()) {
            return delete(ranges);
        }
        List<KeyStep> reads = Steps.each(StepKind.GET, watched.list(), false);
        return session.transact(
                        TransactionRequest.newBuilder().addAllSteps(reads).build())
                .thenCompose(result -> {
                    TransactionReply reply = Failures.expect(session, Result.Evaluated.class, result)
                            .reply();
                    watched.onResults(reads, new Results(reply.getStepsList(), false, 0));
                    return delete(ranges);
                });
    }

    private CompletableFuture<Reply> delete(List<KeySpan> ranges) {
        return session.scan(RangeDeletion.probe(ranges.get(0), ReadMode.FOLLOWER))
                .thenCompose(result -> {
                    Deletion.throwIfFailed(session, result, false);
                    return ((Result.RangeRead) result).reply().getDeletesRanges()
                            ? deleteTogether(ranges)
                            : deleteEach(ranges, this::deleteInBatches);
                });
    }

    /** Several ranges must fit one log entry, whereas a single one can have any size. */
    private CompletableFuture<Reply> deleteTogether(List<KeySpan> ranges) {
        return session.transact(EtcdSteps.deleting(ranges)).thenCompose(result -> {
            if (result instanceof Result.Failed failed
                    && failed.refusal() != Outcome.DENIED
                    && failed.failure() == Result.Failure.INVALID) {
                return ranges.size() == 1
                        ? deleteInBatches(ranges.get(0))
                        : deleteEach(ranges, range -> deleteTogether(List.of(range)));
            }
            onWrite(result);
            return CompletableFuture.completedFuture(Reply.OK);
        });
    }

    private static CompletableFuture<Reply> deleteEach(
            List<KeySpan> ranges, Function<KeySpan, CompletableFuture<Reply>> delete) {
        CompletableFuture<Reply> done = CompletableFuture.completedFuture(Reply.OK);
        for (KeySpan range : ranges) {
            done = done.thenCompose(reply -> delete.apply(range));
        }
        return done;
    }

    private CompletableFuture<Reply> deleteInBatches(KeySpan range) {
        // Use a quarter of the value size limit, because a transaction names each key twice and must fit that limit.
        int batchBytes = Math.max(Limits.KEY_BYTES_MAX, session.port().valueBytesMax() / 4);
        return proceed(new RangeDeletion(range, ReadMode.FOLLOWER, RangeDeletion.Guard.EACH_KEY, batchBytes));
    }

    private CompletableFuture<Reply> proceed(RangeDeletion deletion) {
        ClientRequest next = deletion.next();
        if (next == null) {
            return CompletableFuture.completedFuture(Reply.OK);
        }
        if (next.hasTransaction()) {
            return session.transact(next.getTransaction()).thenCompose(result -> {
                Result.Evaluated done = onWrite(result);
                deletion.onTransaction(done.index(), done.reply().getHeld());
                return proceed(deletion);
            });
        }
        return session.scan(next).thenCompose(result -> {
            Deletion.throwIfFailed(session, result, hasDeletedSome);
            deletion.onPage(((Result.RangeRead) result).reply().getScan());
            session.holdForJob(Results.heldBytes(result) - pageBytes);
            pageBytes = Results.heldBytes(result);
            return proceed(deletion);
        });
    }

    private Result.Evaluated onWrite(Result result) {
        session.onWrite(result);
        Deletion.throwIfFailed(session, result, hasDeletedSome);
        Result.Evaluated done = (Result.Evaluated) result;
        hasDeletedSome |= done.reply().getChanged();
        return done;
    }
}
