package io.tenure.reference.ports;

import static io.tenure.reference.ports.Patterns.letters;

import com.google.protobuf.ByteString;
import io.tenure.reference.random.Arguments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws the commands of one pipeline, MULTI or script from their syntax. There, a word in capitals stands for itself,
 * {@code [A|B_c]} for nothing, for A, or for B with an argument, and any other word for an argument.
 */
public final class RandomRedisCommands {
    private static final List<String> BAD_INTEGERS = List.of("", "x", "1.5", "+1", "01", "9223372036854775808");
    private static final List<String> DECIMALS =
            List.of("1e1", "-25E-2", ".5", "2.", "+1", "1e+30", "1e-18", "15e-18", "0.000000000000000025", "-Inf");

    private final Arguments draw;
    private final long nowMillis;
    private final Set<Long> comparedTtls = new HashSet<>();
    private final List<ByteString> named = new ArrayList<>();
    private RedisCommands.Connection connection;
    private boolean comparesTtl;

    /** {@code nowMillis} is the cluster time. */
    public RandomRedisCommands(Arguments draw, RedisCommands.Connection connection, long nowMillis) {
        this.draw = draw;
        this.connection = connection;
        this.nowMillis = nowMillis;
    }

    /** The stored keys that have been drawn. */
    public List<ByteString> named() {
        return named;
    }

    /** Draws the keys of later commands from this database. */
    public void select(int database) {
        connection = connection.in(database);
    }

    public List<String> next() {
        return next(draw.oneIn(5) ? RedisCommands.rowOf("SET") : draw.pick(RedisCommands.ALL));
    }

    /** Sometimes the command lacks a word, or has one too many. */
    public List<String> next(RedisCommands.Row row) {
        List<String> required = new ArrayList<>();
        List<String> options = new ArrayList<>();
        for (String part : row.syntax().split(" ", -1)) {
            if (!part.startsWith("[")) {
                required.add(part);
            } else if (draw.oneIn(2)) {
                List<String> choices = List.of(part.replaceAll("[\\[\\]]", "").split("\\|"));
                options.addAll(Stream.generate(() -> draw.pick(choices))
                        .limit(draw.oneIn(15) ? 2 : 1)
                        .distinct()
                        .toList());
            }
        }
        if (options.size() == 1 && row.name().matches("SET|COPY") && !options.contains("IFEQ_known") && draw.oneIn(4)) {
            options.add(options.getFirst());
        }
        Collections.shuffle(options, draw.random());
        comparesTtl = options.contains("GT") || options.contains("LT");
        List<String> words = new ArrayList<>();
        Stream.concat(required.stream(), options.stream().flatMap(option -> Stream.of(option.split("_"))))
                .forEach(part -> words.addAll(wordsFor(part)));
        if (draw.oneIn(40) && options.isEmpty()) {
            words.removeLast();
        } else if (draw.oneIn(40)) {
            words.add("EX");
        }
        return words;
    }

    private List<String> wordsFor(String part) {
        int keysMax = Math.min(connection.sizes().changedKeysMax(), 8);
        return switch (part) {
            case "keys" -> several(draw.count(keysMax), draw.oneIn(10) ? this::longKey : this::key);
            case "pairs" ->
                IntStream.range(0, draw.count(keysMax))
                        .boxed()
                        .flatMap(_ -> Stream.of(clientKey(draw::key), letters(draw.value())))
                        .toList();
            default -> List.of(wordFor(part));
        };
    }

    private static List<String> several(int count, Supplier<String> word) {
        return Stream.generate(word).limit(count).toList();
    }

    private String wordFor(String part) {
        if (part.matches("index|offset|amount|decimal|seconds|millis|time.*") && draw.oneIn(25)) {
            return draw.pick(part.equals("decimal") ? List.of("", "x", "1 ", ".", "1e") : BAD_INTEGERS);
        }
        return switch (part) {
            case "key" -> key();
            case "counter" -> draw.oneIn(2) ? key() : clientKey(draw::key);
            case "value" -> letters(draw.value());
            case "known" ->
                letters(
                        draw.oneIn(4)
                                ? draw.value()
                                : draw.version(named.getLast()).getValue());
            case "index" -> "" + draw.random().nextInt(-4, 5) * (draw.oneIn(8) ? 100 : 1);
            case "offset" ->
                ""
                        + (draw.oneIn(6)
                                ? draw.around(draw.sizes().valueBytesMax() - 1)
                                : draw.random().nextInt(-1, 5));
            case "amount" -> "" + draw.amount();
            case "decimal" -> draw.oneIn(2) ? draw.decimal() : draw.pick(DECIMALS);
            case "database" ->
                "" + draw.pick(connection.databases().keySet().stream().sorted().toList());
            case "seconds" -> time(0, 1000);
            case "millis" -> time(0, 1);
            case "time" -> time(connection.wallMillis(), 1000);
            case "timeMillis" -> time(connection.wallMillis(), 1);
            default -> draw.oneIn(3) ? part.toLowerCase(Locale.ROOT) : part;
        };
    }

    /** Returns a key, which often exists or is one that an earlier command has named. */
    public String key() {
        return clientKey(() ->
                !named.isEmpty() && draw.oneIn(4) ? draw.pick(named) : draw.oneIn(3) ? draw.key() : draw.presentKey());
    }

    private String longKey() {
        return clientKey(() ->
                Arguments.text("a/b/" + "k".repeat(draw.around(draw.sizes().keyBytesMax() - 8) - 4)));
    }

    /** Prefers a key of the selected database, and never leads to one outside the keys that are drawn elsewhere. */
    private String clientKey(Supplier<ByteString> keys) {
        ByteString prefix = connection.stored("");
        ByteString key = Stream.concat(Stream.generate(keys).limit(5), Arguments.KEYS.stream())
                .filter(each -> each.startsWith(prefix))
                .findFirst()
                .orElse(prefix);
        named.add(key);
        return letters(key.substring(prefix.size()));
    }

    private String time(long sinceMillis, int unitMillis) {
        if (draw.oneIn(8)) {
            return draw.pick(List.of("0", "-1", sinceMillis == 0 ? "" + Long.MAX_VALUE : "1"));
        }
        // Whether the same date changes a key's expiry time by a millisecond would depend on the real time.
        long shiftMillis = sinceMillis == 0 ? 0 : draw.random().nextInt(200_000);
        return "" + (sinceMillis + shiftMillis + (comparesTtl ? unusedTtlMillis() : draw.ttlMillis())) / unitMillis;
    }

    /** Whether one of two nearly equal TTLs is greater would depend on the real time. */
    private long unusedTtlMillis() {
        long leastMillis = 1000 * Arguments.TTL_SECONDS.getFirst();
        long millis = draw.ttlMillis() + leastMillis;
        draw.store().keysAt(draw.present()).keySet().forEach(key -> {
            long leftMillis = draw.version(key).getDeadlineMillis() - nowMillis;
            comparedTtls.add(Math.round((double) leftMillis / leastMillis) * leastMillis);
        });
        while (Arguments.TTL_SECONDS.contains(millis / 1000) || !comparedTtls.add(millis)) {
            millis += leastMillis;
        }
        return millis;
    }
}
