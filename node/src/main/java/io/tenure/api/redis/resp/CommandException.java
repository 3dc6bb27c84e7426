package io.tenure.api.redis.resp;

import io.tenure.protocol.tls.Tokens;

/** Ends a command with an error reply, worded as in Redis where possible. The connection stays open. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The error for a write that was applied, but whose result was lost. */
    public static final String LOST = "UNKNOWN done, but its answer is lost";

    public static final String NO_INTEGER = "ERR value is not an integer or out of range";

    /** Errors quote arguments and end up in the logs of clients, so a misplaced token is hidden. */
    public CommandException(String text) {
        super(Tokens.redact(text), null, false, false);
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    /**
     * Returns the error for a command after a failed SELECT. Its code is not ERR, which phpredis turns into a result of
     * false instead of an exception.
     */
    public static CommandException afterFailedSelect() {
        return new CommandException(
                "NOPERM SELECT failed on this connection, because that database does not exist. Configure the client for database 0, or add the database to the setting redis.databases");
    }

    public static CommandException wrongCount(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    public Reply reply() {
        return new Reply.Failure(getMessage());
    }
}
