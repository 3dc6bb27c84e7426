package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Implements the subcommands of CLIENT. */
final class ClientCommand {
    private static final int NAME_BYTES_MAX = 1000;
    private static final Pattern NAME = Pattern.compile("[!-~]*");

    private ClientCommand() {}

    static Task plan(Session session, Request request) {
        return switch (request.word(1)) {
            case "list" -> {
                Predicate<Session> filter = filter(request);
                yield (Task.Job) () -> list(session, visibleTo(session).and(filter));
            }
            case "reply" -> Task.inTurn(() -> switchReplies(session, request));
            default -> Plan.of(reply(session, request));
        };
    }

    private static Reply reply(Session session, Request request) {
        return switch (request.word(1)) {
            case "id" -> {
                Command.requireCount(request, 2, 2);
                yield Reply.of(session.id());
            }
            case "getname" -> {
                Command.requireCount(request, 2, 2);
                yield session.state.name.isEmpty() ? Reply.NULL : Reply.of(session.state.name);
            }
            case "info" -> {
                Command.requireCount(request, 2, 2);
                yield Reply.text(session.describe());
            }
            case "setname" -> {
                Command.requireCount(request, 3, 3);
                session.state.name = name(request, 2);
                yield Reply.OK;
            }
            case "setinfo" -> setInfo(session, request);
            case "capa" -> {
                // Accept unknown client capabilities, as Valkey does.
                Command.requireCount(request, 3, Integer.MAX_VALUE);
                session.state.takesRedirects |= IntStream.range(2, request.count())
                        .anyMatch(place -> request.word(place).equals("redirect"));
                yield Reply.OK;
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    /** Checks a name that will appear in a line of CLIENT LIST. */
    static String name(Request request, int place) {
        ByteString name = request.bytes(place);
        if (name.size() > NAME_BYTES_MAX) {
            throw new CommandException("ERR Client names cannot be longer than " + NAME_BYTES_MAX + " bytes.");
        }
        if (!NAME.matcher(name.toStringUtf8()).matches()) {
            throw new CommandException("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        return name.toStringUtf8();
    }

    private static Reply setInfo(Session session, Request request) {
        Command.requireCount(request, 4, 4);
        switch (request.word(2)) {
            case "lib-name" -> session.state.libraryName = name(request, 3);
            case "lib-ver" -> session.state.libraryVersion = name(request, 3);
            default -> throw new CommandException("ERR Unrecognized option '" + request.shown(2) + "'");
        }
        return Reply.OK;
    }

    /**
     * Implements CLIENT REPLY. If it were unsupported, a client would not read the error, and would match later replies
     * to the wrong commands.
     */
    private static Reply switchReplies(Session session, Request request) {
        Command.requireCount(request, 3, 3);
        switch (request.word(2)) {
            case "on" -> session.skipReplies(0);
            case "off" -> session.skipReplies(Long.MAX_VALUE);
            // Skip the reply to this command and to the next.
            case "skip" -> session.skipReplies(Math.max(2, session.repliesToSkip()));
            default -> throw CommandException.syntax();
        }
        return Reply.OK;
    }

    private static Predicate<Session> visibleTo(Session viewer) {
        String owner = viewer.login().owner();
        boolean seesAll = viewer.login().may(Needs.of(Privilege.ADMIN));
        return session -> seesAll || session.login().owner().equals(owner);
    }

    private static Predicate<Session> filter(Request request) {
        if (request.count() == 2) {
            return session -> true;
        }
        if (request.count() == 4 && request.word(2).equals("type")) {
            return switch (request.word(3)) {
                case "normal" -> session -> session.subscriptions() == 0;
                case "pubsub" -> session -> session.subscriptions() > 0;
                case "master", "replica", "slave" -> session -> false;
                default -> throw new CommandException("ERR Unknown client type '" + request.shown(3) + "'");
            };
        }
        if (request.count() < 4 || !request.word(2).equals("id")) {
            throw CommandException.syntax();
        }
        Set<Long> ids = request.from(3).stream()
                .map(id -> Request.parseInteger(id).orElseThrow(() -> new CommandException("ERR Invalid client ID")))
                .collect(Collectors.toSet());
        return session -> ids.contains(session.id());
    }

    private static CompletableFuture<Reply> list(Session session, Predicate<Session> filter) {
        List<Session> all = List.copyOf(session.port().sessions);
        session.holdForJob((long) Long.BYTES * all.size());
        Iterator<Session> left = all.iterator();
        List<Reply.Raw> lines = new ArrayList<>();
        return session.readInTurns(() -> {
                    Session next = left.next();
                    if (!next.isClosed() && filter.test(next)) {
                        Reply.Raw line = new Reply.Raw(ByteString.copyFromUtf8(next.describe()));
                        lines.add(line);
                        session.holdForJob(line.heldBytes());
                    }
                    return !left.hasNext();
                })
                .thenApply(done -> new Reply.Text(lines));
    }
}
