package io.tenure.api.redis.script;

import io.tenure.security.Access;
import io.tenure.security.Caller;
import java.util.List;

/**
 * Keeps the scripts of read-only users apart from all others, so that they cannot delay a write. The two runners share
 * no interpreter, queue or memory limit. Like the runners of two nodes, they need no coordination, because each commit
 * validates its reads. Confined to the network thread.
 */
public record ScriptRunners(Access access, ScriptRunner writers, ScriptRunner readers) {
    /** Returns the runner for this caller's next script. */
    public ScriptRunner of(Caller caller) {
        return access.isReadOnlyUser(caller.identity()) ? readers : writers;
    }

    /** For SCRIPT KILL. Returns whether a script of this owner was running. Its rights may have changed meanwhile. */
    public boolean kill(String owner) {
        return writers.kill(owner) || readers.kill(owner);
    }

    /** The counters for INFO, each as {@code name:value}. */
    public List<String> statistics() {
        return writers.statisticsWith(readers);
    }
}
