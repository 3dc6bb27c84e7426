package io.tenure.api.redis.script;

import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.RoundKeys.ReadFailedException;
import io.tenure.kv.txn.TooLargeException;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ScriptMessage;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the commands that one script calls, against the private keys of its round. A script can catch any error. So
 * after a fatal error, all its calls fail and its result is ignored. Script thread only.
 */
final class CallExecution implements ScriptEngine.Host {
    /** The most bytes that one script may publish, including each message's memory overhead. */
    private static final int MESSAGES_BYTES_MAX = 4 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    final List<ScriptMessage> messages = new ArrayList<>();

    /** Why the round cannot continue, or null. */
    ReadFailedException readFailure;

    /** The limit that the script has exceeded, or null. */
    ScriptAbortedException excess;

    private final ScriptCommands commands;
    private final RoundKeys keys;
    private final ScriptLimits limits;
    private long messageBytes;

    CallExecution(ScriptCommands commands, RoundKeys keys, ScriptLimits limits) {
        this.commands = commands;
        this.keys = keys;
        this.limits = limits;
    }

    @Override
    public Reply call(Request request) {
        try {
            if (readFailure == null && excess == null) {
                ScriptCommands.Planned planned = commands.plan(request);
                addMessages(planned.messages());
                return apply(planned, RoundExecution.transactionOf(planned.steps()));
            }
        } catch (TooLargeException e) {
            return new Reply.Failure("ERR " + e.getMessage());
        } catch (ScriptAbortedException e) {
            excess = e;
        } catch (ReadFailedException e) {
            readFailure = e;
        }
        return new Reply.Failure("ERR the script has been aborted");
    }

    private void addMessages(List<ScriptMessage> more) throws ScriptAbortedException {
        for (ScriptMessage message : more) {
            messages.add(message);
            messageBytes += MESSAGE_OVERHEAD_BYTES + message.getSerializedSize();
        }
        if (messageBytes > MESSAGES_BYTES_MAX) {
            throw new ScriptAbortedException("publishes more than " + MESSAGES_BYTES_MAX + " bytes");
        }
    }

    private Reply apply(ScriptCommands.Planned planned, TransactionRequest command)
            throws TooLargeException, ScriptAbortedException, ReadFailedException {
        String wrong = Transactions.wrongWith(command, limits.keyBytesMax(), limits.valueBytesMax());
        return wrong == null ? planned.reply().apply(keys.apply(command)) : new Reply.Failure("ERR " + wrong);
    }

    /**
     * Runs a command that the script will probably call. Returns null if the command would have to wait, exceeds a
     * limit, or has an effect that a savepoint cannot undo.
     */
    Reply callInAdvance(Request request) {
        if (!commands.mayPlanInAdvance(request)) {
            return null;
        }
        ScriptCommands.Planned planned = commands.plan(request);
        TransactionRequest command = RoundExecution.transactionOf(planned.steps());
        if (!planned.messages().isEmpty()
                || !keys.transaction().missing(command).isEmpty()) {
            return null;
        }
        try {
            return apply(planned, command);
        } catch (TooLargeException | ScriptAbortedException | ReadFailedException e) {
            return null; // The error is reported if the script really makes this call.
        }
    }

    @Override
    public long waitedNanos() {
        return keys.waitedNanos();
    }
}
