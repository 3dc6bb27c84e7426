package io.tenure.redis;

import io.tenure.client.logic.Result;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Deletes more keys than a transaction holds, in one after the other. Once one is done, no failure says "not done" any more. */
final class Deletion {
    private final Session session;
    private long deleted;
    private boolean hasBegun;
    private boolean isCountLost;

    Deletion(Session session) {
        this.session = session;
    }

    CompletableFuture<Void> delete(List<KeyStep> steps) {
        if (steps.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        int count = fitting(steps);
        TransactionRequest part = TransactionRequest.newBuilder()
                .addAllSteps(steps.subList(0, count))
                .build();
        return session.port()
                .forwarder()
                .transact(part, session.port().timeoutMillis())
                .thenCompose(result -> {
                    session.onWrite(result);
                    note(expect(Result.Judged.class, result).reply());
                    return delete(steps.subList(count, steps.size()));
                });
    }

    private int fitting(List<KeyStep> steps) {
        Size size = Size.NONE;
        for (int count = 0; count < steps.size(); count++) {
            size = size.plus(Size.of(Plan.of(steps.subList(count, count + 1), null)));
            if (count > 0 && !size.fits(session.port().valueBytesMax())) {
                return count;
            }
        }
        return steps.size();
    }

    private void note(TransactionReply reply) {
        hasBegun |= reply.getChanged();
        isCountLost |= reply.getForgotten() && reply.getChanged();
        deleted += reply.getStepsList().stream().filter(StepReply::getChanged).count();
    }

    /** The result of one of its requests if that is a success. */
    <R extends Result> R expect(Class<R> kind, Result result) {
        if (result instanceof Result.Failed failed) {
            throw hasBegun
                    ? new CommandException("UNKNOWN some of the keys are deleted; of the rest: " + failed.reason())
                    : CommandException.of(failed);
        }
        return kind.cast(result);
    }

    Reply count() {
        return isCountLost ? new Reply.Failure(CommandException.LOST) : Reply.of(deleted);
    }
}
