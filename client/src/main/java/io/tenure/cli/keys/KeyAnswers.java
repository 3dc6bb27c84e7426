package io.tenure.cli.keys;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.client.Conflict;
import io.tenure.client.KeyEntry;
import io.tenure.client.ReadResult;
import io.tenure.client.StepResult;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.OneLine;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.core.JsonGenerator;

/** Prints transaction results, and keys with their revisions, as lines of text or as one line of JSON. */
public record KeyAnswers(PrintWriter out, PrintWriter err, Format format, Spelling spelling) {
    private static final int QUOTED_CHARS_MAX = 200;

    /** What the text of a transaction that has succeeded consists of. */
    enum Lines {
        ONE_FOR_ALL,
        BARE_RESULTS,
        /** For a person, who could not tell which step a bare number belongs to, or what it counts. */
        LABELED_RESULTS
    }

    void print(TypedTransaction typed, WriteResult result, Lines lines) {
        if (format == Format.JSON) {
            Answers.printJson(out, json -> write(json, typed, result));
        } else if (!result.held()) {
            err.println("kv: condition failed: "
                    + result.conflict()
                            .map(conflict -> explain(typed, conflict))
                            .orElse("nothing was changed, and the cluster no longer knows which condition failed"));
        } else if (lines == Lines.ONE_FOR_ALL || typed.named.isEmpty()) {
            out.println("OK");
        } else if (result.steps().isEmpty()) {
            err.println("kv: done" + (result.changed() ? " at revision " + result.revision() : "")
                    + "; the first response was lost, so the results of the steps are not available");
        } else {
            for (int i = 0; i < typed.named.size(); i++) {
                TypedTransaction.Named step = typed.named.get(i);
                StepResult outcome = result.steps().get(i);
                out.println(lines == Lines.LABELED_RESULTS ? labeled(step, outcome) : line(step, outcome));
            }
        }
    }

    /** Prints the only value of a command, so its line breaks need no escapes. */
    void printAlone(String key, Versioned found) {
        if (format == Format.JSON) {
            print(key, found);
        } else {
            out.println(text(key, found.bytes().orElse(new byte[0])));
        }
    }

    /** Prints JSON that has the value in Base64 even if it is text. */
    void printRawJson(String key, Versioned found) {
        Answers.printJson(out, json -> write(json, key, found, true));
    }

    void print(String key, Versioned found) {
        if (format == Format.JSON) {
            Answers.printJson(out, json -> write(json, key, found));
        } else {
            out.println(line(key, found));
        }
    }

    void print(List<String> keys, List<Versioned> found) {
        if (format == Format.TEXT) {
            for (int i = 0; i < keys.size(); i++) {
                print(keys.get(i), found.get(i));
            }
            return;
        }
        Answers.printJson(out, json -> {
            json.writeArrayPropertyStart("keys");
            for (int i = 0; i < keys.size(); i++) {
                json.writeStartObject();
                write(json, keys.get(i), found.get(i));
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private String line(TypedTransaction.Named step, StepResult result) {
        return switch (step.verb()) {
            case "get" -> line(step.key(), result.previous().orElseThrow());
            case "delete" -> result.changed() ? "1" : "0";
            case "add", "append" -> Long.toString(result.number());
            default -> "OK";
        };
    }

    private String labeled(TypedTransaction.Named step, StepResult result) {
        String meaning = switch (step.verb()) {
            case "get" -> result.previous().orElseThrow().isPresent() ? line(step, result) : "(absent)";
            case "delete" -> result.changed() ? "deleted" : "was absent";
            case "add" -> "now " + result.number();
            case "append" -> "the length is now " + result.number();
            default -> line(step, result);
        };
        return step.verb() + " " + quote(step.key()) + ": " + meaning;
    }

    private String line(String key, Versioned found) {
        return oneLine(key, text(key, found.bytes().orElse(new byte[0])));
    }

    /** Escapes a value that has control characters, so that a script does not take a part of it for the next result. */
    String oneLine(String key, String value) {
        if (value.chars().noneMatch(Character::isISOControl)) {
            return value;
        }
        err.println(
                "kv: the value of " + quote(key) + " has control characters, and is printed with escapes such as \\n");
        return spelling.field(value.getBytes(StandardCharsets.UTF_8));
    }

    private String text(String key, byte[] bytes) {
        Optional<String> printed = spelling.printed(bytes);
        if (printed.isEmpty()) {
            err.println("kv: the value of " + quote(key) + " is not UTF-8, and is printed as hex digits");
        }
        return printed.orElseGet(() -> HexFormat.of().formatHex(bytes));
    }

    private String explain(TypedTransaction typed, Conflict conflict) {
        Versioned found = conflict.found();
        String state = found.bytes()
                .map(bytes -> " has revision " + found.revision() + " and "
                        + spelling.printed(bytes)
                                .map(value -> "value " + quote(value))
                                .orElse("a value that is not UTF-8"))
                .orElse(" is absent");
        boolean isOfSum = conflict.position() >= typed.conditionKeys.size();
        return (isOfSum ? "the value and the sum must be 64-bit decimal integers, such as 7 or -12; " : "")
                + quote(keyOf(typed, conflict))
                + state;
    }

    private static String keyOf(TypedTransaction typed, Conflict conflict) {
        int step = conflict.position() - typed.conditionKeys.size();
        return step < 0
                ? typed.conditionKeys.get(conflict.position())
                : typed.named.get(step).key();
    }

    static void printWritten(PrintWriter out, Format format, String key, WriteResult result) {
        if (format == Format.TEXT) {
            out.println("OK");
            return;
        }
        Answers.printJson(out, json -> {
            json.writeStringProperty("key", key);
            json.writeStringProperty("outcome", "done");
            json.writeNumberProperty("node", result.node());
            json.writeNumberProperty("term", result.term());
            json.writeNumberProperty("index", result.index());
        });
    }

    /** Prints a value. {@code withSource} adds the node that responded and the age of its data. */
    static void printReadAsJson(PrintWriter out, String key, ReadResult result, boolean withSource) {
        String value = result.value().orElse(null);
        Answers.printJson(out, json -> {
            json.writeStringProperty("key", key);
            json.writeBooleanProperty("found", value != null);
            json.writeStringProperty("value", value);
            if (result.revision() > 0) {
                json.writeNumberProperty("revision", result.revision());
            }
            if (withSource) {
                json.writeNumberProperty("node", result.node());
                json.writeNumberProperty("index", result.index());
                Answers.writeNumber(json, "ageMillis", result.age().map(Duration::toMillis));
            }
        });
    }

    public static String quote(String text) {
        return "'" + OneLine.of(text, QUOTED_CHARS_MAX) + "'";
    }

    /**
     * Writes the fields of a scanned or watched key. A deletion has a null value; the revision is null if the key has
     * none.
     */
    void write(JsonGenerator json, KeyEntry entry, boolean withValue) {
        writeTextOrBase64(json, spelling, "key", entry.keyBytes());
        if (entry.isDeleted()) {
            json.writeNullProperty("value");
        } else if (withValue) {
            writeTextOrBase64(json, spelling, "value", entry.valueBytes());
        }
        if (entry.revision() == Versioned.NO_REVISION) {
            json.writeNullProperty("revision");
        } else {
            json.writeNumberProperty("revision", entry.revision());
        }
        writeLease(json, entry.lease());
    }

    /** Writes the ID of an etcd lease as etcdctl prints it, if there is one. */
    public static void writeLease(JsonGenerator json, OptionalLong lease) {
        if (lease.isPresent()) {
            json.writeStringProperty("lease", LeaseKeys.hex(lease.getAsLong()));
        }
    }

    /** Writes a JSON field, whose name ends in Base64 if the bytes cannot be printed. */
    public static void writeTextOrBase64(JsonGenerator json, Spelling spelling, String name, byte[] bytes) {
        Optional<String> printed = spelling.printed(bytes);
        if (printed.isPresent()) {
            json.writeStringProperty(name, printed.get());
        } else {
            json.writeBinaryProperty(name + "Base64", bytes);
        }
    }

    private void write(JsonGenerator json, TypedTransaction typed, WriteResult result) {
        if (typed.named.size() == 1) {
            json.writeStringProperty("key", typed.named.get(0).key());
        }
        json.writeStringProperty("outcome", result.held() ? "done" : "did not hold");
        json.writeNumberProperty("node", result.node());
        json.writeNumberProperty("term", result.term());
        json.writeNumberProperty("index", result.index());
        json.writeBooleanProperty("changed", result.changed());
        if (result.changed()) {
            json.writeNumberProperty("revision", result.revision());
        }
        if (result.conflict().isPresent()) {
            Conflict conflict = result.conflict().get();
            json.writeObjectPropertyStart("conflict");
            json.writeNumberProperty("position", conflict.position());
            write(json, keyOf(typed, conflict), conflict.found());
            json.writeEndObject();
        }
        json.writeArrayPropertyStart("results");
        for (int i = 0; i < result.steps().size(); i++) {
            json.writeStartObject();
            write(json, typed.named.get(i), result.steps().get(i));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void write(JsonGenerator json, TypedTransaction.Named step, StepResult result) {
        if (result.previous().isPresent()) {
            write(json, step.key(), result.previous().get());
            return;
        }
        json.writeStringProperty("key", step.key());
        json.writeNumberProperty("revision", result.revision());
        switch (step.verb()) {
            case "delete" -> json.writeBooleanProperty("deleted", result.changed());
            case "add" -> json.writeNumberProperty("sum", result.number());
            case "append" -> json.writeNumberProperty("length", result.number());
            default -> {}
        }
    }

    private void write(JsonGenerator json, String key, Versioned found) {
        write(json, key, found, false);
    }

    private void write(JsonGenerator json, String key, Versioned found, boolean isRaw) {
        Optional<String> printed = found.bytes().flatMap(spelling::printed);
        json.writeStringProperty("key", key);
        json.writeBooleanProperty("found", found.isPresent());
        json.writeStringProperty("value", printed.orElse(null));
        if (found.isPresent() && (isRaw || printed.isEmpty())) {
            json.writeBinaryProperty("valueBase64", found.bytes().orElseThrow());
        }
        if (found.revision() != Versioned.NO_REVISION) {
            json.writeNumberProperty("revision", found.revision());
        }
    }
}
