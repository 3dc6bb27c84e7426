package io.tenure.reference.ports;

import static io.tenure.reference.ports.Patterns.bytes;
import static io.tenure.reference.ports.Patterns.letters;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.reference.Sizes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The table of Redis' commands on keys. An instance parses one command. */
public final class RedisCommands {
    /**
     * The connection that sends a command.
     *
     * @param databases the key prefix of each database
     * @param wallMillis the wall clock, which converts absolute times
     * @param slackMillis by how much a time in a reply may differ from that of the model
     */
    public record Connection(
            Map<Integer, String> databases, int database, Sizes sizes, long wallMillis, long slackMillis) {
        public ByteString stored(String key) {
            return bytes(databases.get(database) + key);
        }

        public Connection in(int other) {
            return new Connection(databases, other, sizes, wallMillis, slackMillis);
        }
    }

    /**
     * A command with its arguments, as {@link RandomRedisCommands} reads them.
     *
     * @param arity the number of words, or if it is negative, the least number
     */
    public record Row(String syntax, int arity, boolean isWrite, Function<RedisCommands, RedisMeaning> meaning) {
        public String name() {
            return syntax.substring(0, syntax.indexOf(' '));
        }
    }

    private static final String TTLS = "EX_seconds|PX_millis|EXAT_time|PXAT_timeMillis";
    public static final List<Row> ALL = List.of(
            new Row("GET key", 2, false, c -> previous(c.step(StepKind.GET))),
            new Row("MGET keys", -2, false, RedisCommands::getMany),
            new Row("STRLEN key", 2, false, c -> length(c.step(StepKind.GET))),
            new Row("GETRANGE key index index", 4, false, RedisCommands::getRange),
            new Row("SETRANGE key offset value", 4, true, RedisCommands::setRange),
            new Row("SET key value [NX|XX|IFEQ_known] [GET] [KEEPTTL|" + TTLS + "]", -3, true, RedisCommands::set),
            new Row("SETNX key value", 3, true, c -> ran(c.set(1, 2).addConditions(c.exists(1, false)))),
            new Row("SETEX key seconds value", 4, true, c -> ok(c.set(1, 3).setMillisFromNow(c.ttl("EX", 2)))),
            new Row("PSETEX key millis value", 4, true, c -> ok(c.set(1, 3).setMillisFromNow(c.ttl("PX", 2)))),
            new Row("MSET pairs", -3, true, c -> RedisMeaning.of(c.pairs(), (_, _) -> "+OK")),
            new Row("MSETNX pairs", -3, true, RedisCommands::setManyIfAbsent),
            new Row("GETSET key value", 3, true, c -> previous(c.set(1, 2))),
            new Row("GETDEL key", 2, true, c -> previous(c.step(StepKind.DELETE))),
            new Row("GETEX key [PERSIST|" + TTLS + "]", -2, true, RedisCommands::getAndExpire),
            new Row(
                    "APPEND key value",
                    3,
                    true,
                    c -> length(c.step(StepKind.APPEND).setValue(c.value(2)))),
            new Row("INCR counter", 2, true, c -> c.add(1)),
            new Row("DECR counter", 2, true, c -> c.add(-1)),
            new Row("INCRBY counter amount", 3, true, c -> c.add(c.integer(2))),
            new Row("DECRBY counter amount", 3, true, RedisCommands::subtract),
            new Row("INCRBYFLOAT counter decimal", 3, true, RedisCommands::addDecimal),
            new Row("EXISTS keys", -2, false, c -> c.count(StepKind.GET)),
            new Row("TOUCH keys", -2, false, c -> c.count(StepKind.GET)),
            new Row("TYPE key", 2, false, c -> one(c.step(StepKind.GET), r -> existed(r) ? "+string" : "+none")),
            new Row("MEMORY USAGE key [SAMPLES_0]", -2, false, RedisCommands::memory),
            new Row("RENAME key key", 3, true, c -> c.rename(true)),
            new Row("RENAMENX key key", 3, true, c -> c.rename(false)),
            new Row("COPY key key [DB_database] [REPLACE]", -3, true, RedisCommands::copy),
            new Row("DEL keys", -2, true, c -> c.count(StepKind.DELETE)),
            new Row("UNLINK keys", -2, true, c -> c.count(StepKind.DELETE)),
            new Row("DELEX key [IFEQ_known]", -2, true, RedisCommands::deleteIf),
            new Row("DELIFEQ key known", 3, true, c -> c.deleteIfValue(2)),
            new Row("EXPIRE key seconds [NX|XX] [GT|LT]", -3, true, c -> c.expire("EX")),
            new Row("PEXPIRE key millis [NX|XX] [GT|LT]", -3, true, c -> c.expire("PX")),
            new Row("EXPIREAT key time [NX|XX] [GT|LT]", -3, true, c -> c.expire("EXAT")),
            new Row("PEXPIREAT key timeMillis [NX|XX] [GT|LT]", -3, true, c -> c.expire("PXAT")),
            new Row("PERSIST key", 2, true, c -> one(c.step(StepKind.EXPIRE), r -> bit(deadline(r) != 0))),
            new Row("TTL key", 2, false, c -> c.timeLeft(0, 1000)),
            new Row("PTTL key", 2, false, c -> c.timeLeft(0, 1)),
            new Row("EXPIRETIME key", 2, false, c -> c.timeLeft(c.connection.wallMillis, 1000)),
            new Row("PEXPIRETIME key", 2, false, c -> c.timeLeft(c.connection.wallMillis, 1)));

    private static final String SYNTAX = "syntax error";
    private static final String NO_INTEGER = "value is not an integer or out of range";
    private static final String NO_FLOAT = "value is not a valid float";
    private static final String WRONG_COUNT = "wrong number of <text>";
    private static final long FAR_MILLIS = Long.MAX_VALUE / 2;

    /** A value that no command writes. */
    private static final ByteString MARK = bytes("all keys are absent");

    private final List<String> words;
    private final Connection connection;

    private RedisCommands(List<String> words, Connection connection) {
        this.words = words;
        this.connection = connection;
    }

    public static Row rowOf(String name) {
        return ALL.stream()
                .filter(row -> row.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow();
    }

    public static RedisMeaning meaningOf(List<String> words, Connection connection) {
        Row row = rowOf(words.getFirst());
        RedisCommands command = new RedisCommands(words, connection);
        boolean fits = row.arity < 0 ? words.size() >= -row.arity : words.size() == row.arity;
        List<ByteString> keys = fits ? command.keys(row) : List.of();
        if (!fits
                || keys.size() > connection.sizes.changedKeysMax()
                || words.stream().anyMatch(word -> word.length() > connection.sizes.valueBytesMax())) {
            return new RedisMeaning(List.of(), (_, _) -> RedisMeaning.INVALID, List.of(), List.of(), true);
        }
        RedisMeaning meaning;
        try {
            meaning = row.meaning.apply(command);
        } catch (IllegalArgumentException e) {
            meaning = RedisMeaning.fixed("-ERR " + e.getMessage());
        }
        List<ByteString> written =
                row.isWrite ? keys.subList(row.name().equals("COPY") ? 1 : 0, keys.size()) : List.of();
        return new RedisMeaning(meaning.steps(), meaning.wording(), keys, written, false);
    }

    private List<ByteString> keys(Row row) {
        List<String> syntax = List.of(row.syntax.split(" "));
        return IntStream.range(1, words.size())
                .filter(at -> syntax.contains("keys")
                        || (syntax.contains("pairs") && at % 2 == 1)
                        || (at < syntax.size() && syntax.get(at).matches("key|counter")))
                .mapToObj(at -> row.name().equals("COPY") && at == 2 ? targetOfCopy() : key(at))
                .toList();
    }

    private static void require(boolean holds, String error) {
        if (!holds) {
            throw new IllegalArgumentException(error);
        }
    }

    private String option(int at) {
        return words.get(at).toUpperCase(Locale.ROOT);
    }

    private ByteString key(int at) {
        return connection.stored(words.get(at));
    }

    private ByteString value(int at) {
        return bytes(words.get(at));
    }

    private static boolean isInteger(String text) {
        return text.matches("0|-?[1-9]\\d*") && new BigInteger(text).bitLength() < Long.SIZE;
    }

    private long integer(int at) {
        require(isInteger(words.get(at)), NO_INTEGER);
        return Long.parseLong(words.get(at));
    }

    /** Converts the argument of EX, PX, EXAT or PXAT. */
    private long millisFromNow(String unit, int at) {
        require(Math.abs(integer(at)) < FAR_MILLIS, "invalid expire time <text>");
        return integer(at) * (unit.startsWith("EX") ? 1000 : 1) - (unit.endsWith("AT") ? connection.wallMillis : 0);
    }

    private long ttl(String unit, int at) {
        require(integer(at) > 0, "invalid expire time <text>");
        return millisFromNow(unit, at);
    }

    private static KeyStep.Builder step(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key).setReturnPrevious(true);
    }

    private KeyStep.Builder step(StepKind kind) {
        return step(kind, key(1));
    }

    private List<KeyStep> each(StepKind kind) {
        return IntStream.range(1, words.size())
                .mapToObj(at -> step(kind, key(at)).build())
                .toList();
    }

    private KeyCondition.Builder when(int at) {
        return KeyCondition.newBuilder().setKey(key(at));
    }

    private KeyCondition.Builder exists(int at, boolean isPresent) {
        return when(at).setPresent(isPresent);
    }

    private static boolean existed(StepReply result) {
        return result.getPrevious().hasValue();
    }

    private static long deadline(StepReply result) {
        return result.getPrevious().getDeadlineMillis();
    }

    private static String bit(boolean isSet) {
        return isSet ? ":1" : ":0";
    }

    private static String bulk(KeyVersion key) {
        return key.hasValue() ? '"' + letters(key.getValue()) + '"' : "nil";
    }

    private static RedisMeaning one(KeyStep.Builder step, Function<StepReply, String> reply) {
        return RedisMeaning.of(List.of(step.build()), (results, _) -> reply.apply(results.getFirst()));
    }

    private static RedisMeaning previous(KeyStep.Builder step) {
        return one(step, result -> bulk(result.getPrevious()));
    }

    private static RedisMeaning length(KeyStep.Builder step) {
        return one(step, result -> ":" + result.getNumber());
    }

    private static RedisMeaning ran(KeyStep.Builder step) {
        return one(step, result -> bit(!result.getSkipped()));
    }

    private static RedisMeaning ok(KeyStep.Builder step) {
        return one(step, result -> result.getSkipped() ? "nil" : "+OK");
    }

    private RedisMeaning getMany() {
        return RedisMeaning.of(
                each(StepKind.GET),
                (results, _) -> results.stream()
                        .map(result -> bulk(result.getPrevious()))
                        .collect(Collectors.joining(", ", "[", "]")));
    }

    /** A deletion counts 8 bytes for each key besides its name. */
    private RedisMeaning count(StepKind kind) {
        List<KeyStep> steps = each(kind);
        long bytes = steps.stream().mapToLong(step -> step.getKey().size() + 8).sum();
        long bytesMax = (long) connection.sizes.valueBytesMax() + connection.sizes.keyBytesMax();
        require(kind == StepKind.GET || bytes <= bytesMax, "nothing was deleted<text>");
        return RedisMeaning.of(
                steps,
                (results, _) ->
                        ":" + results.stream().filter(RedisCommands::existed).count());
    }

    private RedisMeaning getRange() {
        long start = integer(2);
        long end = integer(3);
        return one(step(StepKind.GET), result -> {
            String value = letters(result.getPrevious().getValue());
            long from = start < 0 ? value.length() + start : start;
            long to = Math.max(0, end < 0 ? value.length() + end : end);
            return IntStream.range(0, end < 0 && start < 0 && start > end ? 0 : value.length())
                    .filter(at -> from <= at && at <= to)
                    .mapToObj(at -> value.substring(at, at + 1))
                    .collect(Collectors.joining("", "\"", "\""));
        });
    }

    private RedisMeaning setRange() {
        require(integer(2) >= 0, "offset is out of range");
        if (value(3).isEmpty()) {
            return length(step(StepKind.GET));
        }
        require(integer(2) + value(3).size() <= connection.sizes.valueBytesMax(), "string exceeds maximum <text>");
        return length(step(StepKind.SET_RANGE).setAmount(integer(2)).setValue(value(3)));
    }

    /** Returns the place of each option's last word. Options of one group exclude each other. */
    private Map<String, Integer> options(int from, String... groups) {
        Map<String, Integer> found = new LinkedHashMap<>();
        int at = from;
        while (at < words.size()) {
            String option = option(at);
            at += option.matches("IFEQ|DB|[EP]X(AT)?") ? 2 : 1;
            require(at <= words.size() && Stream.of(groups).anyMatch(option::matches), SYNTAX);
            found.put(option, at - 1);
        }
        for (String group : groups) {
            require(found.keySet().stream().filter(each -> each.matches(group)).count() < 2, SYNTAX);
        }
        return found;
    }

    private KeyStep.Builder set(int key, int value) {
        return step(StepKind.SET, key(key)).setValue(value(value));
    }

    private RedisMeaning set() {
        KeyStep.Builder step = set(1, 2);
        Map<String, Integer> options = options(3, "NX|XX|IFEQ", "GET", "KEEPTTL|[EP]X(AT)?");
        options.forEach((option, at) -> {
            switch (option) {
                case "NX", "XX" -> step.addConditions(exists(1, option.equals("XX")));
                case "IFEQ" -> step.addConditions(when(1).setValue(value(at)));
                case "KEEPTTL" -> step.setMillisLater(0);
                case "GET" -> {}
                default -> step.setMillisFromNow(ttl(option, at));
            }
        });
        return options.containsKey("GET") ? previous(step) : ok(step);
    }

    private List<KeyStep> pairs() {
        require(words.size() % 2 == 1, WRONG_COUNT);
        return IntStream.range(0, words.size() / 2)
                .mapToObj(pair -> set(2 * pair + 1, 2 * pair + 2).build())
                .toList();
    }

    /** The first key has a mark while the others are set. With the last step, there are as many as the port counts. */
    private RedisMeaning setManyIfAbsent() {
        KeyStep.Builder mark = step(StepKind.SET).setValue(MARK);
        List<KeyStep> steps = new ArrayList<>();
        ByteString firstValue = value(2);
        for (KeyStep pair : pairs()) {
            mark.addConditions(KeyCondition.newBuilder().setKey(pair.getKey()).setPresent(false));
            boolean isFirst = pair.getKey().equals(key(1));
            firstValue = isFirst ? pair.getValue() : firstValue;
            steps.add(pair.toBuilder()
                    .setValue(isFirst ? MARK : pair.getValue())
                    .addConditions(when(1).setValue(MARK))
                    .build());
        }
        steps.add(steps.removeFirst().toBuilder().setValue(firstValue).build());
        steps.addFirst(mark.build());
        steps.add(step(StepKind.GET).build());
        return RedisMeaning.of(steps, (results, _) -> bit(!results.getFirst().getSkipped()));
    }

    private RedisMeaning getAndExpire() {
        Map<String, Integer> options = options(2, "PERSIST|[EP]X(AT)?");
        KeyStep.Builder step =
                options.isEmpty() ? step(StepKind.GET) : step(StepKind.EXPIRE).addConditions(exists(1, true));
        options.remove("PERSIST");
        options.forEach((unit, at) -> step.setMillisFromNow(ttl(unit, at)));
        return previous(step);
    }

    private RedisMeaning subtract() {
        require(integer(2) != Long.MIN_VALUE, "decrement would overflow");
        return add(-integer(2));
    }

    private RedisMeaning add(long amount) {
        return one(step(StepKind.ADD).setAmount(amount).setSkipIfNoSum(true), result -> {
            boolean wasInteger = isInteger(letters(result.getPrevious().getValue()));
            String error = wasInteger ? "increment or decrement would overflow" : NO_INTEGER;
            return result.getSkipped() ? "-ERR " + error : ":" + result.getNumber();
        });
    }

    private RedisMeaning addDecimal() {
        require(!option(2).matches("[+-]?INF(INITY)?"), "<text>");
        require(option(2).matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)(E[+-]?\\d+)?"), NO_FLOAT);
        return one(
                step(StepKind.ADD_DECIMAL).setValue(value(2)).setSkipIfNoSum(true),
                result -> result.getSkipped() ? "-ERR " + NO_FLOAT : '"' + result.getDecimal() + '"');
    }

    private RedisMeaning memory() {
        require(words.size() > 2 && words.size() < 6, "<text>");
        require(words.size() == 3 || (words.size() == 5 && option(3).equals("SAMPLES")), SYNTAX);
        return one(
                step(StepKind.GET, key(2)),
                result -> existed(result) ? ":" + Patterns.between(1, result.getNumber() * 3 + 1000) : "nil");
    }

    private static KeyStep.Builder transfer(StepKind kind, ByteString source, ByteString target, boolean replaces) {
        KeyStep.Builder step = step(kind, target).setSource(source);
        return replaces
                ? step
                : step.addConditions(KeyCondition.newBuilder().setKey(target).setPresent(false));
    }

    private RedisMeaning rename(boolean replaces) {
        List<KeyStep> steps = new ArrayList<>(List.of(step(StepKind.GET).build()));
        if (!key(1).equals(key(2))) {
            steps.add(transfer(StepKind.MOVE, key(1), key(2), replaces).build());
        }
        Predicate<List<StepReply>> isMoved =
                all -> all.size() > 1 && !all.getLast().getSkipped();
        return RedisMeaning.of(
                steps,
                (all, _) -> !existed(all.getFirst()) ? "-ERR no such key" : replaces ? "+OK" : bit(isMoved.test(all)));
    }

    private ByteString targetOfCopy() {
        int database = IntStream.range(3, words.size() - 1)
                .filter(at -> option(at).equals("DB"))
                .map(at -> (int) integer(at + 1))
                .reduce((_, last) -> last)
                .orElse(connection.database);
        return bytes(connection.databases.get(database) + words.get(2));
    }

    private RedisMeaning copy() {
        boolean isSame = key(1).equals(targetOfCopy());
        try {
            options(3, "DB", "REPLACE");
        } catch (IllegalArgumentException e) {
            return RedisMeaning.fixed(isSame ? RedisMeaning.INVALID : "-ERR " + SYNTAX);
        }
        require(!isSame, "source and destination objects are the same");
        return ran(transfer(
                StepKind.COPY,
                key(1),
                targetOfCopy(),
                options(3, "DB", "REPLACE").containsKey("REPLACE")));
    }

    private RedisMeaning deleteIf() {
        return options(2, "IFEQ").isEmpty() ? count(StepKind.DELETE) : deleteIfValue(3);
    }

    private RedisMeaning deleteIfValue(int at) {
        return ran(step(StepKind.DELETE).addConditions(when(1).setValue(value(at))));
    }

    private RedisMeaning expire(String unit) {
        List<String> options = IntStream.range(3, words.size())
                .mapToObj(this::option)
                .distinct()
                .toList();
        require(options.stream().allMatch(each -> each.matches("NX|XX|GT|LT")), "Unsupported option <text>");
        require(options.size() < 2 || !options.contains("NX"), "NX and XX, <text>");
        require(!options.containsAll(List.of("GT", "LT")), "GT and LT <text>");
        long millis = millisFromNow(unit, 2);
        KeyStep.Builder step = step(StepKind.EXPIRE).setMillisFromNow(millis).addConditions(exists(1, true));
        options.forEach(option -> step.addConditions(
                switch (option) {
                    case "NX" -> when(1).setDeadlineMillis(0);
                    case "XX" -> when(1).setExpiresWithinMillis(FAR_MILLIS);
                    case "GT" -> when(1).setExpiresWithinMillis(millis);
                    default -> when(1).setOutlastsMillis(millis);
                }));
        return ran(step);
    }

    private RedisMeaning timeLeft(long sinceMillis, int unitMillis) {
        return RedisMeaning.of(each(StepKind.GET), (results, nowMillis) -> {
            StepReply result = results.getFirst();
            long millis = sinceMillis + deadline(result) - nowMillis + unitMillis / 2;
            String range = Patterns.between(
                    (millis - connection.slackMillis) / unitMillis, (millis + connection.slackMillis) / unitMillis);
            return ":" + (!existed(result) ? "-2" : deadline(result) == 0 ? "-1" : range);
        });
    }
}
