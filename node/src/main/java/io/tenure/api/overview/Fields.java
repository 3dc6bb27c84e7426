package io.tenure.api.overview;

import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Writes JSON fields whose value may be unknown, which becomes null. */
final class Fields {
    private static final double MICROS_PER_MILLI = 1000;

    private Fields() {}

    static void number(JsonGenerator json, String name, Number value) {
        json.writeName(name);
        write(json, value);
    }

    /** The empty string counts as unknown. */
    static void text(JsonGenerator json, String name, String value) {
        json.writeStringProperty(name, value == null || value.isEmpty() ? null : value);
    }

    static void millis(JsonGenerator json, String name, Long micros) {
        number(json, name, toMillis(micros));
    }

    static Double toMillis(Long micros) {
        return micros == null ? null : micros / MICROS_PER_MILLI;
    }

    static void numbers(JsonGenerator json, String name, List<? extends Number> values) {
        json.writeArrayPropertyStart(name);
        for (Number value : values) {
            write(json, value);
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, Number value) {
        switch (value) {
            case null -> json.writeNull();
            case Integer _, Long _ -> json.writeNumber(value.longValue());
            default -> json.writeNumber(value.doubleValue());
        }
    }
}
