package io.tenure.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tenure.client.KeyEntry;
import io.tenure.client.Versioned;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How keys and values are typed and printed: as text, or as hex digits. */
final class Spelling {
    @Option(names = "--hex", description = "Keys and values are typed and printed as hex digits, and may be any bytes.")
    private boolean isHex;

    boolean isHex() {
        return isHex;
    }

    byte[] bytes(String typed) throws IOException {
        try {
            return isHex ? HexFormat.of().parseHex(typed) : typed.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IOException("'" + typed + "' is not hex; --hex wants two digits for each byte, as in 00ff", e);
        }
    }

    /** Empty if they can't be printed so. */
    Optional<String> printed(byte[] bytes) {
        return isHex ? Optional.of(HexFormat.of().formatHex(bytes)) : text(bytes);
    }

    /** As a field of a line: whatever they are, they hold no tab, no line end and nothing that a terminal obeys. */
    String field(byte[] bytes) {
        if (isHex) {
            return HexFormat.of().formatHex(bytes);
        }
        Optional<String> text = text(bytes);
        StringBuilder field = new StringBuilder();
        text.orElseGet(() -> new String(bytes, StandardCharsets.ISO_8859_1))
                .chars()
                .forEach(unit -> {
                    int named = "\\\t\n\r".indexOf(unit);
                    if (named >= 0) {
                        field.append('\\').append("\\tnr".charAt(named));
                    } else if (Character.isISOControl(unit) || (text.isEmpty() && unit > '~')) {
                        field.append(text.isPresent() && unit > 0x7f ? "\\xc2\\x" : "\\x")
                                .append(HexFormat.of().toHexDigits((byte) unit));
                    } else {
                        field.append((char) unit);
                    }
                });
        return field.toString();
    }

    /** As a field of JSON; under {@code name} and "Base64" if they are no UTF-8. */
    void write(JsonGenerator json, String name, byte[] bytes) throws IOException {
        Optional<String> printed = printed(bytes);
        if (printed.isPresent()) {
            json.writeStringField(name, printed.get());
        } else {
            json.writeBinaryField(name + "Base64", bytes);
        }
    }

    /** As fields of JSON; null is the value of a deletion, and the revision before the switch of formats. */
    void write(JsonGenerator json, KeyEntry entry, boolean withValue) throws IOException {
        write(json, "key", entry.keyBytes());
        if (entry.isDeleted()) {
            json.writeNullField("value");
        } else if (withValue) {
            write(json, "value", entry.valueBytes());
        }
        if (entry.revision() == Versioned.NO_REVISION) {
            json.writeNullField("revision");
        } else {
            json.writeNumberField("revision", entry.revision());
        }
    }

    /** Empty if they are no UTF-8. */
    static Optional<String> text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? Optional.of(text) : Optional.empty();
    }
}
