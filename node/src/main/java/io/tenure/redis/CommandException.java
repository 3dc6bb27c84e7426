package io.tenure.redis;

import io.tenure.client.logic.Result;

/** A command is answered with an error, in Redis' words where it has some; the connection goes on. */
final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Of a write that is done, but whose result was lost on its way. */
    static final String LOST = "UNKNOWN done, but its answer is lost";

    static final String NO_INTEGER = "ERR value is not an integer or out of range";

    CommandException(String text) {
        super(text, null, false, false);
    }

    static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    static CommandException wrongCount(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    /** The first word tells clients whether they may send it again: all but UNKNOWN mean that it is certainly not done. */
    static CommandException of(Result.Failed failed) {
        String words = switch (failed.failure()) {
            case INVALID -> "ERR ";
            case UNKNOWN -> "UNKNOWN may or may not have taken effect; ";
            case NOT_DONE ->
                switch (failed.refusal()) {
                    case DISK_FULL -> "MISCONF ";
                    case BUSY -> "TRYAGAIN too much under way; ";
                    default -> "CLUSTERDOWN no leader; ";
                };
        };
        return new CommandException(words + failed.reason());
    }

    /** Of a transaction that only reads, and so has no effect whatever became of it. */
    static CommandException ofRead(Result.Failed failed) {
        return failed.failure() == Result.Failure.UNKNOWN
                ? of(new Result.Failed(Result.Failure.NOT_DONE, failed.node(), failed.term(), failed.reason(), null))
                : of(failed);
    }

    /** The result of a read if it is a success. */
    static <R extends Result> R expect(Class<R> kind, Result result) {
        if (result instanceof Result.Failed failed) {
            throw ofRead(failed);
        }
        return kind.cast(result);
    }

    Reply reply() {
        return new Reply.Failure(getMessage());
    }
}
