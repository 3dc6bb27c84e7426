package io.tenure.api.redis.script;

import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.proto.ScriptMessage;
import io.tenure.protocol.proto.ScriptResult;
import io.tenure.security.Caller;
import java.util.List;
import java.util.function.Function;

/** The Redis commands, as one run of a script sees them. It is used on the script thread. */
public interface ScriptCommands {
    /** A command's steps, what it publishes, and the function that makes its reply from the results of the steps. */
    record Planned(List<KeyStep> steps, List<ScriptMessage> messages, Function<ScriptResult, Reply> reply) {}

    /** Creates the commands for one run of a script. */
    @FunctionalInterface
    interface Factory {
        ScriptCommands open(Caller caller, ScriptCall script);
    }

    /** Checks the caller's rights, and plans the command. A refused command has no steps, and an error as its reply. */
    Planned plan(Request request);

    /**
     * Whether the command is on one key and the caller may run it, so that planning it leaves no trace, not even in the
     * audit log.
     */
    boolean mayPlanInAdvance(Request request);
}
