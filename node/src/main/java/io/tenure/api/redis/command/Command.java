package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A Redis command, with the metadata that {@code COMMAND} reports.
 *
 * @param arity the number of words, including the name; if negative, the minimum number
 */
record Command(String name, int arity, Kind kind, Keys keys, Rights rights, Handler handler) {
    private static final Set<String> ON_ALL_KEYS = Set.of("scan", "keys", "dbsize", "flushdb", "flushall");

    /**
     * The handler sees the keys as they are stored. A script gets its keys unchanged, because it passes them to other
     * commands.
     */
    Command {
        Handler ofStoredKeys = handler;
        if (keys.first() != 0 && !keys.equals(Keys.OF_SCRIPT)) {
            handler = (session, request) -> ofStoredKeys.plan(session, keys.stored(session, request));
        }
    }

    /** How a command accesses data, and how it is handled between MULTI and EXEC. */
    enum Kind {
        READ,
        WRITE,
        /** Accesses no keys. */
        LOCAL,
        /** Needs several requests or changes the connection, so it is not allowed inside MULTI. */
        ALONE,
        /** Begins or ends a transaction. */
        CONTROL
    }

    /** The key positions, which cluster clients route by. A negative {@code last} counts from the end. */
    record Keys(int first, int last, int step) {
        static final Keys NONE = new Keys(0, 0, 0);
        static final Keys FIRST = new Keys(1, 1, 1);
        static final Keys SECOND = new Keys(2, 2, 1);
        static final Keys FIRST_TWO = new Keys(1, 2, 1);
        static final Keys ALL = new Keys(1, -1, 1);
        static final Keys PAIRS = new Keys(1, -1, 2);

        /** The keys follow the script and {@code numkeys}. */
        static final Keys OF_SCRIPT = new Keys(3, -1, 1);

        /** Adds the prefix of the connection's database to the keys. */
        Request stored(Session session, Request request) {
            return request.withKeyPrefix(
                    session.state.database.prefix(),
                    place -> place >= first && (last < 0 || place <= last) && (place - first) % step == 0);
        }
    }

    /**
     * What a command needs before it is queued or planned. The requests that it then sends are checked again, by this
     * node and by the node that serves them.
     */
    enum Rights {
        /** A connection may send it before it has authenticated. */
        NONE,
        IDENTITY,
        /** Needs the right to read the command's keys. */
        READ_KEYS,
        WRITE_KEYS,
        /** Needs the right to read all keys that start with the literal prefix of the command's pattern. */
        READ_PATTERN,
        /** Needs the rights to read the first key, and to write the second. */
        COPY,
        /** Needs the right to write the key that has the name of the channel in its first argument. */
        WRITE_CHANNEL,
        /** Needs the right to read all keys of the selected database. */
        READ_ALL,
        WRITE_ALL,
        WRITE_ALL_DATABASES;

        static final Needs TO_READ_ALL = visitor -> visitor.readsRange(KeySpan.getDefaultInstance());
        static final Needs TO_WRITE_ALL = visitor -> visitor.writesRange(KeySpan.getDefaultInstance());

        /** The needs of a request of valid arity. {@link #NONE} declares nothing, so it must not be checked. */
        Needs of(Session session, Keys keys, Request request) {
            Database database = session.state.database;
            return switch (this) {
                case NONE -> visitor -> {};
                case IDENTITY -> Needs.of(Privilege.IDENTITY);
                case READ_KEYS, WRITE_KEYS -> visitor -> visitKeys(keys, keys.stored(session, request), visitor);
                case READ_PATTERN ->
                    visitor -> visitor.readsRange(database.rangeOf(new Glob(Keyspace.patternOf(request))));
                case COPY ->
                    visitor -> {
                        visitor.reads(database.storedKey(request.bytes(1)));
                        visitor.writes(KeyCommands.targetOfCopy(session, request));
                    };
                case WRITE_CHANNEL -> visitor -> visitor.writes(request.bytes(1));
                case READ_ALL -> visitor -> visitor.readsRange(database.range());
                case WRITE_ALL -> visitor -> visitor.writesRange(database.range());
                case WRITE_ALL_DATABASES ->
                    visitor -> session.port()
                            .node()
                            .databases()
                            .disjoint()
                            .forEach(each -> visitor.writesRange(each.range()));
            };
        }

        /** Declares the rights that the request's keys need. */
        private void visitKeys(Keys keys, Request request, Needs.Visitor visitor) {
            if (keys.equals(Keys.NONE)) {
                return;
            }
            visitor.needs(Privilege.IDENTITY); // Even a script without keys needs a login.
            if (visitor.allowsAllKeys()) {
                return;
            }
            int words = request.count();
            int end = keys.last() < 0 ? words : Math.min(words, keys.last() + 1);
            if (keys.equals(Keys.OF_SCRIPT)) {
                long declared = Request.parseInteger(request.bytes(2)).orElse(0);
                end = keys.first() + (int) Math.max(0, Math.min(declared, words - keys.first()));
            }
            for (int place = keys.first(); place < end; place += keys.step()) {
                if (this == READ_KEYS) {
                    visitor.reads(request.bytes(place));
                } else {
                    visitor.writes(request.bytes(place));
                }
            }
        }
    }

    /** Turns a request of valid arity into a task, or throws a {@link CommandException}. */
    @FunctionalInterface
    interface Handler {
        Task plan(Session session, Request request);
    }

    static Command read(String name, int arity, Keys keys, Function<Request, Task> plan) {
        return new Command(name, arity, Kind.READ, keys, Rights.READ_KEYS, (session, request) -> plan.apply(request));
    }

    static Command write(String name, int arity, Keys keys, Function<Request, Task> plan) {
        return new Command(name, arity, Kind.WRITE, keys, Rights.WRITE_KEYS, (session, request) -> plan.apply(request));
    }

    /**
     * Defines a command whose short reply is built as soon as it is parsed, possibly before earlier commands finish.
     */
    static Command local(String name, int arity, Rights rights, BiFunction<Session, Request, Reply> reply) {
        return new Command(
                name,
                arity,
                Kind.LOCAL,
                Keys.NONE,
                rights,
                (session, request) -> Plan.of(reply.apply(session, request)));
    }

    static Command alone(String name, int arity, Rights rights, Handler handler) {
        return new Command(name, arity, Kind.ALONE, Keys.NONE, rights, handler);
    }

    static CommandException unknownSubcommand(Request request) {
        return new CommandException("ERR unknown subcommand '" + request.shown(1) + "'");
    }

    /** Throws unless the request has from {@code least} to {@code most} words, including the command's name. */
    static void requireCount(Request request, int least, int most) {
        if (request.count() < least || request.count() > most) {
            throw CommandException.wrongCount(request.word(0) + "|" + request.word(1));
        }
    }

    /** Returns the first key, the pattern or the channel of a request of valid arity, or null. */
    ByteString firstKey(Database database, Request request) {
        if (rights == Rights.READ_PATTERN) {
            return database.storedKey(Keyspace.patternOf(request));
        }
        if (rights == Rights.WRITE_CHANNEL) {
            return request.bytes(1);
        }
        boolean hasKey = keys.first > 0
                && keys.first < request.count()
                && (!keys.equals(Keys.OF_SCRIPT)
                        || Request.parseInteger(request.bytes(2)).orElse(0) > 0);
        return hasKey ? database.storedKey(request.bytes(keys.first)) : null;
    }

    boolean touchesKeys() {
        return keys.first != 0 || ON_ALL_KEYS.contains(name);
    }

    /** Whether this command may change a {@link ClientState}. */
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
