package io.tenure.api.overview;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;

/** Writes JSON fields whose value may be unknown, which becomes null. */
final class Fields {
    private static final double MICROS_PER_MILLI = 1000;

    private Fields() {}

    static void number(JsonGenerator json, String name, Number value) throws IOException {
        json.writeObjectField(name, value);
    }

    /** The empty string counts as unknown. */
    static void text(JsonGenerator json, String name, String value) throws IOException {
        json.writeStringField(name, value == null || value.isEmpty() ? null : value);
    }

    static void millis(JsonGenerator json, String name, Long micros) throws IOException {
        number(json, name, toMillis(micros));
    }

    static Double toMillis(Long micros) {
        return micros == null ? null : micros / MICROS_PER_MILLI;
    }

    static void numbers(JsonGenerator json, String name, List<? extends Number> values) throws IOException {
        json.writeArrayFieldStart(name);
        for (Number value : values) {
            json.writeObject(value);
        }
        json.writeEndArray();
    }
}
