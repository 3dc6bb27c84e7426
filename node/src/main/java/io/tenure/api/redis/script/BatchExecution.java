package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptEngine.Predicted;
import io.tenure.kv.txn.OptimisticTransaction;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.proto.ScriptRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs several scripts of a round with one round trip to the worker, because a round trip takes far longer than a
 * command. It runs the calls that the engine predicts, and sends their replies along with the scripts. If a script
 * makes other calls, it undoes the whole batch. Script thread only.
 */
final class BatchExecution {
    /** The most scripts in a batch. */
    private static final int SCRIPTS_MAX = 64;

    /** A batch must fit a pipe's buffer, because the node reads no reply before it has sent all of it. */
    private static final int BYTES_MAX = 16 << 10;

    /** The approximate size of the length prefixes in an encoded script or call. */
    private static final int FRAMING_BYTES = 40;

    private final ScriptEngine engine;
    private final ScriptLimits limits;
    private final RoundKeys keys;
    private final OptimisticTransaction transaction;
    private long bytes;

    /** Whether a prediction was wrong, after which the rest of the round runs without batching. */
    private boolean hasFailed;

    BatchExecution(ScriptEngine engine, ScriptLimits limits, RoundKeys keys) {
        this.engine = engine;
        this.limits = limits;
        this.keys = keys;
        transaction = keys.transaction();
    }

    /**
     * Runs a prefix of the submissions, which may be empty, and returns their results. The others have had no effect.
     */
    List<ByteString> run(List<Submission> submissions, Predicate<Submission> isLate) {
        if (hasFailed || submissions.size() < 2) {
            return List.of();
        }
        String owner = submissions.get(0).owner;
        List<Predicted> batch = new ArrayList<>();
        bytes = 0;
        transaction.begin();
        for (Submission submission : submissions.subList(0, Math.min(submissions.size(), SCRIPTS_MAX))) {
            transaction.begin();
            Predicted predicted = isLate.test(submission) ? null : callInAdvance(owner, submission);
            if (predicted == null) {
                transaction.rollBack(false);
                break;
            }
            transaction.keep();
            batch.add(predicted);
        }
        List<ByteString> values = batch.isEmpty() ? List.of() : runInWorker(owner, batch, submissions);
        hasFailed = values.size() < batch.size();
        if (hasFailed) {
            transaction.rollBack(false);
        } else {
            transaction.keep();
        }
        return values;
    }

    /** The worker reports only the end of a batch, so SCRIPT KILL applies to all of its scripts. */
    private List<ByteString> runInWorker(String owner, List<Predicted> batch, List<Submission> submissions) {
        try {
            return engine.runBatch(owner, batch);
        } catch (ScriptAbortedException killed) {
            for (int i = 0; i < batch.size(); i++) {
                submissions.get(i).killed.add(batch.get(i).script());
            }
            return List.of();
        }
    }

    /** Returns null if the submission cannot join the batch. */
    private Predicted callInAdvance(String owner, Submission submission) {
        ScriptRequest request = submission.request;
        if (request.getPartsCount() != 1
                || !request.getParts(0).hasScript()
                || request.getWatchedCount() > 0
                || !submission.killed.isEmpty()) {
            return null;
        }
        ScriptCall script = request.getParts(0).getScript();
        bytes += FRAMING_BYTES + script.getSerializedSize();
        List<Request> calls = bytes > BYTES_MAX ? null : engine.predictCalls(owner, script);
        if (calls == null) {
            return null;
        }
        CallExecution execution = new CallExecution(submission.commands.open(submission.caller, script), keys, limits);
        List<ByteString> replies = new ArrayList<>();
        for (Request call : calls) {
            Reply reply = execution.callInAdvance(call);
            if (reply == null || reply.heldBytes() > BYTES_MAX) {
                return null;
            }
            ByteString encoded = ScriptValues.encode(reply);
            replies.add(encoded);
            bytes += FRAMING_BYTES + encoded.size();
            call.from(0).forEach(word -> bytes += word.size());
        }
        return bytes > BYTES_MAX ? null : new Predicted(script, calls, replies);
    }
}
