package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.script.RoundKeys.ReadFailedException;
import io.tenure.kv.txn.OptimisticTransaction;
import io.tenure.kv.txn.TooLargeException;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.proto.ScriptPart;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptResult;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Access;
import io.tenure.security.Needs;
import io.tenure.security.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs the submissions of one round against its private keys. Nothing takes effect before the round's commit. Script
 * thread only.
 */
final class RoundExecution {
    /** A round takes no more submissions once it publishes this much. */
    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    /** Thrown if a submission does not fit into this round, but might fit into a round of its own. */
    private static final class RoundFullException extends Exception {
        private static final long serialVersionUID = 1;

        RoundFullException() {
            super(null, null, false, false);
        }
    }

    private final ScriptEngine engine;
    private final Access access;
    private final ScriptLimits limits;
    private final RoundKeys keys;
    private final OptimisticTransaction transaction;
    private final List<Draft> drafts = new ArrayList<>();
    private long replyBytes;
    private long messageBytes;
    private boolean wasAborted;

    RoundExecution(ScriptEngine engine, Access access, ScriptLimits limits, RoundKeys keys) {
        this.engine = engine;
        this.access = access;
        this.limits = limits;
        this.keys = keys;
        transaction = keys.transaction();
    }

    /**
     * Returns the drafts of the first submissions, and of at least one. The others did not fit, and have had no effect.
     */
    List<Draft> run(List<Submission> submissions, Predicate<Submission> isLate) throws ReadFailedException {
        BatchExecution batches = new BatchExecution(engine, limits, keys);
        while (drafts.size() < submissions.size()
                && replyBytes <= Limits.ANSWER_BYTES_MAX
                && messageBytes < MESSAGE_BYTES_MAX) {
            List<Submission> waiting = submissions.subList(drafts.size(), submissions.size());
            List<ByteString> values = batches.run(waiting, isLate);
            for (ByteString value : values) {
                add(new Draft(
                        ScriptReply.newBuilder()
                                .setOutcome(Outcome.DONE)
                                .addResults(ScriptResult.newBuilder().setValue(value))
                                .build(),
                        false));
            }
            if (values.isEmpty() && !runSingly(waiting.get(0), isLate)) {
                break;
            }
        }
        return drafts;
    }

    /** Returns false if the submission does not fit the round. */
    private boolean runSingly(Submission submission, Predicate<Submission> isLate) throws ReadFailedException {
        wasAborted = false;
        transaction.begin();
        ScriptReply reply;
        try {
            reply = isLate.test(submission) ? Submission.WAITED_TOO_LONG : run(submission);
        } catch (RoundFullException e) {
            transaction.rollBack(false);
            return false;
        }
        if (reply.getOutcome() == Outcome.DONE) {
            transaction.keep();
        } else {
            transaction.rollBack(false);
        }
        add(Draft.of(submission.request, reply, wasAborted));
        return true;
    }

    private void add(Draft draft) {
        drafts.add(draft);
        messageBytes += draft.messageBytes();
        replyBytes += draft.reply().getSerializedSize();
    }

    private ScriptReply run(Submission submission) throws ReadFailedException, RoundFullException {
        ScriptReply refusal = refusal(submission);
        if (refusal != null) {
            return refusal;
        }
        ScriptReply.Builder reply = ScriptReply.newBuilder().setOutcome(Outcome.DONE);
        try {
            if (!keys.areUnchanged(submission.request.getWatchedList())) {
                return reply.setAborted(true).build();
            }
            long bytes = 0;
            for (ScriptPart part : submission.request.getPartsList()) {
                ScriptResult result = part.hasScript()
                        ? runScript(submission, part.getScript())
                        : keys.apply(transactionOf(part.getStepsList()));
                reply.addResults(result);
                bytes += result.getSerializedSize() + Long.BYTES;
                if (bytes > Limits.ANSWER_BYTES_MAX + Limits.KEY_BYTES_MAX) {
                    throw new TooLargeException(Limits.ANSWER_TOO_LARGE);
                }
            }
            return reply.build();
        } catch (TooLargeException e) {
            return Submission.failure(Outcome.INVALID, e.getMessage());
        } catch (ScriptAbortedException e) {
            requireOwnRound();
            return Submission.failure(Outcome.INVALID, "the transaction " + e.getMessage() + "; split it");
        }
    }

    private void requireOwnRound() throws RoundFullException {
        if (!drafts.isEmpty()) {
            throw new RoundFullException();
        }
    }

    /** Checks the ordinary commands of a MULTI. The leader will see only their net effect. */
    private ScriptReply refusal(Submission submission) {
        TransactionRequest.Builder all =
                TransactionRequest.newBuilder().addAllConditions(submission.request.getWatchedList());
        submission.request.getPartsList().forEach(part -> all.addAllSteps(part.getStepsList()));
        TransactionRequest commands = all.build();
        String wrong = EtcdSteps.areUsedBy(commands)
                ? "a request with a script cannot have steps of the kinds IF, PUT, DELETE_RANGE or FAIL"
                : Transactions.wrongWith(commands, limits.keyBytesMax(), limits.valueBytesMax());
        if (wrong != null) {
            return Submission.failure(Outcome.INVALID, wrong);
        }
        Refusal refusal = access.check(submission.caller, "EXEC", Needs.of(commands));
        return refusal == null ? null : Submission.failure(Outcome.DENIED, refusal.reason());
    }

    static TransactionRequest transactionOf(List<KeyStep> steps) {
        return TransactionRequest.newBuilder().addAllSteps(steps).build();
    }

    /** As in Redis, a script that ends with an error keeps its writes. One that is aborted does not. */
    private ScriptResult runScript(Submission submission, ScriptCall script)
            throws ReadFailedException, RoundFullException, ScriptAbortedException {
        if (submission.killed.contains(script)) {
            return aborted(ScriptAbortedException.KILLED);
        }
        CallExecution calls = new CallExecution(submission.commands.open(submission.caller, script), keys, limits);
        transaction.begin();
        ByteString value = null;
        ScriptAbortedException abort = null;
        try {
            value = engine.run(submission.owner, script, calls);
        } catch (ScriptAbortedException e) {
            abort = e;
            if (ScriptAbortedException.KILLED.equals(e.getMessage())) {
                submission.killed.add(script);
            }
        }
        if (calls.readFailure != null) {
            throw calls.readFailure;
        }
        abort = calls.excess == null ? abort : calls.excess;
        if (abort == null) {
            transaction.keep();
            return ScriptResult.newBuilder()
                    .setValue(value)
                    .addAllMessages(calls.messages)
                    .build();
        }
        transaction.rollBack(true);
        if (calls.excess != null) {
            requireOwnRound();
            if (submission.request.getPartsCount() > 1) {
                throw calls.excess; // The limit is that of the whole MULTI, so none of it may commit.
            }
        }
        wasAborted = true;
        return aborted(abort.getMessage());
    }

    private static ScriptResult aborted(String why) {
        return ScriptResult.newBuilder()
                .setValue(ScriptValues.error("ERR the script " + why + "; it had no effect"))
                .build();
    }
}
