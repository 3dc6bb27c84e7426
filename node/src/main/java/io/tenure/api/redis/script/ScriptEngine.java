package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.proto.ScriptCall;
import java.util.List;

/** The Lua interpreter. One thread runs scripts, one at a time, and blocks meanwhile. */
public interface ScriptEngine {
    /** The error of a script that does not compile begins with this. */
    String COMPILE_ERROR = "ERR Error compiling script (new function): ";

    int PREDICTED_CALLS_MAX = 8;

    /**
     * A script with the calls that it is expected to make, and their replies in the encoding of {@link ScriptValues}.
     */
    record Predicted(ScriptCall script, List<Request> calls, List<ByteString> replies) {}

    /** Serves the commands of one script. */
    interface Host {
        /** Runs a command for {@code redis.call} or {@code redis.pcall}. */
        Reply call(Request request);

        /**
         * How long the calls have waited for the cluster so far. That does not count against the script's time limit.
         */
        long waitedNanos();
    }

    /**
     * Runs a script, and returns its reply or error in the encoding of {@link ScriptValues}.
     *
     * @param owner scripts of different owners share no Lua state
     * @throws ScriptAbortedException if the script did not run to its end, so its writes must be discarded
     */
    ByteString run(String owner, ScriptCall script, Host host) throws ScriptAbortedException;

    /**
     * Returns all calls that a script will probably make, judging by its earlier runs. Returns null if it cannot tell.
     */
    List<Request> predictCalls(String owner, ScriptCall script);

    /**
     * Runs scripts whose calls have been answered in advance, and returns their replies as {@link #run} does. The list
     * is empty unless every script has made exactly its predicted calls, and has stayed within its limits.
     *
     * @throws ScriptAbortedException if {@link #kill} has stopped the batch
     */
    List<ByteString> runBatch(String owner, List<Predicted> batch) throws ScriptAbortedException;

    /** The total time that the interpreter has taken to start. Any thread may call it. */
    long startupNanos();

    /** Aborts the running script or batch if it is this owner's, and returns whether it was. Any thread may call it. */
    boolean kill(String owner);
}
