package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One FLUSHDB or FLUSHALL. */
final class Flush {
    private final Session session;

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

    /** Several ranges must fit one log entry, whereas a single one can have any size. */
    private CompletableFuture<Reply> delete(List<KeySpan> ranges) {
        return session.transact(EtcdSteps.deleting(ranges)).thenApply(result -> {
            session.onWrite(result);
            if (ranges.size() > 1
                    && result instanceof Result.Failed failed
                    && failed.refusal() != Outcome.DENIED
                    && failed.failure() == Result.Failure.INVALID) {
                throw new CommandException("ERR " + failed.reason() + ": run FLUSHDB in each database");
            }
            Failures.expect(session, Result.Evaluated.class, result);
            return Reply.OK;
        });
    }
}
