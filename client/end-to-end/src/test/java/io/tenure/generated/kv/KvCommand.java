package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cli.KvRun;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.protocol.When;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * One command line whose output is JSON unless it is drawn as text. It spells its keys and values as text, or as hex
 * digits if it has to.
 */
public final class KvCommand {
    static final ObjectMapper JSON = new ObjectMapper();

    /** The value of a step that a later one for the same key replaces, in the same transaction or in another. */
    static final ByteString REPLACED = Arguments.text("replaced");

    /** These fields depend on the time or the node, or repeat the command. */
    private static final Set<String> UNCOMPARED =
            Set.of("node", "term", "index", "ageMillis", "time", "elapsedMillis", "place", "user");

    private final Run run;
    private final String name;
    private final List<Map.Entry<String, Object>> options = new ArrayList<>();
    private final List<Object> operands = new ArrayList<>();
    private boolean isHex;
    private boolean isText;
    private ByteString input = ByteString.EMPTY;
    private KvRun result;

    public KvCommand(Run run, String name) {
        this.run = run;
        this.name = name;
    }

    KvCommand maybeHex() {
        isHex |= run.draw().oneIn(5);
        return this;
    }

    /** Sometimes asks for text, and returns whether it did. */
    boolean drawText() {
        return drawText(3);
    }

    boolean drawText(int oneIn) {
        isText = run.draw().oneIn(oneIn);
        return isText;
    }

    String name() {
        return name;
    }

    boolean isText() {
        return isText;
    }

    /** Returns the name of a file with this content, which may be that of standard input. */
    String file(ByteString content, boolean mayPipe) throws IOException {
        if (mayPipe && run.draw().oneIn(2)) {
            input = content;
            run.say("# The standard input is " + HexFormat.of().formatHex(content.toByteArray()) + " in hex.");
            return "-";
        }
        return Files.write(run.cluster().directory().resolve("input"), content.toByteArray())
                .toString();
    }

    /** Names a state by its revision or by a time. Returns its revision, which for a time may be up to the latest. */
    long state(String option, long revision, long latest) {
        Times.State state = Times.drawState(run, revision, latest);
        option(option, state.text());
        return state.revision();
    }

    /** Adds the words with which a printed command selects its keys. */
    KvCommand paste(String selection) {
        Pattern.compile("'([^']*)'|\\S+").matcher(selection).results().forEach(word -> {
            isHex |= word.group().equals("--hex");
            flag(
                    Objects.requireNonNullElse(word.group(1), word.group()),
                    !word.group().equals("--hex"));
        });
        return this;
    }

    /** Returns the pattern of a value in a table. A long one may be shown where it differs from another. */
    String preview(ByteString value) {
        return value.size() < 40
                ? Pattern.quote(field(value))
                : value.size() > 60 ? ".*\\(" + value.size() + " bytes.*\\)" : ".*";
    }

    /** Returns bytes as a field of a line of text. */
    String field(ByteString bytes) {
        boolean isUtf8 = bytes.isValidUtf8();
        return isHex
                ? spell(bytes)
                : bytes.toString(isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1)
                        .chars()
                        .mapToObj(unit -> switch (unit) {
                            case '\\' -> "\\\\";
                            case '\n' -> "\\n";
                            case '\t' -> "\\t";
                            case '\r' -> "\\r";
                            default ->
                                Character.isISOControl(unit) || (!isUtf8 && unit > '~')
                                        ? "\\x%02x".formatted(unit)
                                        : Character.toString(unit);
                        })
                        .collect(Collectors.joining());
    }

    /** Returns a value as it is printed alone, or as one of several lines. */
    String printed(ByteString value, boolean isAlone) {
        if (!value.isValidUtf8()) {
            return HexFormat.of().formatHex(value.toByteArray());
        }
        return isAlone || value.toStringUtf8().chars().noneMatch(Character::isISOControl) ? spell(value) : field(value);
    }

    void requireText(int exitCode, Stream<String> lines) {
        require(exitCode);
        assertThat(result.out()).isEqualTo(lines.map(line -> line + "\n").collect(Collectors.joining()));
    }

    void requireNumber(String field, long number) {
        if (isText) {
            requireText(0, Stream.of(Long.toString(number)));
        } else {
            require(0, List.of(object(field, number)));
        }
    }

    public KvCommand add(Object... words) {
        Stream.of(words).map(this::noted).forEach(operands::add);
        return this;
    }

    public KvCommand option(String option, Object value) {
        options.add(Map.entry(option + "=", noted(value)));
        return this;
    }

    public KvCommand flag(String flag, boolean isGiven) {
        if (isGiven) {
            options.add(Map.entry(flag, ""));
        }
        return this;
    }

    /** Adds a flag with some chance, and returns whether it did. */
    boolean drawFlag(String flag, int oneIn) {
        boolean isGiven = run.draw().oneIn(oneIn);
        flag(flag, isGiven);
        return isGiven;
    }

    KvCommand select(KeySpan span) {
        ByteString start = span.getStart();
        if (span.equals(Scans.only(start))) {
            return option("--key", start);
        } else if (span.equals(Scans.prefix(start))) {
            return start.isEmpty() ? this : add(start);
        }
        if (span.hasEnd()) {
            option("--before", span.getEnd());
        }
        return start.isEmpty() ? this : option("--start", start);
    }

    private Object noted(Object word) {
        isHex |= word instanceof ByteString bytes && !bytes.isValidUtf8();
        return word;
    }

    String spell(Object word) {
        return word instanceof ByteString bytes
                ? isHex ? HexFormat.of().formatHex(bytes.toByteArray()) : bytes.toStringUtf8()
                : word.toString();
    }

    /** Runs the command. Returns false if it was refused for one of these grounds. */
    public boolean run(Grounds grounds) {
        return isServed(grounds, execute());
    }

    int execute() {
        result = again();
        return result.exitCode();
    }

    /** Runs the command, but keeps the result of the last {@link #execute}. */
    KvRun again() {
        List<String> words = drawWords();
        run.say("kv "
                + words.stream()
                        .map(word -> word.matches("[\\w/=.-]+") ? word : "'" + word + "'")
                        .collect(Collectors.joining(" ")));
        return KvRun.of(
                name.startsWith("user") ? run.cluster().admin() : run.sdk(),
                input.toByteArray(),
                words.toArray(String[]::new));
    }

    /** Draws one of the ways to write the command line. */
    private List<String> drawWords() {
        Arguments draw = run.draw();
        List<String> words =
                new ArrayList<>(List.of((name.equals("delete") && draw.oneIn(3) ? "del" : name).split(" ")));
        int afterName = words.size();
        for (Map.Entry<String, Object> option : options) {
            String word = option.getKey() + spell(option.getValue());
            boolean isSplit = word.matches("(?s)--[a-z-]+=[^-].*") && draw.oneIn(2);
            words.addAll(List.of(word.split("=", isSplit ? 2 : 1)));
        }
        words.addAll(isHex ? List.of("--hex") : List.of());
        List<String> typed = operands.stream().map(this::spell).toList();
        if (draw.oneIn(3)
                || name.matches("lock|user.*")
                || typed.stream().anyMatch(word -> word.matches("(?s)-(?!\\d+\\z).+"))) {
            words.add("--");
            words.addAll(typed);
        } else {
            words.addAll(draw.oneIn(2) ? afterName : words.size(), typed);
        }
        if (!isText) {
            words.addAll(
                    draw.oneIn(4) ? 0 : afterName, draw.oneIn(2) ? List.of("-o", "json") : List.of("--output=json"));
        }
        return words;
    }

    boolean isServed(Grounds grounds, int exitCode) {
        assertThat(result.err()).doesNotContain(When.FORMS);
        // A busy machine makes kv retry. It then cannot know that the first attempt was denied too.
        boolean isDenied = exitCode == 5 || (exitCode == 3 && result.err().contains("its retry was denied"));
        boolean isRefused = exitCode == 1 || isDenied;
        assertThat(
                        isRefused
                                ? isDenied ? grounds.isDenied() : grounds.isInvalid() || grounds.mayBeGone()
                                : !grounds.refuse())
                .as("%s fit %s", grounds, result)
                .isTrue();
        return !isRefused;
    }

    KvRun result() {
        return result;
    }

    List<JsonNode> lines() {
        return result.out()
                .lines()
                .filter(line -> !line.isEmpty())
                .map(JSON::readTree)
                .toList();
    }

    /** Returns an object from names and values in turn. Bytes are spelled as {@code kv} must, and null is left out. */
    Map<String, Object> object(Object... pairs) {
        Map<String, Object> fields = new TreeMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            if (pairs[i + 1] instanceof ByteString bytes) {
                boolean isSpelled = isHex || bytes.isValidUtf8();
                fields.put(
                        pairs[i] + (isSpelled ? "" : "Base64"),
                        isSpelled ? spell(bytes) : Base64.getEncoder().encodeToString(bytes.toByteArray()));
            } else if (pairs[i + 1] != null) {
                fields.put((String) pairs[i], pairs[i + 1]);
            }
        }
        return fields;
    }

    /** Requires an exit code, and records a success if that is 0. */
    public void require(int exitCode) {
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        if (exitCode == 0) {
            run.succeeded("kv " + name);
        }
    }

    /** Also requires the lines of the output, apart from the fields that the caller compares itself. */
    void require(int exitCode, List<Map<String, Object>> expected, String... otherFields) {
        require(exitCode);
        assertThat(lines().stream()
                        .map(line -> comparable(line, Set.of(otherFields)))
                        .toList())
                .as("%s", result)
                .isEqualTo(expected.stream()
                        .map(line -> comparable(JSON.valueToTree(line), Set.of(otherFields)))
                        .toList());
    }

    private static Object comparable(JsonNode json, Set<String> otherFields) {
        if (!json.isObject()) {
            return json.isArray()
                    ? json.valueStream()
                            .map(each -> comparable(each, otherFields))
                            .toList()
                    : json.toString();
        }
        return json.propertyStream()
                .filter(field -> !field.getValue().isNull()
                        && !UNCOMPARED.contains(field.getKey())
                        && !otherFields.contains(field.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, field -> comparable(field.getValue(), otherFields)));
    }

    /** Expects each of these steps once, in any order and in any number of transactions. */
    void expectInParts(List<KeyStep> steps) {
        List<KeyStep> due = new ArrayList<>(steps);
        while (!due.isEmpty()) {
            long before = run.beforeNextChange();
            assertThat(before)
                    .as("the revision before %s, after %s", due, result)
                    .isLessThan(run.newest());
            Map<ByteString, ByteString> changed = run.unexplained().stream()
                    .filter(change -> change.revision() == before + 1)
                    .collect(Collectors.toMap(
                            change -> ByteString.copyFrom(change.keyBytes()),
                            change -> ByteString.copyFrom(change.valueBytes())));
            List<KeyStep> part = due.stream()
                    .filter(step -> changed.containsKey(step.getKey()))
                    .filter(step -> step.getValue().equals(REPLACED)
                            || !changed.get(step.getKey()).equals(REPLACED))
                    .toList();
            assertThat(due.removeAll(part))
                    .as("%s has a change of %s", due, changed)
                    .isTrue();
            run.expect(TransactionRequest.newBuilder().addAllSteps(part).build());
        }
    }
}
