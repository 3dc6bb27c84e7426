package io.tenure.cli.common;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Prints results as text or as JSON, which is one object on one line. */
public final class Answers {
    private Answers() {}

    /** Writes the fields of a JSON object. */
    @FunctionalInterface
    public interface Fields {
        void write(JsonGenerator json);
    }

    public static void printNumber(PrintWriter out, Format format, String field, long number) {
        if (format == Format.JSON) {
            printJson(out, json -> json.writeNumberProperty(field, number));
        } else {
            out.println(number);
        }
    }

    public static void writeId(JsonGenerator json, String name, OptionalInt id) {
        writeNumber(json, name, id.isPresent() ? Optional.of((long) id.getAsInt()) : Optional.empty());
    }

    public static void writeNumber(JsonGenerator json, String name, Optional<Long> number) {
        if (number.isPresent()) {
            json.writeNumberProperty(name, number.get());
        } else {
            json.writeNullProperty(name);
        }
    }

    public static void printJson(PrintWriter out, Fields fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        }
        out.println(text);
    }

    /** Prints a table of as many columns as the first row has. */
    public static void printRows(PrintWriter out, List<List<String>> rows) {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
            }
            out.println(line.toString().stripTrailing());
        }
    }
}
