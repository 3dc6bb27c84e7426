package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.model.request.TemporaryKeys;
import io.tenure.protocol.Decimals;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Implements the commands that read and write string values. */
final class StringCommands {
    private static final String NO_FLOAT = "ERR value is not a valid float";
    private static final Pattern INFINITE = Pattern.compile("[+-]?inf(inity)?");

    /** A size that exceeds any number that {@link Decimals} accepts. */
    private static final int DECIMAL_BYTES_MAX = 1024;

    private StringCommands() {}

    static List<Command> all() {
        return List.of(
                Command.read("get", 2, Keys.FIRST, request -> telling(Steps.of(StepKind.GET, request.bytes(1)))),
                Command.read("mget", -2, Keys.ALL, StringCommands::getMany),
                Command.read("strlen", 2, Keys.FIRST, request -> length(Steps.of(StepKind.GET, request.bytes(1)))),
                Command.read("getrange", 4, Keys.FIRST, StringCommands::getRange),
                new Command("setrange", 4, Command.Kind.WRITE, Keys.FIRST, Rights.WRITE_KEYS, StringCommands::setRange),
                Command.write("set", -3, Keys.FIRST, StringCommands::set),
                Command.write("setnx", 3, Keys.FIRST, StringCommands::setIfAbsent),
                Command.write("setex", 4, Keys.FIRST, request -> setExpiring(request, Expiration.EX)),
                Command.write("psetex", 4, Keys.FIRST, request -> setExpiring(request, Expiration.PX)),
                Command.write("mset", -3, Keys.PAIRS, StringCommands::setMany),
                new Command(
                        "msetnx",
                        -3,
                        Command.Kind.WRITE,
                        Keys.PAIRS,
                        Rights.WRITE_KEYS,
                        StringCommands::setManyIfAbsent),
                Command.write(
                        "getset", 3, Keys.FIRST, request -> telling(Steps.set(request.bytes(1), request.bytes(2)))),
                Command.write("getdel", 2, Keys.FIRST, request -> telling(Steps.of(StepKind.DELETE, request.bytes(1)))),
                Command.write("getex", -2, Keys.FIRST, StringCommands::getAndExpire),
                Command.write("append", 3, Keys.FIRST, StringCommands::append),
                Command.write("incr", 2, Keys.FIRST, request -> add(request, 1)),
                Command.write("decr", 2, Keys.FIRST, request -> add(request, -1)),
                Command.write("incrby", 3, Keys.FIRST, request -> add(request, request.integer(2))),
                Command.write("decrby", 3, Keys.FIRST, StringCommands::subtract),
                Command.write("incrbyfloat", 3, Keys.FIRST, StringCommands::addDecimal));
    }

    /** Returns a plan whose reply is the key's value before the step. */
    private static Plan telling(KeyStep.Builder step) {
        return Plan.of(step.setReturnPrevious(true), results -> results.previous(0));
    }

    private static Plan length(KeyStep.Builder step) {
        return Plan.of(step, results -> Reply.of(results.step(0).getNumber()));
    }

    private static Plan getMany(Request request) {
        List<KeyStep> steps = Steps.each(StepKind.GET, request.from(1), true);
        return Plan.of(
                steps,
                results -> new Reply.Array(IntStream.range(0, steps.size())
                        .mapToObj(results::previous)
                        .toList()));
    }

    private static Plan getRange(Request request) {
        long start = request.integer(2);
        long end = request.integer(3);
        return Plan.of(Steps.of(StepKind.GET, request.bytes(1)).setReturnPrevious(true), results -> {
            ByteString value = results.step(0).getPrevious().getValue();
            long first = Math.max(0, start < 0 ? value.size() + start : start);
            long last = Math.min(value.size() - 1L, Math.max(0, end < 0 ? value.size() + end : end));
            boolean isEmpty = first > last || (start < 0 && end < 0 && start > end);
            // A copy, because a view would keep the whole value in memory without counting it.
            return new Reply.Bulk(
                    isEmpty
                            ? ByteString.EMPTY
                            : ByteString.copyFrom(
                                    value.substring((int) first, (int) last + 1).asReadOnlyByteBuffer()));
        });
    }

    private static Plan setRange(Session session, Request request) {
        long offset = request.integer(2);
        ByteString value = request.bytes(3);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        if (value.isEmpty()) {
            return length(Steps.of(StepKind.GET, request.bytes(1)));
        }
        int valueBytesMax = session.port().valueBytesMax();
        if (offset > valueBytesMax - value.size()) {
            throw new CommandException(
                    "ERR string exceeds maximum allowed size of " + valueBytesMax + " bytes (limits.valueBytesMax)");
        }
        return length(
                Steps.of(StepKind.SET_RANGE, request.bytes(1)).setAmount(offset).setValue(value));
    }

    private static Plan set(Request request) {
        ByteString key = request.bytes(1);
        KeyStep.Builder step = Steps.set(key, request.bytes(2));
        String condition = null;
        String deadline = null;
        int deadlinePlace = 0;
        for (int place = 3; place < request.count(); place++) {
            String option = request.word(place);
            boolean hasArgument = place + 1 < request.count();
            if (option.equals("get")) {
                step.setReturnPrevious(true);
            } else if (option.equals("nx") || option.equals("xx")) {
                condition = only(condition, option);
                step.clearConditions().addConditions(Steps.when(key).setPresent(option.equals("xx")));
            } else if (option.equals("ifeq") && hasArgument) {
                if (condition != null) {
                    throw CommandException.syntax();
                }
                condition = option;
                step.addConditions(Steps.when(key).setValue(request.bytes(++place)));
            } else if (option.equals("keepttl")) {
                deadline = only(deadline, option);
                step.setMillisLater(0);
            } else if (Expiration.named(option) != null && hasArgument) {
                deadline = only(deadline, option);
                deadlinePlace = ++place;
            } else {
                throw CommandException.syntax();
            }
        }
        if (deadlinePlace > 0) {
            step.setMillisFromNow(Expiration.named(deadline).positiveMillisFromNow(request, deadlinePlace));
        }
        return step.getReturnPrevious() ? telling(step) : okIfSet(step);
    }

    /** Options of one group exclude each other, but one may be repeated. */
    private static String only(String before, String option) {
        if (before != null && !before.equals(option)) {
            throw CommandException.syntax();
        }
        return option;
    }

    private static Plan okIfSet(KeyStep.Builder step) {
        if (step.getConditionsCount() == 0) {
            return Plan.of(step, results -> Reply.OK);
        }
        boolean isOverAtOnce = step.hasMillisFromNow() && step.getMillisFromNow() == 0;
        return Plan.of(step, results -> (isOverAtOnce ? results.taken(0) : results.changed(0)) ? Reply.OK : Reply.NULL);
    }

    private static Plan setIfAbsent(Request request) {
        ByteString key = request.bytes(1);
        return Plan.of(
                Steps.set(key, request.bytes(2)).addConditions(Steps.when(key).setPresent(false)),
                results -> Reply.of(results.changed(0)));
    }

    private static Plan setExpiring(Request request, Expiration expiration) {
        return okIfSet(Steps.set(request.bytes(1), request.bytes(3))
                .setMillisFromNow(expiration.positiveMillisFromNow(request, 2)));
    }

    private static List<KeyStep.Builder> pairs(Request request) {
        if (request.count() % 2 == 0) {
            throw CommandException.wrongCount(request.word(0));
        }
        return IntStream.range(0, request.count() / 2)
                .mapToObj(pair -> Steps.set(request.bytes(2 * pair + 1), request.bytes(2 * pair + 2)))
                .toList();
    }

    private static Plan setMany(Request request) {
        return Plan.of(pairs(request).stream().map(KeyStep.Builder::build).toList(), results -> Reply.OK);
    }

    /**
     * Implements MSETNX with conditions on steps. Conditions on the whole transaction would be evaluated before the
     * earlier commands of a MULTI, and would fail them all.
     */
    private static Plan setManyIfAbsent(Session session, Request request) {
        ByteString flag = flagFor(session, request);
        KeyStep.Builder raise = Steps.set(flag, ByteString.EMPTY);
        List<KeyStep> steps = new ArrayList<>();
        for (KeyStep.Builder pair : pairs(request)) {
            raise.addConditions(Steps.when(pair.getKey()).setPresent(false));
            steps.add(pair.addConditions(Steps.when(flag).setPresent(true)).build());
        }
        steps.add(0, raise.build());
        steps.add(Steps.of(StepKind.DELETE, flag).build());
        return Plan.of(steps, results -> Reply.of(results.changed(0)));
    }

    /**
     * Returns a temporary key for MSETNX that the caller may write. Rights go by prefix, so a user who may write the
     * first key may also write every key that starts with it.
     */
    private static ByteString flagFor(Session session, Request request) {
        if (session.login().may(Rights.TO_WRITE_ALL)) {
            return TemporaryKeys.SUFFIX;
        }
        ByteString key = request.bytes(1);
        return key.substring(0, Math.min(key.size(), Limits.KEY_BYTES_MAX - TemporaryKeys.SUFFIX.size()))
                .concat(TemporaryKeys.SUFFIX);
    }

    private static Plan getAndExpire(Request request) {
        ByteString key = request.bytes(1);
        if (request.count() == 2) {
            return telling(Steps.of(StepKind.GET, key));
        }
        KeyStep.Builder step =
                Steps.of(StepKind.EXPIRE, key).addConditions(Steps.when(key).setPresent(true));
        Expiration expiration = Expiration.named(request.word(2));
        if (expiration != null && request.count() == 4) {
            return telling(step.setMillisFromNow(expiration.positiveMillisFromNow(request, 3)));
        }
        if (request.word(2).equals("persist") && request.count() == 3) {
            return telling(step);
        }
        throw CommandException.syntax();
    }

    private static Plan append(Request request) {
        return length(Steps.of(StepKind.APPEND, request.bytes(1)).setValue(request.bytes(2)));
    }

    private static Plan subtract(Request request) {
        long amount = request.integer(2);
        if (amount == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        return add(request, -amount);
    }

    private static Plan add(Request request, long amount) {
        KeyStep.Builder step = Steps.of(StepKind.ADD, request.bytes(1)).setAmount(amount);
        return Plan.of(step.setSkipIfNoSum(true).setReturnPrevious(true), results -> {
            StepReply sum = results.step(0);
            if (!sum.getSkipped()) {
                return Reply.of(sum.getNumber());
            }
            boolean wasNumber =
                    Request.parseInteger(sum.getPrevious().getValue()).isPresent();
            throw new CommandException(
                    wasNumber ? "ERR increment or decrement would overflow" : CommandException.NO_INTEGER);
        });
    }

    private static Plan addDecimal(Request request) {
        if (INFINITE.matcher(request.word(2)).matches()) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        if (request.array(2).length > DECIMAL_BYTES_MAX
                || !Decimals.isOne(request.bytes(2).toStringUtf8())) {
            throw new CommandException(NO_FLOAT);
        }
        KeyStep.Builder step = Steps.of(StepKind.ADD_DECIMAL, request.bytes(1)).setValue(request.bytes(2));
        return Plan.of(
                step.setSkipIfNoSum(true),
                results -> results.step(0).getSkipped()
                        ? new Reply.Failure(NO_FLOAT)
                        : Reply.of(results.step(0).getDecimal()));
    }
}
