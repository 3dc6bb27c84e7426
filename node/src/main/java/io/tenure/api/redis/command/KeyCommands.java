package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.kv.store.DataMemory;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Implements the commands that test for keys, delete, rename or copy them, or manage their expiry. */
final class KeyCommands {
    /** The most that a key adds to a request for its deletion, besides its name. */
    private static final int DELETED_KEY_BYTES = 8;

    private static final Set<String> EXPIRE_OPTIONS = Set.of("nx", "xx", "gt", "lt");

    private KeyCommands() {}

    static List<Command> all() {
        return List.of(
                Command.read("exists", -2, Keys.ALL, KeyCommands::exists),
                Command.read("touch", -2, Keys.ALL, KeyCommands::exists),
                new Command("memory", -2, Command.Kind.READ, Keys.SECOND, Rights.READ_KEYS, KeyCommands::memoryUsage),
                Command.write("rename", 3, Keys.FIRST_TWO, request -> rename(request, true)),
                Command.write("renamenx", 3, Keys.FIRST_TWO, request -> rename(request, false)),
                new Command("copy", -3, Command.Kind.WRITE, Keys.FIRST_TWO, Rights.COPY, KeyCommands::copy),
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

    /** Implements MEMORY USAGE, which reports how much of the node's data limit the key uses. */
    private static Plan memoryUsage(Session session, Request request) {
        if (!request.word(1).equals("usage")) {
            throw Command.unknownSubcommand(request);
        }
        Command.requireCount(request, 3, Integer.MAX_VALUE);
        if (request.count() > 3
                && (request.count() != 5 || !request.word(3).equals("samples") || request.integer(4) < 0)) {
            throw CommandException.syntax();
        }
        ByteString key = request.bytes(2);
        DataMemory memory = session.port().node().store().memory();
        return Plan.of(Steps.of(StepKind.GET, key), results -> {
            StepReply found = results.step(0);
            long ttlBytes = found.getDeadlineMillis() == 0 ? 0 : memory.deadlineBytes(key.size());
            return results.present(0)
                    ? Reply.of(memory.addedBytes(key.size(), (int) found.getNumber()) + ttlBytes)
                    : Reply.NULL;
        });
    }

    /**
     * Plans a RENAME. The plan has a step for each key that it changes, so that a pipeline changes no more keys than it
     * has steps.
     */
    private static Plan rename(Request request, boolean replaces) {
        ByteString source = request.bytes(1);
        ByteString target = request.bytes(2);
        KeyStep look = Steps.of(StepKind.GET, source).build();
        boolean moves = !source.equals(target);
        return Plan.of(
                moves ? List.of(look, transfer(StepKind.MOVE, source, target, replaces)) : List.of(look), results -> {
                    boolean isMoved = moves && results.changed(1);
                    if (!isMoved && !results.present(0)) {
                        throw new CommandException("ERR no such key");
                    }
                    return replaces ? Reply.OK : Reply.of(isMoved);
                });
    }

    private static Plan copy(Session session, Request request) {
        ByteString source = request.bytes(1);
        ByteString target = targetOfCopy(session, request.withoutKeyPrefix());
        if (source.equals(target)) {
            throw new CommandException("ERR source and destination objects are the same");
        }
        boolean replaces = false;
        for (int place = 3; place < request.count(); place++) {
            if (request.word(place).equals("replace")) {
                replaces = true;
            } else if (!request.word(place).equals("db") || ++place == request.count()) {
                throw CommandException.syntax();
            }
        }
        return Plan.of(
                List.of(transfer(StepKind.COPY, source, target, replaces)), results -> Reply.of(results.changed(0)));
    }

    /** The stored key that COPY writes, which may be in another database. */
    static ByteString targetOfCopy(Session session, Request request) {
        Database database = session.state.database;
        for (int place = 3; place + 1 < request.count(); place++) {
            database = request.word(place).equals("db")
                    ? ConnectionCommands.database(session, request, ++place)
                    : database;
        }
        return database.storedKey(request.bytes(2));
    }

    private static KeyStep transfer(StepKind kind, ByteString source, ByteString target, boolean replaces) {
        KeyStep.Builder step = Steps.of(kind, target).setSource(source);
        return (replaces ? step : step.addConditions(Steps.when(target).setPresent(false))).build();
    }

    private static Plan delete(Session session, Request request) {
        List<ByteString> keys = request.from(1);
        long bytes =
                keys.stream().mapToLong(key -> key.size() + DELETED_KEY_BYTES).sum();
        int bytesMax = session.port().valueBytesMax() + Limits.KEY_BYTES_MAX;
        if (keys.size() > 1 && bytes > bytesMax) {
            throw tooLargeToDelete(bytesMax + " bytes of keys, counting " + DELETED_KEY_BYTES + " more for each");
        }
        List<KeyStep> steps = Steps.each(StepKind.DELETE, keys, false);
        if (steps.size() == 1) {
            return Plan.of(steps, results -> Reply.of(results.changed(0)));
        }
        return Plan.of(
                steps,
                results -> Reply.of(IntStream.range(0, steps.size())
                        .filter(place -> results.step(place).getChanged())
                        .count()));
    }

    static CommandException tooLargeToDelete(String limit) {
        return new CommandException("ERR nothing was deleted, because one command can name at most " + limit
                + "; delete them in batches, or use FLUSHDB or 'kv delete-prefix', which have no limit");
    }

    private static Plan deleteIf(Session session, Request request) {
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
