package io.tenure.api.redis.script;

/**
 * A script was stopped before its end, for example at a limit, and must have no effect. The message completes "the
 * script ...".
 */
public final class ScriptAbortedException extends Exception {
    /** The message after SCRIPT KILL. */
    public static final String KILLED = "was killed by user with SCRIPT KILL";

    private static final long serialVersionUID = 1;

    public ScriptAbortedException(String why) {
        super(why, null, false, false);
    }
}
