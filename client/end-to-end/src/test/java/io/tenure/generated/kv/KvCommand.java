package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cli.KvRun;
import io.tenure.generated.Run;
import io.tenure.generated.sdk.Grounds;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Scans;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    /** These fields depend on the time or the node, or repeat the command. */
    private static final Set<String> UNCOMPARED =
            Set.of("node", "term", "index", "ageMillis", "time", "elapsedMillis", "place", "user");

    private final Run run;
    private final String name;
    private final List<Map.Entry<String, Object>> options = new ArrayList<>();
    private final List<Object> operands = new ArrayList<>();
    private boolean isHex;
    private boolean isText;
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
        isText = run.draw().oneIn(3);
        return isText;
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
                                unit < ' ' || (!isUtf8 && unit > '~')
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
        return isAlone || value.toStringUtf8().chars().allMatch(unit -> unit >= ' ') ? spell(value) : field(value);
    }

    void requireText(int exitCode, Stream<String> lines) {
        require(exitCode);
        assertThat(result.out()).isEqualTo(lines.map(line -> line + "\n").collect(Collectors.joining()));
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
        return span.hasEnd() ? option("--start", start).option("--before", span.getEnd()) : option("--start", start);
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
        List<String> words = new ArrayList<>(List.of(name.split(" ")));
        flag("--hex", isHex).flag("--output=json", !isText);
        options.forEach(option -> words.add(option.getKey() + spell(option.getValue())));
        words.add("--");
        operands.forEach(word -> words.add(spell(word)));
        run.say("kv "
                + words.stream()
                        .map(word -> word.matches("[\\w/=.-]+") ? word : "'" + word + "'")
                        .collect(Collectors.joining(" ")));
        result = KvRun.of(name.startsWith("user") ? run.cluster().admin() : run.sdk(), words.toArray(String[]::new));
        return result.exitCode();
    }

    boolean isServed(Grounds grounds, int exitCode) {
        boolean isRefused = exitCode == 1 || exitCode == 5;
        assertThat(
                        isRefused
                                ? exitCode == 5 ? grounds.isDenied() : grounds.isInvalid() || grounds.mayBeGone()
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
            Set<ByteString> changed = run.unexplained().stream()
                    .filter(change -> change.revision() == before + 1)
                    .map(change -> ByteString.copyFrom(change.keyBytes()))
                    .collect(Collectors.toSet());
            List<KeyStep> part =
                    due.stream().filter(step -> changed.contains(step.getKey())).toList();
            assertThat(due.removeAll(part))
                    .as("%s has a change of %s", due, changed)
                    .isTrue();
            run.expect(TransactionRequest.newBuilder().addAllSteps(part).build());
        }
    }
}
