package io.tenure.redis;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What clients send when they connect, and what else concerns their connection alone. */
final class ConnectionCommands {
    private static final Reply PONG = new Reply.Status("PONG");
    private static final Pattern NAME = Pattern.compile("[!-~]{0,1000}");
    private static final int SUBSCRIPTIONS_MAX = 1000;

    private ConnectionCommands() {}

    static List<Command> all() {
        return List.of(
                Command.local("ping", -1, ConnectionCommands::ping),
                Command.local("echo", 2, (session, request) -> new Reply.Bulk(request.bytes(1))),
                Command.local("auth", -2, (session, request) -> authenticate(request)),
                Command.local("select", 2, (session, request) -> select(request)),
                new Command("client", -2, Command.Kind.LOCAL, Command.Keys.NONE, ConnectionCommands::planClient),
                Command.alone("hello", -1, (session, request) -> Task.inTurn(() -> hello(session, request))),
                atAnyTime("quit", -1, ConnectionCommands::quit),
                atAnyTime("reset", 1, ConnectionCommands::reset),
                subscription("subscribe", -2, session -> session.channels),
                subscription("psubscribe", -2, session -> session.patterns),
                subscription("unsubscribe", -1, session -> session.channels),
                subscription("punsubscribe", -1, session -> session.patterns));
    }

    private static Command atAnyTime(String name, int arity, Function<Session, Reply> reply) {
        return new Command(
                name,
                arity,
                Command.Kind.CONTROL,
                Command.Keys.NONE,
                (session, request) -> Task.inTurn(() -> reply.apply(session)));
    }

    private static Reply ping(Session session, Request request) {
        if (request.count() > 2) {
            throw CommandException.wrongCount("ping");
        }
        Reply message = new Reply.Bulk(request.count() == 2 ? request.bytes(1) : ByteString.EMPTY);
        if (session.onlyListens()) {
            return Reply.array(Reply.of("pong"), message);
        }
        return request.count() == 2 ? message : PONG;
    }

    /** As a Redis without passwords answers: who believes that there is one is to learn better. */
    private static Reply authenticate(Request request) {
        if (request.count() == 2) {
            throw new CommandException(
                    "ERR AUTH <password> called without any password configured for the default user. Tenure has no passwords");
        }
        if (request.count() > 3) {
            throw CommandException.syntax();
        }
        return admit(request, 1);
    }

    private static Reply admit(Request request, int userPlace) {
        if (!request.shown(userPlace).equals("default")) {
            throw new CommandException("WRONGPASS invalid username-password pair or user is disabled.");
        }
        return Reply.OK;
    }

    private static Reply select(Request request) {
        if (request.integer(1) != 0) {
            throw new CommandException("ERR DB index is out of range");
        }
        return Reply.OK;
    }

    private static Reply hello(Session session, Request request) {
        long version = request.count() == 1
                ? (session.isResp3 ? 3 : 2)
                : Request.parseInteger(request.bytes(1))
                        .orElseThrow(
                                () -> new CommandException("ERR Protocol version is not an integer or out of range"));
        if (version != 2 && version != 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        String name = session.name;
        for (int place = 2; place < request.count(); place += 2) {
            if (request.word(place).equals("auth") && place + 2 < request.count()) {
                admit(request, ++place);
            } else if (request.word(place).equals("setname") && place + 1 < request.count()) {
                name = name(request, place + 1);
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + request.shown(place) + "'");
            }
        }
        session.name = name;
        session.isResp3 = version == 3;
        return Reply.map(
                Reply.of("server"), Reply.of("redis"),
                Reply.of("version"), Reply.of(ServerCommands.REDIS_VERSION),
                Reply.of("proto"), Reply.of(version),
                Reply.of("id"), Reply.of(session.id()),
                Reply.of("mode"), Reply.of(session.port().mode()),
                Reply.of("role"), Reply.of(session.port().isMaster() ? "master" : "replica"),
                Reply.of("modules"), Reply.array());
    }

    /** It will stand in a line of CLIENT LIST. */
    private static String name(Request request, int place) {
        String name = request.bytes(place).toStringUtf8();
        if (!NAME.matcher(name).matches()) {
            throw new CommandException("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        return name;
    }

    /** The list may be long, so a batch must not gather many. */
    private static Task planClient(Session session, Request request) {
        return request.word(1).equals("list")
                ? Task.inTurn(() -> client(session, request))
                : Plan.of(client(session, request));
    }

    private static Reply client(Session session, Request request) {
        return switch (request.word(1)) {
            case "id" -> Reply.of(session.id());
            case "getname" -> session.name.isEmpty() ? Reply.NULL : Reply.of(session.name);
            case "info" -> new Reply.Text(session.describe());
            case "list" ->
                new Reply.Text(session.port().sessions().map(Session::describe).collect(Collectors.joining()));
            case "setname" -> {
                Command.requireCount(request, 3, 3);
                session.name = name(request, 2);
                yield Reply.OK;
            }
            case "setinfo" -> setInfo(session, request);
            case "capa" -> {
                session.takesRedirects |= IntStream.range(2, request.count())
                        .anyMatch(place -> request.word(place).equals("redirect"));
                yield Reply.OK;
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    private static Reply setInfo(Session session, Request request) {
        Command.requireCount(request, 4, 4);
        switch (request.word(2)) {
            case "lib-name" -> session.libraryName = name(request, 3);
            case "lib-ver" -> session.libraryVersion = name(request, 3);
            default -> throw new CommandException("ERR Unrecognized option '" + request.shown(2) + "'");
        }
        return Reply.OK;
    }

    private static Reply quit(Session session) {
        session.hasQuit = true;
        return Reply.OK;
    }

    private static Reply reset(Session session) {
        session.reset();
        return new Reply.Status("RESET");
    }

    /** Nothing is ever published; some clients subscribe whenever they connect. */
    private static Command subscription(String name, int arity, Function<Session, Set<ByteString>> kept) {
        return Command.alone(
                name, arity, (session, request) -> Task.inTurn(() -> subscribe(session, request, kept.apply(session))));
    }

    private static Reply subscribe(Session session, Request request, Set<ByteString> kept) {
        boolean ends = request.word(0).endsWith("unsubscribe");
        List<ByteString> names = request.count() == 1 ? List.copyOf(kept) : request.from(1);
        boolean isTooMuch = session.subscriptions() + names.size() > SUBSCRIPTIONS_MAX
                || names.stream().anyMatch(name -> name.size() > SUBSCRIPTIONS_MAX);
        if (!ends && isTooMuch) {
            throw new CommandException("ERR at most " + SUBSCRIPTIONS_MAX + " subscriptions, of so many bytes each");
        }
        Reply kind = Reply.of(request.word(0));
        List<List<Reply>> messages = new ArrayList<>();
        for (ByteString name : names) {
            if (ends) {
                kept.remove(name);
            } else {
                kept.add(name);
            }
            messages.add(List.of(kind, new Reply.Bulk(name), Reply.of(session.subscriptions())));
        }
        return new Reply.Pushes(
                messages.isEmpty() ? List.of(List.of(kind, Reply.NULL, Reply.of(session.subscriptions()))) : messages);
    }
}
