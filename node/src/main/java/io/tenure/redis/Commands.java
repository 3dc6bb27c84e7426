package io.tenure.redis;

import io.tenure.protocol.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** All commands by name, and what every request goes through before its own handler. */
final class Commands {
    private static final Set<String> WHILE_SUBSCRIBED =
            Set.of("subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "quit", "reset");

    private final Map<String, Command> byName = new LinkedHashMap<>();

    Commands() {
        Stream.of(
                        StringCommands.all(),
                        KeyCommands.all(),
                        new Keyspace().all(),
                        Multi.all(),
                        new Scripts().all(),
                        ConnectionCommands.all(),
                        ServerCommands.all(),
                        ClusterCommands.all(),
                        List.of(Command.alone(
                                "command", -1, (session, request) -> Task.inTurn(() -> describe(request)))))
                .flatMap(List::stream)
                .forEach(command -> byName.put(command.name(), command));
    }

    /** What is to be done for it; an error is a plan like any other. */
    Task plan(Session session, Request request) {
        try {
            Command command = find(session, request);
            return session.multi().isOpen() && command.kind() != Command.Kind.CONTROL
                    ? session.multi().queue(command, request)
                    : command.handler().plan(session, request);
        } catch (CommandException e) {
            return Plan.of(e.reply());
        }
    }

    private Command find(Session session, Request request) {
        Command command = byName.get(request.word(0));
        CommandException refusal = refusal(session, request, command);
        if (refusal != null) {
            session.multi().onRefused(command);
            throw refusal;
        }
        session.onCommand(command);
        return command;
    }

    private static CommandException refusal(Session session, Request request, Command command) {
        if (request.refusal() != null) {
            return new CommandException("ERR " + request.refusal());
        }
        if (command == null) {
            return new CommandException("ERR unknown command '" + request.shown(0)
                    + "'; Tenure keeps strings only, and COMMAND LIST names what it has");
        }
        if (!command.takes(request)) {
            return CommandException.wrongCount(command.name());
        }
        if (session.onlyListens() && !WHILE_SUBSCRIBED.contains(command.name())) {
            return new CommandException("ERR Can't execute '" + command.name()
                    + "': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        int firstKey = command.keys().first();
        HostPort leader = firstKey == 0 || firstKey >= request.count()
                ? null
                : session.sendsAwayTo(command.kind() == Command.Kind.READ);
        if (leader == null) {
            return null;
        }
        String word = session.takesRedirects ? "REDIRECT" : "MOVED " + Slots.of(request.array(firstKey));
        return new CommandException(word + " " + leader.host() + ":" + leader.port());
    }

    private Reply describe(Request request) {
        Stream<Command> all = byName.values().stream();
        return switch (request.count() == 1 ? "info" : request.word(1)) {
            case "count" -> Reply.of(byName.size());
            case "list" ->
                new Reply.Array(all.map(command -> Reply.of(command.name())).toList());
            case "docs" -> Reply.map();
            case "info" -> {
                Stream<Command> asked = request.count() <= 2
                        ? all
                        : IntStream.range(2, request.count()).mapToObj(place -> byName.get(request.word(place)));
                yield new Reply.Array(asked.map(command -> command == null ? Reply.NULL : command.description())
                        .toList());
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }
}
