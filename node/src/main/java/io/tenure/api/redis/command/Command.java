package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A Redis command, with the metadata that {@code COMMAND} reports.
 *
 * @param arity the number of words, including the name; if negative, the minimum number
 */
record Command(String name, int arity, Kind kind, Keys keys, Handler handler) {
    private static final Set<String> ON_ALL_KEYS = Set.of("scan", "keys", "dbsize", "flushdb", "flushall");

    /** How a command accesses data, and how it is handled between MULTI and EXEC. */
    enum Kind {
        READ,
        WRITE,
        /** Needs no data. */
        LOCAL,
        /** Is more than one request, or changes the connection: not for a transaction. */
        ALONE,
        /** Begins or ends a transaction. */
        CONTROL
    }

    /** The key positions, which cluster clients route by. A negative {@code last} counts from the end. */
    record Keys(int first, int last, int step) {
        static final Keys NONE = new Keys(0, 0, 0);
        static final Keys FIRST = new Keys(1, 1, 1);
        static final Keys ALL = new Keys(1, -1, 1);
        static final Keys PAIRS = new Keys(1, -1, 2);

        /** Behind the script and their number. */
        static final Keys OF_SCRIPT = new Keys(3, 3, 1);
    }

    /** Turns a request of valid arity into a task, or throws a {@link CommandException}. */
    @FunctionalInterface
    interface Handler {
        Task plan(Session session, Request request);
    }

    static Command read(String name, int arity, Keys keys, Function<Request, Task> plan) {
        return new Command(name, arity, Kind.READ, keys, (session, request) -> plan.apply(request));
    }

    static Command write(String name, int arity, Keys keys, Function<Request, Task> plan) {
        return new Command(name, arity, Kind.WRITE, keys, (session, request) -> plan.apply(request));
    }

    /** Its short answer is made when it is read, which may be before earlier commands are done. */
    static Command local(String name, int arity, BiFunction<Session, Request, Reply> reply) {
        return new Command(
                name, arity, Kind.LOCAL, Keys.NONE, (session, request) -> Plan.of(reply.apply(session, request)));
    }

    static Command alone(String name, int arity, Handler handler) {
        return new Command(name, arity, Kind.ALONE, Keys.NONE, handler);
    }

    static CommandException unknownSubcommand(Request request) {
        return new CommandException("ERR unknown subcommand '" + request.shown(1) + "'");
    }

    /** Throws unless the subcommand has so many words in all. */
    static void requireCount(Request request, int least, int most) {
        if (request.count() < least || request.count() > most) {
            throw CommandException.wrongCount(request.word(0) + "|" + request.word(1));
        }
    }

    boolean touchesKeys() {
        return keys.first != 0 || ON_ALL_KEYS.contains(name);
    }

    /** Whether it may change a {@link ClientState}. */
    boolean mayChangeState() {
        return kind == Kind.LOCAL || keys.equals(Keys.OF_SCRIPT);
    }

    boolean takes(Request request) {
        return arity < 0 ? request.count() >= -arity : request.count() == arity;
    }

    Reply description() {
        Keys told = keys.equals(Keys.OF_SCRIPT) ? Keys.NONE : keys;
        String flag = switch (kind) {
            case READ -> "readonly";
            case WRITE -> told.equals(keys) ? "write" : "movablekeys";
            default -> "stale";
        };
        return Reply.array(
                Reply.of(name),
                Reply.of(arity),
                Reply.array(new Reply.Status(flag)),
                Reply.of(told.first),
                Reply.of(told.last),
                Reply.of(told.step),
                // Categories, tips, specifications of keys, subcommands.
                Reply.array(),
                Reply.array(),
                Reply.array(),
                Reply.array());
    }
}
