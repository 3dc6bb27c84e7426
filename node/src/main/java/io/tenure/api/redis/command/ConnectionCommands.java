package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements the commands that concern only the connection, such as those that clients send on connect. */
final class ConnectionCommands {
    private static final Reply PONG = new Reply.Status("PONG");

    private ConnectionCommands() {}

    static List<Command> all() {
        return List.of(
                Command.local("ping", -1, Rights.IDENTITY, ConnectionCommands::ping),
                Command.local("echo", 2, Rights.IDENTITY, (session, request) -> new Reply.Bulk(request.bytes(1))),
                new Command(
                        "auth",
                        -2,
                        Command.Kind.LOCAL,
                        Command.Keys.NONE,
                        Rights.NONE,
                        ConnectionCommands::authenticate),
                Command.local("select", 2, Rights.IDENTITY, ConnectionCommands::select),
                new Command("client", -2, Command.Kind.LOCAL, Command.Keys.NONE, Rights.IDENTITY, ClientCommand::plan),
                Command.alone("hello", -1, Rights.NONE, (session, request) -> (Task.Job) () -> hello(session, request)),
                atAnyTime("quit", -1, ConnectionCommands::quit),
                atAnyTime("reset", 1, ConnectionCommands::reset));
    }

    private static Command atAnyTime(String name, int arity, Function<Session, Reply> reply) {
        return new Command(
                name,
                arity,
                Command.Kind.CONTROL,
                Command.Keys.NONE,
                Rights.NONE,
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

    /**
     * Over TLS, AUTH runs as a job and so ends the batch, because earlier commands must run as the user who sent them.
     */
    private static Task authenticate(Session session, Request request) {
        if (request.count() > 3) {
            throw CommandException.syntax();
        }
        String user = request.count() == 3 ? request.shown(1) : null;
        String token = request.shown(request.count() - 1);
        if (!session.caller().identity().usesTls()) {
            session.login().checkWithoutTls(user, token);
            return Plan.of(Reply.OK);
        }
        return (Task.Job) () -> session.login().authenticate(user, token).thenApply(done -> Reply.OK);
    }

    /**
     * Implements SELECT. A failure blocks access to keys, because many clients ignore the error and would overwrite
     * another database.
     */
    private static Reply select(Session session, Request request) {
        session.state.hasSelectFailed = true;
        session.state.database = database(session, request, 1);
        session.state.hasSelectFailed = false;
        return Reply.OK;
    }

    static Database database(Session session, Request request, int place) {
        Database database = session.port().node().databases().get(request.integer(place));
        if (database == null) {
            throw new CommandException("ERR DB index is out of range");
        }
        return database;
    }

    private static CompletableFuture<Reply> hello(Session session, Request request) {
        long version = request.count() == 1
                ? (session.isResp3 ? 3 : 2)
                : Request.parseInteger(request.bytes(1))
                        .orElseThrow(
                                () -> new CommandException("ERR Protocol version is not an integer or out of range"));
        if (version != 2 && version != 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        String name = session.state.name;
        int userPlace = 0;
        for (int place = 2; place < request.count(); place += 2) {
            if (request.word(place).equals("auth") && place + 2 < request.count()) {
                userPlace = ++place;
            } else if (request.word(place).equals("setname") && place + 1 < request.count()) {
                name = ClientCommand.name(request, place + 1);
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + request.shown(place) + "'");
            }
        }
        String newName = name;
        return logIn(session, request, userPlace).thenApply(done -> greet(session, version, newName));
    }

    /** {@code userPlace} is 0 if HELLO has no AUTH option. */
    private static CompletableFuture<Void> logIn(Session session, Request request, int userPlace) {
        if (userPlace > 0) {
            return session.login().authenticate(request.shown(userPlace), request.shown(userPlace + 1));
        }
        if (!session.login().may(Needs.of(Privilege.IDENTITY))) {
            throw new CommandException("NOAUTH HELLO must be called with the client already authenticated;"
                    + " send AUTH first, or HELLO <proto> AUTH <user> <token>");
        }
        return CompletableFuture.completedFuture(null);
    }

    private static Reply greet(Session session, long version, String name) {
        session.state.name = name;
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

    private static Reply quit(Session session) {
        session.hasQuit = true;
        return Reply.OK;
    }

    private static Reply reset(Session session) {
        session.reset();
        session.login().reset();
        return new Reply.Status("RESET");
    }
}
