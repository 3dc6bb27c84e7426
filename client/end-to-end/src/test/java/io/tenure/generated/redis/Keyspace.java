package io.tenure.generated.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.generated.Cluster;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Differences;
import io.tenure.reference.Scans;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RedisMeaning;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The commands on all keys of a database. */
final class Keyspace {
    /** The ends of patterns, each with the regular expression that means the same. */
    private static final List<List<String>> GLOBS = List.of(
            List.of("*", ".*"),
            List.of("*", ".*"),
            List.of("?", "."),
            List.of("*1", ".*1"),
            List.of("*/?*", ".*/..*"),
            List.of("[bc]*", "[bc].*"),
            List.of("[^b]*", "[^b].*"),
            List.of("[0-b]*", "[0-b].*"),
            List.of("*\\/", ".*/"),
            List.of("", ""));

    /** The same for one character of a key. The arguments are the character before it, itself and the next one. */
    private static final List<String> PARTS = List.of(
            "\\%2$s %2$s",
            "\\%2$s %2$s",
            "? .",
            "* .*",
            "*\\%2$s .*%2$s",
            "[\\%2$s] %2$s",
            "[^\\%2$s] [^%2$s]",
            "%2$s %2$s",
            "[%s-%s] [%s-%s]",
            "[%2$s-%3$s] [%2$s-%3$s]",
            "[%3$s-%2$s] [%2$s-%3$s]",
            "[^%s%3$s] [^%s%3$s]",
            "[%3$s-~] [%3$s-~]");

    /** So many of the first parts suit any character, even one that has a meaning in a pattern. */
    private static final int ESCAPED_PARTS = 7;

    /** A pattern with the keys that match it, or with null if the user may not read all keys of its prefix. */
    private record Matches(String pattern, List<String> keys) {
        static Matches of(Redis redis, boolean isAll) {
            String database = Patterns.letters(redis.stored(""));
            String drawn = redis.run.draw().prefix();
            String prefix = !isAll && drawn.startsWith(database) ? drawn.substring(database.length()) : "";
            KeySpan span = Scans.prefix(redis.stored(prefix));
            List<String> all = Scans.all(redis.run.model(), span, redis.run.present()).stream()
                    .map(state -> Patterns.letters(state.getKey()).substring(database.length()))
                    .toList();
            Arguments draw = redis.run.draw();
            List<String> glob = isAll
                    ? GLOBS.getFirst()
                    : all.isEmpty() || draw.oneIn(3)
                            ? draw.pick(GLOBS)
                            : globNear(draw, draw.pick(all).substring(prefix.length()));
            List<String> keys = all.stream()
                    .filter(key -> key.matches("(?s)" + prefix + glob.getLast()))
                    .map(key -> '"' + key + '"')
                    .toList();
            String literal = glob.getFirst()
                    .replaceAll("(?s)^((?:\\\\.|[^*?\\[])*+).*", "$1")
                    .replaceAll("(?s)\\\\(.)", "$1");
            boolean mayRead = redis.run.user().mayRead(Scans.prefix(redis.stored(prefix + literal)));
            return new Matches(prefix + glob.getFirst(), mayRead ? keys : null);
        }
    }

    private Keyspace() {}

    /** Like an entry of {@link #GLOBS}, with classes whose bounds are at or next to the characters of a text. */
    private static List<String> globNear(Arguments draw, String text) {
        String glob = "";
        String regex = "";
        for (char unit :
                text.substring(0, Math.min(text.length(), draw.count(4))).toCharArray()) {
            boolean isPlain = Character.toString(unit).matches("[a-z0-9]");
            String[] part = PARTS.get(draw.random().nextInt(isPlain ? PARTS.size() : ESCAPED_PARTS))
                    .split(" ", 2);
            List<Integer> near = List.of(unit - 1, (int) unit, unit + 1);
            glob += part[0].formatted(
                    near.stream().map(each -> "" + (char) (int) each).toArray());
            regex += part[1].formatted(near.stream().map("\\x{%x}"::formatted).toArray());
        }
        return draw.oneIn(3) ? List.of(glob, regex) : List.of(glob + "*", regex + ".*");
    }

    private static void check(Redis redis, List<String> words, Matches matches, Function<List<String>, String> wording)
            throws IOException {
        String reply = redis.send(List.of(words)).getFirst();
        Patterns.require(reply, matches.keys == null ? RedisMeaning.DENIED : wording.apply(matches.keys), "The reply");
        redis.record(words, reply);
    }

    static void keys(Redis redis) throws IOException {
        Matches matches = Matches.of(redis, false);
        check(redis, List.of("KEYS", matches.pattern), matches, List::toString);
    }

    static void size(Redis redis) throws IOException {
        check(redis, List.of("DBSIZE"), Matches.of(redis, true), keys -> ":" + keys.size());
    }

    static void scan(Redis redis) throws IOException {
        Arguments draw = redis.run.draw();
        boolean isAll = draw.oneIn(4);
        Matches matches = Matches.of(redis, isAll);
        int count = draw.oneIn(3) ? 0 : draw.count(Cluster.SIZES.pageKeysMax());
        String type = draw.pick(List.of("", "", "", "string", "STRING", "hash"));
        List<String> words = new ArrayList<>(List.of("SCAN", "0"));
        words.addAll(count == 0 ? List.of() : List.of("COUNT", "" + count));
        words.addAll(isAll || !draw.oneIn(4) ? List.of() : List.of("match", "none/*"));
        words.addAll(isAll ? List.of() : List.of("MATCH", matches.pattern));
        words.addAll(type.isEmpty() ? List.of() : List.of("TYPE", type));
        if (matches.keys == null) {
            check(redis, words, matches, List::toString);
            return;
        }
        List<String> found = new ArrayList<>();
        int pagesLeft = redis.run.model().keysAt(redis.run.present()).size() + 1;
        do {
            String reply = redis.send(List.of(words)).getFirst();
            List<String> strings = Pattern.compile("\"[^\"]*\"")
                    .matcher(reply)
                    .results()
                    .map(each -> each.group())
                    .toList();
            assertThat(reply).startsWith("[\"");
            assertThat(pagesLeft--).as("the pages that may follow").isPositive();
            assertThat(strings).as("a page and its cursor").hasSizeLessThanOrEqualTo(count == 0 ? 3 : count + 1);
            words.set(1, strings.getFirst().replace("\"", ""));
            found.addAll(strings.subList(1, strings.size()));
        } while (!words.get(1).equals("0"));
        assertThat(found).isEqualTo(type.equals("hash") ? List.of() : matches.keys);
        redis.run.succeeded("redis SCAN");
    }

    static void flush(Redis redis) throws IOException {
        Arguments draw = redis.run.draw();
        Map<Integer, String> databases = redis.run.cluster().databases();
        List<String> words = new ArrayList<>(List.of(draw.oneIn(2) ? "FLUSHALL" : "FLUSHDB"));
        Collection<String> prefixes = words.contains("FLUSHDB")
                ? List.of(databases.get(redis.database))
                : databases.containsValue("") ? List.of("") : new TreeSet<>(databases.values());
        words.addAll(draw.pick(List.of(List.of(), List.of("SYNC"), List.of("async"))));
        TransactionRequest.Builder deletion = TransactionRequest.newBuilder();
        prefixes.stream()
                .map(Arguments::text)
                .map(Scans::prefix)
                .forEach(span -> deletion.addStepsBuilder()
                        .setKind(StepKind.DELETE_RANGE)
                        .setKey(span.getStart())
                        .setEnd(span.hasEnd() ? span.getEnd() : Differences.FIRST_HIDDEN_KEY));
        String reply = redis.send(List.of(words)).getFirst();
        redis.check(reply, deletion.build(), (_, _) -> "+OK");
        redis.record(words, reply);
    }
}
