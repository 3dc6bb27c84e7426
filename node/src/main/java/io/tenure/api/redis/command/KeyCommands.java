package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Implements the commands that test for keys, delete them or manage their expiry. */
final class KeyCommands {
    private static final Set<String> EXPIRE_OPTIONS = Set.of("nx", "xx", "gt", "lt");

    private KeyCommands() {}

    static List<Command> all() {
        return List.of(
                Command.read("exists", -2, Keys.ALL, KeyCommands::exists),
                Command.read("type", 2, Keys.FIRST, KeyCommands::type),
                new Command("del", -2, Command.Kind.WRITE, Keys.ALL, Rights.WRITE_KEYS, KeyCommands::delete),
                new Command("unlink", -2, Command.Kind.WRITE, Keys.ALL, Rights.WRITE_KEYS, KeyCommands::delete),
                new Command("delex", -2, Command.Kind.WRITE, Keys.FIRST, Rights.WRITE_KEYS, KeyCommands::deleteIf),
                Command.write("delifeq", 3, Keys.FIRST, request -> deleteIfValue(request.bytes(1), request.bytes(2))),
                Command.write("expire", -3, Keys.FIRST, request -> expire(request, Expiration.EX)),
                Command.write("pexpire", -3, Keys.FIRST, request -> expire(request, Expiration.PX)),
                Command.write("expireat", -3, Keys.FIRST, request -> expire(request, Expiration.EXAT)),
                Command.write("pexpireat", -3, Keys.FIRST, request -> expire(request, Expiration.PXAT)),
                Command.write("persist", 2, Keys.FIRST, KeyCommands::persist),
                Command.read("ttl", 2, Keys.FIRST, request -> timeLeft(request, Expiration.EX)),
                Command.read("pttl", 2, Keys.FIRST, request -> timeLeft(request, Expiration.PX)),
                Command.read("expiretime", 2, Keys.FIRST, request -> timeLeft(request, Expiration.EXAT)),
                Command.read("pexpiretime", 2, Keys.FIRST, request -> timeLeft(request, Expiration.PXAT)));
    }

    private static Plan exists(Request request) {
        List<KeyStep> steps = Steps.each(StepKind.GET, request.from(1), false);
        return Plan.of(
                steps,
                results -> Reply.of(IntStream.range(0, steps.size())
                        .filter(results::present)
                        .count()));
    }

    private static Plan type(Request request) {
        return Plan.of(
                Steps.of(StepKind.GET, request.bytes(1)),
                results -> new Reply.Status(results.present(0) ? "string" : "none"));
    }

    /** Caches clear themselves by one DEL of all their keys: what no transaction holds goes in several. */
    private static Task delete(Session session, Request request) {
        List<ByteString> keys = request.from(1);
        if (keys.size() > Limits.KEYS_A_REQUEST_MAX) {
            return deleteInParts(session, keys);
        }
        List<KeyStep> steps = Steps.each(StepKind.DELETE, keys, false);
        if (steps.size() == 1) {
            return Plan.of(steps, results -> Reply.of(results.changed(0)));
        }
        Plan whole = Plan.of(
                steps,
                results -> Reply.of(IntStream.range(0, steps.size())
                        .filter(place -> results.step(place).getChanged())
                        .count()));
        return TransactionSize.of(whole).fits(session.port().valueBytesMax()) ? whole : deleteInParts(session, keys);
    }

    private static Task.Job deleteInParts(Session session, List<ByteString> keys) {
        return () -> new Deletion(session).run(keys);
    }

    private static Task deleteIf(Session session, Request request) {
        if (request.count() == 2) {
            return delete(session, request);
        }
        if (request.count() != 4 || !request.word(2).equals("ifeq")) {
            throw CommandException.syntax();
        }
        return deleteIfValue(request.bytes(1), request.bytes(3));
    }

    static Plan deleteIfValue(ByteString key, ByteString value) {
        return Plan.of(
                Steps.of(StepKind.DELETE, key).addConditions(Steps.when(key).setValue(value)),
                results -> Reply.of(results.changed(0)));
    }

    private static Plan expire(Request request, Expiration expiration) {
        Set<String> options = expireOptions(request);
        ByteString key = request.bytes(1);
        long millis = expiration.millisFromNow(request, 2);
        KeyStep.Builder step = Steps.of(StepKind.EXPIRE, key).setMillisFromNow(millis);
        step.addConditions(Steps.when(key).setPresent(true));
        for (String option : options) {
            step.addConditions(
                    switch (option) {
                        case "nx" -> Steps.when(key).setDeadlineMillis(0);
                        case "xx" -> Steps.when(key).setExpiresWithinMillis(Long.MAX_VALUE);
                        case "gt" -> Steps.when(key).setExpiresWithinMillis(millis);
                        default -> Steps.when(key).setOutlastsMillis(millis);
                    });
        }
        return Plan.of(step, results -> Reply.of(results.taken(0)));
    }

    private static Set<String> expireOptions(Request request) {
        Set<String> options = new TreeSet<>();
        for (int place = 3; place < request.count(); place++) {
            if (!EXPIRE_OPTIONS.contains(request.word(place))) {
                throw new CommandException("ERR Unsupported option " + request.shown(place));
            }
            options.add(request.word(place));
        }
        if (options.contains("nx") && options.size() > 1) {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (options.contains("gt") && options.contains("lt")) {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }
        return options;
    }

    private static Plan persist(Request request) {
        return Plan.of(Steps.of(StepKind.EXPIRE, request.bytes(1)), results -> Reply.of(results.changed(0)));
    }

    private static Plan timeLeft(Request request, Expiration expiration) {
        return Plan.needingTime(Steps.each(StepKind.GET, request.from(1), false), results -> {
            long deadline = results.step(0).getDeadlineMillis();
            if (deadline == 0) {
                return Reply.of(results.present(0) ? -1 : -2);
            }
            return Reply.of(expiration.tell(Math.max(0, deadline - results.timeMillis())));
        });
    }
}
