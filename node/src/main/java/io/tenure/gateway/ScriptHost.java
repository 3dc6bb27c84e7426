package io.tenure.gateway;

import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.security.Caller;
import java.util.function.Consumer;

/** Runs the scripts that other nodes hand to the leader. */
@FunctionalInterface
public interface ScriptHost {
    /** Calls {@code onReply} once, on the network thread, and then wakes the gateway's stage, which sends the reply. */
    void run(Caller caller, ScriptRequest request, Consumer<ScriptReply> onReply);
}
