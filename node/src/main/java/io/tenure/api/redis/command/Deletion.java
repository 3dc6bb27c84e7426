package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.client.logic.Result;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Deletes many keys in several transactions. Once a key is deleted, a failure is reported as UNKNOWN. */
final class Deletion {
    private final Session session;
    private final Function<ByteString, KeyStep> step;
    private long deleted;
    private boolean hasBegun;
    private boolean isCountLost;

    /** Takes the function that makes the step for a key. */
    Deletion(Session session, Function<ByteString, KeyStep> step) {
        this.session = session;
        this.step = step;
    }

    CompletableFuture<Void> delete(List<ByteString> keys) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        TransactionRequest part = firstPart(keys);
        return session.transact(part).thenCompose(result -> {
            session.onWrite(result);
            note(expect(Result.Judged.class, result).reply());
            return delete(keys.subList(part.getStepsCount(), keys.size()));
        });
    }

    private TransactionRequest firstPart(List<ByteString> keys) {
        TransactionRequest.Builder part = TransactionRequest.newBuilder();
        Size size = Size.NONE;
        for (ByteString key : keys) {
            KeyStep next = step.apply(key);
            size = size.plus(Size.of(Plan.of(List.of(next), null)));
            if (part.getStepsCount() > 0 && !size.fits(session.port().valueBytesMax())) {
                break;
            }
            part.addSteps(next);
        }
        return part.build();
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
                    ? new CommandException("UNKNOWN some of the keys were deleted; for the rest: " + failed.reason())
                    : CommandException.of(session, failed);
        }
        return kind.cast(result);
    }

    Reply count() {
        return isCountLost ? new Reply.Failure(CommandException.LOST) : Reply.of(deleted);
    }
}
