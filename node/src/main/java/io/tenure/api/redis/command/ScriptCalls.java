package io.tenure.api.redis.command;

import io.tenure.api.redis.command.Command.Kind;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.ScriptCommands;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.proto.ScriptMessage;
import io.tenure.security.Caller;
import java.util.Set;

/**
 * Plans the commands that a script calls, with the ordinary command table. It runs on the script thread with a session
 * of its own, so it admits only commands whose handlers use nothing that is confined to the network thread.
 */
final class ScriptCalls implements ScriptCommands {
    /** The commands without keys that a script may call. */
    private static final Set<String> WITHOUT_KEYS = Set.of("ping", "echo", "time", "select", "publish");

    private final Session session;
    private final boolean isReadOnly;
    private final AbsentKeys watched;

    ScriptCalls(PortState port, Caller caller, ScriptCall script, AbsentKeys watched) {
        this.watched = watched;
        session = new Session(port, 0, caller.address());
        session.login().actFor(caller);
        session.state.database = new Database(script.getDatabase(), script.getKeyPrefix());
        session.state.isDraft = true;
        isReadOnly = script.getReadOnly();
    }

    @Override
    public Planned plan(Request request) {
        Plan plan;
        try {
            plan = planOrThrow(request);
        } catch (CommandException e) {
            plan = Plan.of(e.reply());
        }
        Plan planned = plan;
        return new Planned(
                planned.steps(),
                planned.messages().stream()
                        .map(message -> ScriptMessage.newBuilder()
                                .setChannel(message.content().getChannel())
                                .setText(message.content().getText())
                                .build())
                        .toList(),
                result -> {
                    Results results = new Results(result.getStepsList(), null, result.getTimeMillis());
                    watched.onResults(planned.steps(), results);
                    return planned.reply(results);
                });
    }

    @Override
    public boolean mayPlanInAdvance(Request request) {
        Command command = session.port().commands().named(request.word(0));
        return command != null
                && command.keys().equals(Command.Keys.FIRST)
                && command.takes(request)
                && session.login().may(command.rights().of(session, command.keys(), request));
    }

    private Plan planOrThrow(Request request) {
        Command command = session.port().commands().named(request.word(0));
        if (command == null) {
            throw new CommandException("ERR Unknown Redis command called from script: '" + request.shown(0)
                    + "'; Tenure supports only some commands, all on strings");
        }
        if (!command.takes(request)) {
            throw new CommandException("ERR Wrong number of args calling Redis command from script");
        }
        if (!isAllowed(command)) {
            throw new CommandException("ERR This Redis command is not allowed from script: '" + command.name() + "'");
        }
        if (isReadOnly && (command.kind() == Kind.WRITE || command.name().equals("publish"))) {
            throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
        }
        if (session.state.hasSelectFailed && command.touchesKeys()) {
            throw CommandException.afterFailedSelect();
        }
        CommandException denial = request.count() > Commands.WORDS_MAX
                ? tooLarge(command)
                : session.login().refusal(command.name(), command.rights().of(session, command.keys(), request));
        if (denial != null) {
            throw denial;
        }
        if (command.handler().plan(session, request) instanceof Plan plan) {
            return plan;
        }
        throw tooLarge(command);
    }

    private static boolean isAllowed(Command command) {
        boolean isOnKeys = (command.kind() == Kind.READ || command.kind() == Kind.WRITE)
                && command.keys().first() != 0
                && !command.keys().equals(Command.Keys.OF_SCRIPT);
        return isOnKeys || WITHOUT_KEYS.contains(command.name());
    }

    private static CommandException tooLarge(Command command) {
        return new CommandException("ERR '" + command.name() + "' has too many keys for a script");
    }
}
