package io.tenure.api.redis.resp;

import io.tenure.api.redis.command.Session;
import io.tenure.client.logic.Result;

/** Ends a command with an error reply, worded as in Redis where possible. The connection stays open. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Of a write that is done, but whose result was lost on its way. */
    public static final String LOST = "UNKNOWN done, but its answer is lost";

    public static final String NO_INTEGER = "ERR value is not an integer or out of range";

    private static final String NO_LEADER = "CLUSTERDOWN no leader; ";

    public CommandException(String text) {
        super(text, null, false, false);
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    /** Not ERR, which phpredis turns into a result of false instead of an exception. */
    public static CommandException afterFailedSelect() {
        return new CommandException(
                "NOPERM SELECT failed on this connection, because Tenure has only database 0. Configure the client for database 0, or send SELECT 0");
    }

    public static CommandException wrongCount(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    /** The first word tells clients whether they may send it again: all but UNKNOWN mean that it is certainly not done. */
    public static CommandException of(Session session, Result.Failed failed) {
        String words = switch (failed.failure()) {
            case INVALID -> "ERR ";
            case UNKNOWN -> "UNKNOWN may or may not have taken effect; ";
            case NOT_DONE ->
                switch (failed.refusal()) {
                    case DISK_FULL -> "MISCONF ";
                    case BUSY -> "TRYAGAIN too many requests in flight; ";
                    case NOT_LEADER -> NO_LEADER;
                    default -> session.port().knowsLeader() ? "TRYAGAIN a node is slow or unreachable; " : NO_LEADER;
                };
        };
        return new CommandException(words + failed.reason());
    }

    /** Of a transaction that only reads, and so has no effect whatever became of it. */
    public static CommandException ofRead(Session session, Result.Failed failed) {
        return failed.failure() == Result.Failure.UNKNOWN
                ? of(
                        session,
                        new Result.Failed(Result.Failure.NOT_DONE, failed.node(), failed.term(), failed.reason(), null))
                : of(session, failed);
    }

    /** The result of a read if it is a success. */
    public static <R extends Result> R expect(Session session, Class<R> kind, Result result) {
        if (result instanceof Result.Failed failed) {
            throw ofRead(session, failed);
        }
        return kind.cast(result);
    }

    public Reply reply() {
        return new Reply.Failure(getMessage());
    }
}
