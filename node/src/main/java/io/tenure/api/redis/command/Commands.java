package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The command table, and the checks that every request passes before its handler runs. */
public final class Commands {
    private static final Set<String> WHILE_SUBSCRIBED =
            Set.of("subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "quit", "reset");

    /**
     * The word count of the largest MSET that fits a transaction. Planning a longer command would hold up the event
     * loop.
     */
    static final int WORDS_MAX = 1 + 2 * Limits.ATOMIC_KEYS_MAX;

    /**
     * The limit on the name and the arguments of commands without keys, such as COMMAND INFO. It is lower because their
     * replies are built without a pause.
     */
    private static final int KEYLESS_WORDS_MAX = 1 + 2000;

    private static final Set<String> DELETIONS = Set.of("del", "unlink");

    private static final int PATTERN_BYTES_MAX = 1024;

    private final Map<String, Command> byName = new LinkedHashMap<>();

    public Commands() {
        Stream.of(
                        StringCommands.all(),
                        KeyCommands.all(),
                        new Keyspace().all(),
                        Multi.all(),
                        Scripts.all(),
                        ConnectionCommands.all(),
                        PubSubCommands.all(),
                        ServerCommands.all(),
                        ClusterCommands.all(),
                        List.of(Command.alone(
                                "command",
                                -1,
                                Rights.IDENTITY,
                                (session, request) -> Task.inTurn(() -> describe(request)))))
                .flatMap(List::stream)
                .forEach(command -> byName.put(command.name(), command));
    }

    /** Returns the task that executes the request. An invalid request gets a plan that replies with the error. */
    public Task plan(Session session, Request request) {
        try {
            Command command = find(session, request);
            return session.multi().isOpen() && command.kind() != Command.Kind.CONTROL
                    ? session.multi().queue(command, request)
                    : command.handler().plan(session, request);
        } catch (CommandException e) {
            return Plan.of(e.reply());
        }
    }

    /** Shows a command and its first key in {@code kv clients}. Any other word may be a value or a password. */
    public void sample(Session session, Request request) {
        Command command = byName.get(request.word(0));
        if (command == null) {
            session.meter.sample("(unknown command)", null);
            return;
        }
        session.meter.sample(
                command.name().toUpperCase(Locale.ROOT),
                command.takes(request) ? command.firstKey(session.state.database, request) : null);
    }

    /** Returns null if there is no such command. Any thread may call it. */
    Command named(String name) {
        return byName.get(name);
    }

    private Command find(Session session, Request request) {
        Command command = byName.get(request.word(0));
        CommandException refusal;
        try {
            refusal = refusal(session, request, command);
        } catch (CommandException e) {
            refusal = e; // Checking the rights of COPY parses an argument, which may be invalid.
        }
        if (refusal != null) {
            session.multi().onRefused(command);
            if (request.word(0).equals("select") && !session.multi().isOpen()) {
                session.state.hasSelectFailed |=
                        request.count() != 2 || !request.word(1).equals("0");
            }
            throw refusal;
        }
        session.onCommand(command);
        return command;
    }

    private static CommandException refusal(Session session, Request request, Command command) {
        // An unauthenticated client does not even learn which commands exist.
        if (session.caller().identity().isAnonymous() && (command == null || command.rights() != Rights.NONE)) {
            return session.login()
                    .refusal(command == null ? "unknown command" : command.name(), Needs.of(Privilege.IDENTITY));
        }
        if (request.refusal() != null) {
            boolean isScript = command != null && command.keys().equals(Command.Keys.OF_SCRIPT);
            return new CommandException((isScript ? Scripts.REFUSED : "ERR ") + request.refusal());
        }
        if (command == null) {
            return new CommandException("ERR unknown command '" + request.shown(0)
                    + "'; Tenure supports only some commands, all on strings, and COMMAND LIST shows them");
        }
        if (!command.takes(request)) {
            return CommandException.wrongCount(command.name());
        }
        if (session.onlyListens() && !WHILE_SUBSCRIBED.contains(command.name())) {
            return new CommandException("ERR Can't execute '" + command.name()
                    + "': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        // A queued SELECT may still succeed; EXEC checks each command again.
        if (session.state.hasSelectFailed
                && command.touchesKeys()
                && !session.multi().hasQueuedSelect()) {
            return CommandException.afterFailedSelect();
        }
        if (request.count() > wordsMax(command)) {
            return tooLong(request, command);
        }
        // After a queued SELECT, the stored keys are not known yet. The transaction is checked as a whole when it is
        // sent.
        Rights rights = session.multi().hasQueuedSelect() && command.touchesKeys() ? Rights.IDENTITY : command.rights();
        CommandException denial = rights == Rights.NONE
                ? null
                : session.login().refusal(command.name(), rights.of(session, command.keys(), request));
        return denial != null ? denial : redirection(session, request, command);
    }

    private static int wordsMax(Command command) {
        if (command.keys().equals(Command.Keys.ALL)) {
            return 1 + Limits.ATOMIC_KEYS_MAX;
        }
        if (command.name().endsWith("subscribe")) {
            return 1 + PubSubCommands.SUBSCRIPTIONS_MAX;
        }
        return command.keys().first() == 0 ? KEYLESS_WORDS_MAX : WORDS_MAX;
    }

    private static CommandException tooLong(Request request, Command command) {
        if (DELETIONS.contains(command.name())) {
            return KeyCommands.tooLargeToDelete(Limits.ATOMIC_KEYS_MAX + " keys");
        }
        int arguments = request.count() - 1;
        return new CommandException(
                command.kind() == Command.Kind.READ
                        ? "ERR a read of " + arguments + " keys; at most " + Limits.ATOMIC_KEYS_MAX + " are allowed"
                        : "ERR '" + command.name() + "' with " + arguments + " arguments; at most "
                                + (wordsMax(command) - 1) + " are allowed, so split it");
    }

    private static CommandException redirection(Session session, Request request, Command command) {
        int firstKey = command.keys().first();
        // Do not redirect an overlong key: every node refuses it, and computing its slot would be slow.
        HostPort leader =
                firstKey == 0 || firstKey >= request.count() || request.array(firstKey).length > Limits.KEY_BYTES_MAX
                        ? null
                        : session.sendsAwayTo(command.kind() == Command.Kind.READ);
        if (leader == null) {
            return null;
        }
        String word = session.state.takesRedirects ? "REDIRECT" : "MOVED " + Slots.of(request.array(firstKey));
        return new CommandException(word + " " + leader.host() + ":" + leader.port());
    }

    private List<ByteString> names(Request request) {
        List<ByteString> all =
                byName.keySet().stream().map(ByteString::copyFromUtf8).toList();
        if (request.count() == 2) {
            return all;
        }
        if (request.count() != 5 || !request.word(2).equals("filterby")) {
            throw CommandException.syntax();
        }
        return switch (request.word(3)) {
            case "pattern" -> Glob.matchNames(request.from(4), PATTERN_BYTES_MAX, all);
            case "module" -> List.of();
            case "aclcat" -> throw new CommandException("ERR Tenure has no ACL categories; filter by PATTERN");
            default -> throw CommandException.syntax();
        };
    }

    private Reply describe(Request request) {
        Stream<Command> all = byName.values().stream();
        return switch (request.count() == 1 ? "info" : request.word(1)) {
            case "count" -> {
                Command.requireCount(request, 2, 2);
                yield Reply.of(byName.size());
            }
            case "list" ->
                new Reply.Array(
                        names(request).stream().<Reply>map(Reply.Bulk::new).toList());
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
